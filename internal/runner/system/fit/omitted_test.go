package fit_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system/fit"
	"muster/model/run"
	"muster/scenarios"
)

func TestAdaptNamesWhatItRemoves(t *testing.T) {
	target := []string{"http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"}
	file := func(s *scenarios.Scenario) {
		s.File, s.Cluster.Disk, s.Bounds.RemovedAfter = "mine.yaml", scenarios.StrictDisk, time.Minute
		s.Sometimes = []history.Condition{history.MemberDown}
		s.Expect = s.Expect.With(scenarios.Expect{verdict.Released: verdict.Holds})
	}
	type names = []string
	const denying = "a target that denies persistent writes"
	for name, c := range map[string]struct {
		spec     Spec
		scenario string
		change   func(*scenarios.Scenario)
		// omitted must be named and kept must not be. If both are nil, nothing may be named.
		omitted, kept names
	}{
		"muster's node": {Spec{}, "leader-killed", file, nil, nil},
		"consul":        {Spec{Registry: "consul"}, "leader-killed", nil, names{"kept"}, names{"durable"}},
		"consul, file": {
			Spec{Registry: "consul"}, "leader-killed", file, names{"member-down"}, names{"kept", "bounds"},
		},
		"eureka": {
			Spec{Registry: "eureka", Live: true}, "leader-killed",
			func(s *scenarios.Scenario) { s.Load.BeatInterval = time.Second },
			names{"durable", "load.persistent_clients", "the roles leader and follower", "leader-changed"},
			names{"load.heartbeat_interval"},
		},
		"zookeeper": {
			Spec{Registry: "zookeeper", Live: true}, "calm", nil, names{"linearizable", "load.read_modes"}, nil,
		},
		"live": {Spec{Live: true}, "calm", file, names{"released", "cluster.disk"}, nil},
		"gRPC": {Spec{Variant: Variant{Protocol: "grpc"}}, "leader-killed", file, names{"kept", "bounds"}, nil},
		"gRPC, datagrams": {
			Spec{Variant: Variant{Protocol: "grpc"}}, "calm",
			func(s *scenarios.Scenario) {
				s.Plan = scenarios.Plan{{Fault: scenarios.Fault{Kind: run.KindDuplicatingLink}}}
			},
			names{string(run.KindDuplicatingLink)}, nil,
		},
		"Nacos as target": {Spec{Live: true, Target: target}, "calm", file, names{"linearizable", "member-down"}, nil},
		"muster's nodes as target": {
			Spec{Live: true, Target: target, LinearizableReads: true}, "calm",
			func(s *scenarios.Scenario) {
				s.Expect = s.Expect.With(scenarios.Expect{verdict.Running: verdict.Holds})
			},
			names{"running"}, names{"linearizable", "load.read_modes"},
		},
		"etcd as target": {
			Spec{Registry: "etcd", Live: true, Target: target}, "calm", nil,
			nil, names{"durable", "linearizable", "load.persistent_clients"},
		},
		denying: {
			Spec{Registry: "consul", Live: true, Target: target}, "calm", nil,
			names{"durable", "load.persistent_clients"}, nil,
		},
	} {
		t.Run(name, func(t *testing.T) {
			scenario, err := scenarios.Find(c.scenario)
			require.NoError(t, err)
			if c.change != nil {
				c.change(&scenario)
			}
			d := describe(t, c.spec)
			if name == denying {
				d.Clients.PersistentDenied = "403"
			}
			fitted, omitted, err := fit.Adapt(d, scenario)
			require.NoError(t, err)
			require.NoError(t, fitted.Validate())
			var named names
			for _, o := range omitted {
				require.NotEmpty(t, o.Why, o.What)
				named = append(named, o.What)
			}
			require.Subset(t, named, c.omitted)
			for _, what := range c.kept {
				require.NotContains(t, named, what)
			}
			if c.omitted == nil && c.kept == nil {
				require.Empty(t, named)
			}
			for property := range scenario.Expect {
				if _, judged := fitted.Expect[property]; !judged {
					require.Contains(t, named, string(property))
				}
			}
		})
	}
}

func TestEveryScenarioOfTheCatalogRunsOrIsNamed(t *testing.T) {
	for _, spec := range []Spec{{Registry: "etcd"}, {Variant: Variant{Profile: "nacos1"}}} {
		fitted, err := fit.All(describe(t, spec), nil)
		require.NoError(t, err)
		require.NotEmpty(t, fitted.NotRun)
		require.Equal(t, len(scenarios.Entries()), len(fitted.Scenarios)+len(fitted.NotRun))
	}
}
