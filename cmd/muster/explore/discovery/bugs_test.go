package discovery_test

import (
	"flag"
	"strings"
	"testing"
	"time"

	"muster/cmd/muster/explore/discovery"
	"muster/scenarios"
	"muster/simtest"
)

// muster explore sets these.
var (
	name    = flag.String("bug", "", "the `name` of the bug")
	program = flag.String("program", "", "the `file` with the program of the bug's library")
	control = flag.Bool("control", false, "apply the bug's workaround, and leave out its trigger")
)

// TestBug runs two providers and a consumer beside a registry, under faults.
func TestBug(t *testing.T) {
	bug, _, ok := discovery.Find(*name)
	if !ok {
		t.Skip("SKIPPED: run it with muster explore --registry BUG")
	}
	environment, faults := bug.Env, []simtest.ChaosOption{simtest.LongOutages()}
	if *control && bug.Workaround != "" {
		environment = append(environment, bug.Workaround)
	}
	if *control && bug.Trigger != "" {
		faults = append(faults, simtest.Except(bug.Trigger))
	}
	simtest.Run(t, func(w *simtest.World) {
		start := w.Etcd
		if bug.Library.Registry == "nacos" {
			start = w.Nacos
		}
		registry := start(1)
		for _, variable := range environment {
			name, value, _ := strings.Cut(variable, "=")
			w.Setenv(name, value)
		}
		providers := w.Cluster(2, *program, registry.Endpoints(), "provide", "{ip}")
		consumer := w.Boot("consumer", *program, registry.Endpoints(), "consume")
		if bug.SetBack > 0 {
			w.Run(10 * time.Second)
			node := registry.Machines()[0]
			node.Kill() // while muster's node runs, its timestamps never go back
			w.Inject(scenarios.ClockJump(scenarios.Role(node.Name()), -bug.SetBack))
			node.Restart()
		} else {
			w.Chaos(bug.Chaos, faults...)
		}
		registry.Recovers(3*time.Minute, simtest.Service{
			Name: "shop", Providers: providers.Machines(), Consumers: []*simtest.Machine{consumer}, Log: "providers:",
		})
	})
}
