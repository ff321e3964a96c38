package scenarios

import (
	"time"

	"muster/checker/history"
	"muster/model"
)

// clockScenarios returns scenarios of wall clocks that jump, stop or run at a wrong speed.
func clockScenarios() []Scenario {
	// Drift harms the clients that register again soon after they have left, so some must do that at any time.
	crowded := defaultLoad()
	crowded.EphemeralClients = 20
	return []Scenario{
		{
			Name: "clock-storm",
			Claim: "When clocks jump by up to an hour, stop, or jump back and forth, only dead instances expire, all " +
				"of them do, and no write or push is lost.",
			Source: "Leap seconds, ntpd's steps and resumed virtual machines; Nacos stamps heartbeats and revisions " +
				"with System.currentTimeMillis().",
			Load: silent(withSubscribers(defaultLoad()), model.Silence{Client: 1, From: 18 * time.Second},
				model.Silence{Client: 4, From: 20 * time.Second}),
			Plan: Plan{
				Around(12*time.Second, injectWithin, ClockJump(ResponsibleFor(firstInstance), time.Hour)),
				Around(16*time.Second, injectWithin, ClockStrobe(Leader, 30*time.Second, 2*time.Second)),
				Around(20*time.Second, injectWithin, ClockJump(Any, -20*time.Minute)),
				Around(24*time.Second, injectWithin, ClockFreeze(Any)),
				At(held, ClockReset(Victims)),
			},
			Bounds:    tightBounds,
			Sometimes: []history.Condition{history.InstanceExpired},
		},
		{
			Name:  "drift-then-partition",
			Claim: "When a leader whose clock has long run 10 % slow is cut off, the others lose no live instance.",
			Source: "A virtual machine with a wrong clock source. Drift adds up in any age that two nodes compute " +
				"from each other's clocks.",
			Profiles: bothProfiles,
			Load:     crowded,
			Plan: Plan{
				At(10*time.Second, ClockDrift(Leader, -100_000)),
				Around(LongQuiet, injectWithin, Isolate(Leader)),
				At(held, Heal()),
			},
			Sometimes: []history.Condition{history.LeaderChanged, history.MemberDown},
		},
	}
}
