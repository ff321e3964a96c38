package scenarios

import (
	"time"

	"muster/checker"
	"muster/model"
)

// clockScenarios returns scenarios of wall clocks that jump, stop or run at a wrong speed.
func clockScenarios() []Scenario {
	return []Scenario{
		{
			Name: "clock-storm",
			Claim: "When clocks jump by up to an hour, stop, or jump back and forth, only dead instances expire, all " +
				"of them do, and no write or push is lost.",
			Source: "Leap seconds, ntpd's steps and resumed virtual machines; Nacos stamps heartbeats and revisions " +
				"with System.currentTimeMillis().",
			Load: silent(withSubscribers(defaultLoad(50*time.Second)), model.Silence{Client: 1, From: 18 * time.Second},
				model.Silence{Client: 4, From: 20 * time.Second}),
			Plan: Plan{
				Around(12*time.Second, injectWithin, ClockJump(ResponsibleFor(firstInstance), time.Hour)),
				Around(16*time.Second, injectWithin, ClockStrobe(Leader, 30*time.Second, 2*time.Second)),
				Around(20*time.Second, injectWithin, ClockJump(Any, -20*time.Minute)),
				Around(24*time.Second, injectWithin, ClockFreeze(Any)),
				At(44*time.Second, ClockReset(Victims)),
			},
			Lasts:     68 * time.Second,
			Bounds:    tightBounds,
			Expect:    expectCorrect.With(Expect{checker.Expiry: checker.Holds, checker.Pushed: checker.Holds}),
			Sometimes: []checker.Condition{checker.InstanceExpired},
		},
	}
}
