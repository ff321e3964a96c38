package scenarios

import (
	"time"

	"muster/model"
)

// operationScenarios returns the scenarios of routine operations.
func operationScenarios() []Scenario {
	load := defaultLoad()
	load.Subscribers = 3
	// A threshold shows only while an instance is unhealthy. This client shares the service of e3.
	load.Silences = []model.Silence{{Client: 6, From: 10 * time.Second, For: 28 * time.Second}}
	return []Scenario{{
		Name: "routine-operations",
		Claim: "Lists follow an operator who takes instances offline and back, and changes a weight and a threshold. " +
			"A drained node stays up to date.",
		Source:   "The most common manual operations. alibaba/nacos#11890: an offline instance returns unexpectedly.",
		Profiles: bothProfiles,
		Load:     load,
		Plan: Plan{
			At(injectFrom, TakeOffline(Client("e1"), Client("p1"))),
			At(17*time.Second, SetWeight(0.5, Client("e3"))),
			At(19*time.Second, SetThreshold(0.5, Client("e3"))),
			At(21*time.Second, DrainNode(Leader)),
			At(31*time.Second, UndrainNode(Victims)),
			At(35*time.Second, BringOnline(Client("e1"), Client("p1"))),
		},
	}}
}
