package generate

import (
	"time"

	"muster/model"
	"muster/scenarios"
)

// omissions says which fields a file leaves to their defaults.
type omissions struct{ name, claim, profiles, cluster, load, lasts, expect bool }

// drawOmissions omits some or all of the fields in a third of the files.
func drawOmissions(d dice) (o omissions) {
	if d.chance(2.0 / 3) {
		return o
	}
	share := pick(d, 0.3, 0.5, 0.7, 1)
	for _, field := range []*bool{&o.name, &o.claim, &o.profiles, &o.cluster, &o.load, &o.lasts, &o.expect} {
		*field = d.chance(share)
	}
	o.expect = o.expect || o.load // a user cannot know what a load decides without reading it
	return o
}

// assumeDefaults replaces what will be omitted by its documented default, so that the plan suits it.
func (d *draft) assumeDefaults() {
	if d.omits.profiles {
		d.Profiles = []scenarios.Profile{scenarios.Nacos2}
	}
	if d.omits.cluster {
		d.Cluster = scenarios.Nodes(3)
	}
	if d.omits.load {
		d.Load = model.Load{
			EphemeralClients: 8, PersistentClients: 4, Subscribers: 3, OperationsPerSecond: 20, ReadShare: 0.5,
			Timeout: 3 * time.Second, WarmUp: 8 * time.Second,
		}
	}
	if d.omits != (omissions{}) && d.Load.WarmUp == 0 { // a zero is not written, so the default would apply
		d.Load.WarmUp = time.Second
	}
}

// omit clears the omitted fields.
func (d *draft) omit() {
	if d.omits.name {
		d.Name = ""
	}
	if d.omits.claim {
		d.Claim = ""
	}
	if d.omits.profiles {
		d.Profiles = nil
	}
	if d.omits.cluster {
		d.Cluster = scenarios.Cluster{}
	}
	if d.omits.load {
		d.Load = model.Load{}
	}
	if d.omits.lasts {
		d.Lasts = 0
	}
	if d.omits.expect {
		d.Expect, d.Sometimes = nil, nil
	}
}
