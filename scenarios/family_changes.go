package scenarios

import (
	"cmp"
	"fmt"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/changes"
)

// The family every-change makes all changes of package changes in each of its runs:
//
//	fault                             |===================|
//	changes   |old states|<- seen ->|      |changes|
//	lists     · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · · ·
//	                                                      |<- timers ->|

// everyChange returns the family.
func everyChange() Family {
	return Family{
		Name: "every-change",
		Claim: "Every node and subscriber shows each change that a client can make, also after it has missed that " +
			"change, and keeps it for longer than any timer.",
		Source: "A random load rarely makes the change that matters, such as a weight of 0 or the removal of a " +
			"service's last instance, and its next write hides the harm.",
		Limits: []string{
			"Changes to a cluster's own metadata or to the port of its health check.",
			"The creation of an empty ephemeral service.",
		},
		Unit:    "situations",
		IsHeavy: true,
		Members: changeMembers,
	}
}

// situation is what happens to the last node while the changes are made.
type situation struct {
	name string
	// fault is nil if nothing does.
	fault *Fault
	// compacts is set if the log is so short that the node needs a snapshot.
	compacts bool
	// beside has the features of the clients that work beside the changes. Between them, the situations have those
	// that the rest of the catalog lacks, and each kind of health check.
	beside model.Variety
}

// changeMembers returns a trial for each situation.
func changeMembers() (all []Trial) {
	last := Node(pairNodes)
	for _, s := range []situation{
		{
			name: "while a node is down", fault: new(Kill(last)),
			beside: model.Variety{Probe: model.ProbeHTTP, Providers: 3, Extremes: true, Lapses: true},
		},
		{
			name: "while a node falls behind a snapshot", fault: new(Isolate(last)), compacts: true,
			beside: model.Variety{Probe: model.ProbeNone, Sparse: true, Ballast: true, ChangesNamed: "persistent"},
		},
		{
			name: "while a node is cut off", fault: new(Isolate(last)),
			beside: model.Variety{
				Probe: model.ProbeBusy, Leases: true, AlwaysFullHeartbeats: true, DropOlderPushes: true,
				Maintenance: 4 * time.Second,
			},
		},
		{
			name:   "without a fault",
			beside: model.Variety{Probe: model.ProbeMixed, Administration: true},
		},
	} {
		// With one client in each message, the changes would take longer than the bounds allow.
		trial := Trial{Places: []string{"all changes " + s.name}, Timed: s.scenario, UsualSizes: true}
		trial.Target = "each change that a client can make"
		if s.beside.ChangesNamed != "" {
			trial.Target = fmt.Sprintf("each %s change", s.beside.ChangesNamed)
		}
		trial.Faults = []string{"it is made " + s.name}
		trial.Scenario = s.scenario(Timing{Longest: LongQuiet})
		all = append(all, trial)
	}
	return all
}

// scenario returns the run of a situation.
func (s situation) scenario(timing Timing) Scenario {
	const outage = 25 * time.Second // outlasts three failed checks
	bounds := tightBounds.OrDefaults()
	converge := cmp.Or(timing.Converge, bounds.Converge)
	seen := bounds.Sync + pairWatch
	faultAt := warmUp + model.ChangesWithin + changes.Preparation + seen
	changesAt := faultAt
	quietFrom := changesAt + model.ChangesWithin
	quiet := max(timing.Longest, converge)
	var plan Plan
	if s.fault != nil {
		changesAt += bounds.Sync // a new leader serves by then
		quietFrom = changesAt + model.ChangesWithin + bounds.Sync
		quiet = min(quiet, converge+bounds.RemovedAfter+bounds.ExpirySlack) // the polls are most of the cost
		fault := *s.fault
		fault.For = quietFrom - faultAt
		plan = Plan{At(faultAt, fault)}.expanded()
	}
	variety := s.beside
	variety.ChangesAt = changesAt
	variety.Watchers = true
	variety.NewestAPI = 3
	scenario := Scenario{
		Claim:    fmt.Sprintf("The registry shows and keeps each change that is made %s.", s.name),
		Profiles: []Profile{Nacos2},
		Cluster:  Nodes(pairNodes),
		Load: model.Load{
			EphemeralClients: 3, PersistentClients: 2, EphemeralServices: 1, PersistentServices: 1,
			OperationsPerSecond: 2, ReadShare: 0.5, ReadModes: []model.ReadMode{model.ReadLinearizable},
			Timeout: 3 * time.Second, BeatInterval: heartbeatEvery, ObserveInterval: pairObserveInterval,
			RandomPhases: true, WarmUp: warmUp, Stop: quietFrom,
			Servers: 3, Outages: []model.Outage{
				{Server: 1, From: changesAt}, {Server: 2, From: changesAt, For: outage},
			},
			Variety: variety,
		},
		Plan:   plan,
		Lasts:  quietFrom + quiet + seen,
		Bounds: tightBounds,
		Expect: expectCorrect.Without(verdict.Expiry).With(Expect{
			verdict.Services: verdict.Holds, verdict.Probed: verdict.Holds,
		}),
	}
	scenario.Cluster.StartWithin = scenario.defaultStartWithin()
	if s.fault == nil {
		scenario.Load.Scripted = []model.Scripted{switchingOff(changesAt + model.ChangesWithin/2)}
	}
	if s.compacts {
		scenario.Cluster.Arguments = []string{"--snapshot-every", "32"}
	}
	scenario.open.moves = true
	calls := model.SteadyCalls{Interval: rareCalls.Interval, From: quietFrom}
	return scenario.WithSteadyCalls(calls).Scheduled(OwnNode())
}

// switchingOff returns an operator who turns off each switch that holds work back, one after the other. Each is off so
// briefly that the work must still be done within its bound.
func switchingOff(at time.Duration) model.Scripted {
	const each = 600 * time.Millisecond // longer than the delay of a push
	operator := model.Scripted{Name: "switches", Node: 1}
	for _, entry := range []string{"pushEnabled", "healthCheckEnabled"} {
		for _, value := range []bool{false, true} {
			request := fmt.Sprintf("PUT /nacos/v1/ns/operator/switches?entry=%s&value=%t", entry, value)
			operator.Actions = append(operator.Actions, model.Action{At: at, Do: model.Send, Request: request})
			at += each
		}
	}
	return operator
}
