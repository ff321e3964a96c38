package zookeeper

import (
	"cmp"
	"strings"
	"time"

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
	// ZooKeeper turns each key that its file does not have into the property zookeeper.KEY.
	Fold: func(name string) string { return strings.TrimPrefix(name, "zookeeper.") },
}

// Assess implements registries.Tunable. A lost peer is noticed after syncLimit ticks, and a new leader waits initLimit
// ticks for its followers. Sessions expire on a tick, and the client pings after a third of its session.
func (registry Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	const maxLimit = 1000 // in ticks; keeps the products in range
	r := known.Read(tuning)
	length := r.Time("tickTime", time.Millisecond, tick)
	ticks := func(name string, usual int) time.Duration {
		return max(0, length*time.Duration(min(r.Number(name, usual), maxLimit))-tick*time.Duration(usual))
	}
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
