package fit

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system"
	"muster/registries/etcd"
	"muster/registries/zookeeper"
	"muster/scenarios"
)

func TestOnHost(t *testing.T) {
	own := system.OwnNode().OnProcesses()
	users := system.Node(system.Program{Package: "./node"}).OnProcesses()
	inGo := system.Registry(etcd.Registry{}, "").OnProcesses()
	inJava := system.Registry(zookeeper.Registry{}, "").OnProcesses()
	loopback := Host{NoNamespaces: "the loopback interface was requested"}
	named := func(name string) scenarios.Scenario {
		s, err := scenarios.Find(name)
		require.NoError(t, err)
		return s
	}
	with := func(faults ...scenarios.Fault) scenarios.Scenario {
		s := scenarios.Scenario{Name: "mine", File: "mine.yaml", Cluster: scenarios.Nodes(3)}
		for _, fault := range faults {
			s.Plan = append(s.Plan, scenarios.At(10*time.Second, fault))
		}
		return s
	}
	one, two := scenarios.Node(1), scenarios.Node(2)
	jump := with(scenarios.ClockJump(one, time.Hour))
	optionalCrash := scenarios.Crash(one)
	optionalCrash.Optional = true
	for name, c := range map[string]struct {
		system   system.Description
		scenario scenarios.Scenario
		host     Host
		refusal  string
	}{
		"own clocks":         {own, named("clock-storm"), loopback, ""},
		"a user's clocks":    {users, named("clock-skew"), Host{LacksFakeTime: true}, ""},
		"a Java server's":    {inJava, jump, loopback, ""},
		"no libfaketime":     {inJava, jump, Host{LacksFakeTime: true}, "apt-get install libfaketime"},
		"a Go server's":      {inGo, jump, Host{}, "clock-jump cannot be injected: etcd shares the host's clock"},
		"the clients' clock": {own, with(scenarios.ClockFreeze(scenarios.Clients)), Host{}, "aim it at nodes"},
		"a cut":              {own, named("leader-isolated"), Host{}, ""},
		"a cut on loopback":  {own, named("leader-isolated"), loopback, "without --loopback"},
		"a kill on loopback": {own, named("leader-killed"), loopback, ""},
		"a rejecting cut":    {own, with(scenarios.Rejecting(scenarios.Isolate(one))), Host{}, "only drop packets"},
		"a cut of a port":    {own, with(scenarios.OnPort(scenarios.Isolate(one), 7848)), Host{}, "single ports"},
		"a delay":            {own, with(scenarios.SlowLink(one, two, 1)), Host{NoRelay: "no socket"}, "no socket"},
		"a half-open cut": {
			own, with(scenarios.HalfOpen(scenarios.Cut(one, two))), Host{NoRelay: "no socket"}, "no socket",
		},
		"a cut needs no relay": {own, with(scenarios.Isolate(one)), Host{NoRelay: "no socket", NoReset: "no ss"}, ""},
		"a reset": {
			own, with(scenarios.ResetConnections(scenarios.Side(one), scenarios.Side(two))), Host{NoReset: "no ss"},
			"no ss",
		},
		"a full disk":             {own, with(scenarios.FullDisk(one, 0)), Host{NoMount: "denied"}, "(denied)"},
		"a crash after a kill":    {own, with(scenarios.Kill(two), scenarios.Crash(one)), Host{}, "use kill instead"},
		"an optional crash":       {own, with(scenarios.Kill(two), optionalCrash), Host{}, ""},
		"only an optional crash":  {own, with(optionalCrash), Host{}, "use kill instead"},
		"a part of the catalog's": {own, named("far-leader"), Host{}, ""},
		"the followers' clocks":   {own, with(scenarios.ClockFreeze(scenarios.Followers)), Host{}, ""},
		"drawn faults":            {own, named("anything-goes"), loopback, ""},
		"probes on loopback":      {own, named("servers-die"), loopback, "its nodes probe instances"},
		"an upgrade":              {own, named("rolling-upgrade"), loopback, ""},
		"no next version":         {inGo, named("rolling-upgrade"), Host{}, "--node-next"},
		"another's members":       {inGo, with(scenarios.RemoveNode(one)), Host{}, "muster's own node"},
		"simulated":               {system.OwnNode(), with(scenarios.Crash(one)), loopback, ""},
		"a target":                {own.OnTarget([]string{"http://a:1"}), named("leader-isolated"), loopback, ""},
	} {
		t.Run(name, func(t *testing.T) {
			err := OnHost(c.system, c.scenario, c.host)
			if c.refusal == "" {
				require.NoError(t, err)
				return
			}
			var refusal *NotApplicableError
			require.ErrorAs(t, err, &refusal)
			require.Contains(t, refusal.Why, c.refusal)
		})
	}
	var skipped []string
	for _, o := range MaySkip(own, named("anything-goes"), Host{}) {
		skipped = append(skipped, o.What)
	}
	require.Equal(t, []string{"clogged-link", "crash", "slow-disk"}, skipped)
}
