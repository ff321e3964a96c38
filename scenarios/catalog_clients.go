package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// clientScenarios returns the scenarios that depend on the clients' protocol. Scenario.Over adapts the other scenarios
// to a protocol.
func clientScenarios() []Scenario {
	over := func(s Scenario) Scenario { return withDefaults(s).Over(model.GRPC) }
	public := defaultLoad()
	public.Variety.Scopes = false // the clients' account has access to one namespace
	nearMisses := defaultLoad()
	nearMisses.EphemeralClients = 8
	return []Scenario{
		{
			Name: "accounts",
			Claim: "Authenticated clients keep working while their tokens expire and the leader dies, and a " +
				"restarted node still accepts them.",
			Source: "nacos.core.auth.enabled; NacosAuthPluginService, SecurityProxy: clients log in again in the " +
				"last tenth of a token's lifetime.",
			Profiles:  bothProfiles,
			Cluster:   Nodes(3).WithAccounts(),
			Load:      public,
			Plan:      heldFault(Kill(Leader), Restart(Victims)),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.MemberDown},
		},
		over(Scenario{
			Name: "connections-silent",
			Claim: "A connection that goes silent without closing is dropped after 20 s; its instance is then " +
				"removed from every node, and no sooner.",
			Source: "NacosRuntimeConnectionEjector; alibaba/nacos#10909, #11876, #12095: from 2.2.0 to 2.2.4 such " +
				"instances stayed forever.",
			Load: silent(nearMisses,
				model.Silence{Client: 1, From: 14 * time.Second},
				model.Silence{Client: 2, From: 16 * time.Second},
				model.Silence{Client: 3, From: 15 * time.Second, For: 33 * time.Second},
				// Some of these are probed and answer just in time. They die later.
				model.Silence{Client: 4, From: 10 * time.Second, For: 20500 * time.Millisecond},
				model.Silence{Client: 4, From: 36 * time.Second},
				model.Silence{Client: 5, From: 10 * time.Second, For: 21500 * time.Millisecond},
				model.Silence{Client: 5, From: 36 * time.Second},
				model.Silence{Client: 6, From: 10 * time.Second, For: 22500 * time.Millisecond},
				model.Silence{Client: 6, From: 36 * time.Second}),
			Sometimes: []history.Condition{history.InstanceExpired},
		}),
		over(Scenario{
			Name: "connections-move",
			Claim: "When a node dies, its clients register their instances at another node, and the old " +
				"registrations are not listed beside them.",
			Source: "alibaba/nacos#11602: instances were listed twice for three minutes; nacos-sdk-go#583, #736: " +
				"some were never registered again.",
			Plan:      heldFault(Kill(Follower), Restart(Victims)),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.MemberDown, history.SnapshotLoaded},
		}),
		over(Scenario{
			Name:  "connections-rolling-restart",
			Claim: "In a rolling restart, gRPC clients lose no instance and subscribers miss no update.",
			Source: "alibaba/nacos#15857: after several nodes restart, live clients keep only some of their " +
				"services; #6384, #7219: clients that did not reconnect.",
			Plan:      rolling(run.KindKill, run.KindRestart, 15*time.Second, 3*time.Second),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.LeaderChanged, history.SnapshotLoaded},
		}),
		over(Scenario{
			Name: "clients-cut-off",
			Claim: "Clients that are cut off from all nodes until they expire restore all their registrations after " +
				"the heal.",
			Source: "alibaba/nacos#11984 and #15812: a client silently stops reconnecting; nacos-sdk-go#587: it " +
				"reconnects but registers nothing.",
			Plan: oneFault(Isolate(Clients), 50*time.Second, Heal()),
			// TCP may deliver a sign of life as long after the heal as the cut has lasted, so no later expiry is due.
			Expect:    expectCorrect.Without(verdict.Expiry),
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.InstanceExpired},
		}),
		{
			Name: "servers-die",
			Claim: "The registry's probes mark a persistent instance unhealthy on every node within seconds of its " +
				"server's death, and healthy when it returns.",
			Source: "TcpHealthCheckProcessor and HealthCheckCommonV2: one refused connection marks it unhealthy, " +
				"three successful ones healthy; only the responsible node probes.",
			Profiles: bothProfiles,
			Load: withServers(defaultLoad(), 3,
				model.Outage{Server: 1, From: 14 * time.Second, For: 14 * time.Second},
				model.Outage{Server: 2, From: 30 * time.Second, For: 14 * time.Second},
				model.Outage{Server: 3, From: 50 * time.Second}),
			Expect: expectCorrect.With(Expect{verdict.Probed: verdict.Holds}),
		},
		{
			Name:   "pushes-over-udp",
			Claim:  "Subscribers of 1.x poll only every 10 s, but learn of changes within seconds through UDP pushes.",
			Source: "UdpConnector and HostReactor; alibaba/nacos#10386: the handling of unacknowledged pushes.",
			Load:   withSubscribers(defaultLoad()),
		},
	}
}

// withServers returns the load with servers and their outages.
func withServers(load model.Load, servers int, outages ...model.Outage) model.Load {
	load.Servers, load.Outages = servers, outages
	return load
}
