package run

// Kinds of outages. muster does not inject them: it observes them while it watches a running cluster, and records them
// in the plan. They are not among [Kinds], and no scenario can name them.
const (
	// KindOutage means that a node did not answer, and lasts until it served again.
	KindOutage Kind = "outage"
	// KindNoLeader means that a node answered but did not follow the current leader, while no node had an outage.
	KindNoLeader Kind = "no-leader"
)

// outages describes the kinds of outages. Their cause is unknown, so checkers allow for each fault that looks the same:
// a node that does not answer may have been killed, paused or cut off.
var outages = []Fault{
	{
		Kind: KindOutage, Family: MachineFamily, Effects: StopsAnswering, Words: "outage of {machines}",
		Passive: "was out of service", UndoneBy: []Kind{KindRestart, KindResume, KindHeal},
	},
	{
		Kind: KindNoLeader, Family: NetworkFamily, Words: "no leader at {machines}",
		Passive: "did not follow a current leader", UndoneBy: byHeal,
	},
}

// Observed reports whether the kind is an outage that muster saw but did not cause.
func (k Kind) Observed() bool { return k == KindOutage || k == KindNoLeader }
