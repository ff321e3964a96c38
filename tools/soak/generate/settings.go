package generate

import "fmt"

// tunables are the node's settings in docs/reference/node.md that an operator tunes, up to many times their defaults.
// None goes down to a value that gives up a guarantee.
var tunables = []struct {
	name      string
	low, high int
	unit      string
}{
	{"nacos.core.protocol.raft.data.election_timeout_ms", 1000, 10_000, ""},
	{"nacos.core.protocol.distro.data.sync.delayMs", 500, 10_000, ""},
	{"nacos.core.protocol.distro.data.sync.timeoutMs", 3000, 30_000, ""},
	{"nacos.core.protocol.distro.data.sync.retryDelayMs", 1000, 30_000, ""},
	{"nacos.core.protocol.distro.data.verify.intervalMs", 2000, 50_000, ""},
	{"nacos.core.protocol.distro.data.load.retryDelayMs", 5000, 120_000, ""},
	{"nacos.core.member.fail-access-cnt", 2, 10, ""},
	{"nacos.naming.push.pushTaskDelay", 250, 10_000, ""},
	{"nacos.naming.push.pushTaskTimeout", 2000, 50_000, ""},
	{"nacos.naming.push.pushTaskRetryDelay", 500, 10_000, ""},
	{"nacos.naming.client.expired.time", 120_000, 600_000, ""},
	{"nacos.naming.clean.empty-service.expired-time", 15_000, 600_000, ""},
	{"nacos.naming.clean.empty-service.interval", 15_000, 600_000, ""},
	{"nacos.naming.clean.expired-metadata.expired-time", 15_000, 600_000, ""},
	{"nacos.naming.clean.expired-metadata.interval", 5000, 60_000, ""},
	{"nacos.naming.service.metadata.length", 256, 10_000, ""},
	{"commit-interval", 50, 2000, "ms"},
	{"report-every", 1000, 10_000, "ms"},
	{"append-entries", 8, 512, ""},
	{"sync-clients", 4, 1000, ""},
	{"verify-clients", 4, 5000, ""},
	{"push-queue", 16, 1024, ""},
}

// switches are the settings that are true by default.
var switches = []string{
	"nacos.naming.expireInstance", "nacos.naming.empty-service.auto-clean", "nacos.core.param.check.enabled",
}

// drawSettings sets a few settings, each for all nodes or for one.
func (d *draft) drawSettings(own dice) {
	d.Cluster.Settings = map[string]string{}
	set := func(name, value string) {
		d.Cluster.Settings[sometimes(own, 0.2, fmt.Sprintf("n%d/", own.between(1, d.Cluster.Nodes)))+name] = value
	}
	for range own.between(1, 5) {
		t := pick(own, tunables...)
		set(t.name, fmt.Sprint(own.count(t.low, t.high), t.unit))
	}
	if own.chance(0.2) {
		set(pick(own, switches...), "false")
	}
	// A late change shows only if no further write hides it.
	d.Load.OperationsPerSecond = min(d.Load.OperationsPerSecond, own.scaled(1, 10))
}
