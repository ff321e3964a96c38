package generate

import (
	"time"

	"muster/model"
	"muster/scenarios"
)

// drawChoices adds an operator's zones, settings and options of clients to some files. It has dice of its own, and its
// zones stay close together if the file states the run's length or expectations, which are already drawn.
func (d *draft) drawChoices(own dice) {
	const share = 0.06
	c := &d.Cluster
	if !d.omits.cluster {
		if (own.chance(share) || d.omits.lasts && d.omits.expect && own.chance(0.3)) && c.Nodes > 1 {
			c.Zones = []scenarios.ClusterZone{{Name: "east"}, {Name: "west"}}
			for node := range c.Nodes + c.Spares {
				c.Zones[node%2].Nodes = append(c.Zones[node%2].Nodes, node+1)
			}
			longest := 20 * time.Millisecond
			if d.omits.lasts && d.omits.expect {
				longest = time.Second
			}
			c.ZoneDelay = own.scaledDuration(time.Millisecond, longest)
			if own.chance(0.5) {
				c.ZoneLinks = []scenarios.ZoneLink{{Between: []string{"east", "west"}, Delay: c.ZoneDelay / 2}}
			}
		}
		if d.tuned {
			d.drawSettings(own)
		}
	}
	l := &d.Load
	if d.omits.load || l.EphemeralClients == 0 {
		return
	}
	if own.chance(share) && l.EphemeralServices > 1 {
		l.InstancesPerClient = own.between(2, min(l.EphemeralServices, 3))
	}
	if own.chance(share) && l.Protocol != model.GRPC && !l.Variety.Leases && l.BeatInterval <= 5*time.Second {
		l.Lease, l.UnhealthyAfter = time.Duration(own.between(20, 30))*time.Second, 15*time.Second
	}
	if own.chance(share) && !l.Variety.Retries {
		l.Retry = model.Retry{
			Pause: own.duration(100*time.Millisecond, 500*time.Millisecond), MaxPause: time.Second,
			AttemptsPerNode: own.between(1, 2),
		}
	}
}
