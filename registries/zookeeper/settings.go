package zookeeper

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/internal/manual"
)

var known = manual.Manual{
	Server: "zookeeper", Silent: true,
	Names: strings.Fields(`tickTime initLimit syncLimit connectToLearnerMasterLimit minSessionTimeout maxSessionTimeout
		maxClientCnxns globalOutstandingLimit snapCount preAllocSize forceSync syncEnabled leaderServes cnxTimeout
		tcpKeepAlive autopurge.snapRetainCount autopurge.purgeInterval jute.maxbuffer`),
	Ignored: manual.Ignoring(map[string]string{
		manual.Reserved: "dataDir dataLogDir clientPort clientPortAddress server.*",
	}),
	Elsewhere: map[string]string{"sessionTimeout": "clients choose it, with load.lease"},
	Includes:  []string{"dynamicConfigFile"},
	// ZooKeeper turns each key that its file does not have into the property zookeeper.KEY.
	Fold: func(name string) string { return strings.TrimPrefix(name, "zookeeper.") },
}

// java begins a node's command line.
var java = manual.SmallJava("128m")

// read reads a tuning, and adds muster's own settings.
func read(tuning registries.Tuning) *manual.Reading {
	const sample = "ZooKeeper's sample file has this value"
	r := known.Read(tuning)
	r.Preset(
		run.Change{Name: "tickTime", Value: strconv.FormatInt(tick.Milliseconds(), 10), Default: "3000", Notable: true,
			Optional: true, Why: sample},
		run.Change{Name: "initLimit", Value: "10", Notable: true, Why: "there is no default, and " + sample},
		run.Change{Name: "syncLimit", Value: "5", Notable: true, Why: "there is no default, and " + sample},
		run.Change{Name: "admin.enableServer", Value: "false", Default: "true", Why: "it would need another port"},
		run.Change{Name: "maxClientCnxns", Value: "0", Default: "60", Why: "many clients share an address"},
	)
	return r
}

// Assess implements registries.Tunable. A lost peer is noticed after syncLimit ticks, and a new leader waits initLimit
// ticks for its followers. Sessions expire on a tick, and the client pings after a third of its session.
func (registry Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	const maxLimit = 1000 // in ticks; keeps the products in range
	r := read(tuning)
	r.Changes = append(r.Changes, manual.JavaChange(java))
	for _, limit := range []string{"minSessionTimeout", "maxSessionTimeout"} {
		if r.Values[limit] == "-1" { // the default
			delete(r.Values, limit)
		}
	}
	length := r.Time("tickTime", time.Millisecond, tick)
	ticks := func(name string, usual int) time.Duration {
		return max(0, length*time.Duration(min(r.Number(name, usual), maxLimit))-tick*time.Duration(usual))
	}
	r.Period = length // sessions expire at a tick
	r.Recovery = ticks("syncLimit", 5) + ticks("initLimit", 10)
	usual := registry.Facts().Promises.Lease
	asked := cmp.Or(tuning.Lease, usual)
	granted := min(max(asked, r.Time("minSessionTimeout", time.Millisecond, 2*length)),
		r.Time("maxSessionTimeout", time.Millisecond, 20*length))
	if granted != asked {
		r.Lease = granted
	}
	r.Slack = 2*max(0, length-tick) + max(0, granted-usual)/3
	return r.Result()
}
