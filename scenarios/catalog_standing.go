package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/model/run"
)

// standingScenarios returns the scenarios of faults that are never undone. The rest of the cluster must serve.
func standingScenarios() []Scenario {
	return []Scenario{
		{
			Name:     "standing-skew",
			Claim:    "A cluster in which one clock stays a minute ahead works as if all clocks were right.",
			Source:   "A host without NTP. Nobody notices, so the skew is the cluster's normal state.",
			Profiles: bothProfiles,
			Plan:     Plan{Around(10*time.Second, injectWithin, ClockOffset(Node(2), time.Minute))},
		},
		{
			Name: "standing-one-way-cut",
			Claim: "When nothing that one follower sends arrives, for good, the other nodes serve their clients " +
				"and lose nothing.",
			Source: "A wrong outbound firewall rule. TigerBeetle's liveness mode: faults outside a core stay, and " +
				"the core must work.",
			Profiles: bothProfiles,
			Plan: Plan{Around(injectFrom, injectWithin,
				Fault{Kind: run.KindCut, Sides: Between(Side(Follower), Side(Others))})},
			Sometimes: []history.Condition{history.MemberDown},
		},
	}
}
