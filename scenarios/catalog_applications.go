package scenarios

import (
	"time"

	"muster/checker/verdict"
	"muster/model"
)

// ApplicationCatalog returns the scenarios that hurt providers and consumers. Without a team's own, muster's clients
// stand in. They are the whole catalog of a command with applications, and [Find] knows them, but [Catalog] lacks them.
func ApplicationCatalog() []Scenario {
	const s = time.Second
	provider, compacting := Provider(1), WitnessLoad()
	compacting.CompactInterval = 5 * s
	// Where connections cannot be reset, the cut must outlast a client's keepalive and its next attempt to connect.
	reconnect := func(at time.Duration) Plan {
		return Plan{
			At(at, ResetConnections(Side(Consumers), Side(All))), At(at, Isolate(Consumers)), At(at+45*s, Heal()),
		}
	}
	all := []Scenario{
		{
			Name:   "registry-outage",
			Claim:  "After all nodes were down for longer than a lease, the providers register again.",
			Source: "etcd's client closes the channel of a lease's renewals then, and Nacos forgets every instance.",
			Plan:   oneFault(Kill(All), 60*s, Restart(All)),
		},
		{
			Name:   "provider-paused",
			Claim:  "A provider that is paused until its lease has ended registers again.",
			Source: "A long garbage collection, a debugger, or the migration of a virtual machine.",
			Plan:   oneFault(Pause(provider), 60*s, Resume(provider)),
		},
		{
			Name:   "provider-cut-off",
			Claim:  "A provider that cannot reach the registry until its lease has ended registers again.",
			Source: "Its calls time out meanwhile, so a library may give up, or renew a lease that is gone.",
			Plan:   oneFault(Isolate(provider), 60*s, Heal()),
		},
		{
			Name:   "provider-long-cut-off",
			Claim:  "A provider that cannot reach the registry for four minutes registers again.",
			Source: "Consul removes a critical service after a minute at the earliest, and retries may run out.",
			Plan:   oneFault(Isolate(provider), 260*s, Heal()),
		},
		{
			Name:   "provider-killed",
			Claim:  "After a provider is killed for good, the consumers turn to the others.",
			Source: "A process that runs out of memory cannot deregister, so the registry must notice its end.",
			Plan:   Plan{Around(injectFrom, injectWithin, Kill(provider))},
		},
		{
			Name:   "provider-rollout",
			Claim:  "While the providers are stopped and started in turn, the consumers follow.",
			Source: "Every deployment. A provider returns at its address, perhaps before its old entry has expired.",
			Plan: append(oneFault(Terminate(provider), 25*s, Restart(provider)),
				At(45*s, Terminate(Provider(2))), At(55*s, Restart(Provider(2)))),
		},
		{
			Name:   "consumer-restart",
			Claim:  "A consumer that restarts with its files shows the list again, although nothing has changed.",
			Source: "The clients of Nacos keep their lists on the disk, and report only what differs from them.",
			Plan:   Plan{At(25*s, Terminate(Consumers)), At(35*s, Restart(Consumers))},
		},
		{
			Name: "compaction",
			Claim: "A consumer that is cut off while a provider dies reads the list again, even if etcd has " +
				"compacted that change.",
			Source: "etcd cancels a watch that resumes at a compacted revision. Other registries compact nothing.",
			Load:   compacting,
			Plan: Plan{
				At(15*s, ResetConnections(Side(Consumers), Side(All))), At(15*s, Isolate(Consumers)),
				At(16*s, Kill(provider)), At(60*s, Heal()),
			},
		},
		{
			Name:   "leaderless-reconnects",
			Claim:  "A consumer that reconnects twice while the registry has no leader follows the list afterwards.",
			Source: "A library that reads the list again after each reconnect then does so twice at once.",
			Plan: Plan{At(15*s, Kill(Node(1), Node(2))), At(150*s, Restart(Victims))}.
				With(reconnect(20 * s)).With(reconnect(85 * s)),
		},
	}
	for i, scenario := range all {
		if scenario.Load.Timeout == 0 {
			scenario.Load = WitnessLoad()
		}
		scenario.Profiles, scenario.Applications = bothProfiles, model.Applications{Service: standInService}
		scenario.Expect = Expect{verdict.Listed: verdict.Holds}
		all[i] = withDefaults(scenario).JudgingApplications()
	}
	return all
}
