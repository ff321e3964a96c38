package explore

import (
	"math/rand/v2"
	"time"

	"muster/checker/facts"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// A client library has few states, and its bugs are in how it leaves them: when a lease has ended, a watch has broken,
// or a reconnect overlaps another. So a case for applications is one or two episodes. Each is a trouble of the
// registry, a trouble of the applications, or one during the other:
//
//	the registry       |=========== no leader ===========|
//	the applications        |-- cut --|    |-- cut --|          |- restart -|

// applicationCase is the Case.Special of such a case.
const applicationCase = "applications"

// episodes draws a plan for applications.
type episodes struct {
	random *rand.Rand
	// stretch multiplies all times, for a registry with a long lease.
	stretch time.Duration
	// hasConsumers is false if the providers run alone.
	hasConsumers bool
	// firstIsDead is set once the first provider has been killed for good.
	firstIsDead bool
	plan        scenarios.Plan
	// now is the time of the next step.
	now time.Duration
}

func (e *episodes) add(faults ...scenarios.Fault) {
	for _, fault := range faults {
		e.plan = append(e.plan, scenarios.At(e.now, fault))
	}
}

// wait lets some seconds pass.
func (e *episodes) wait(from, to int) {
	e.now += e.stretch * (seconds(e.random, from, to-1) + time.Duration(e.random.IntN(1000))*time.Millisecond)
}

// waitLong lets a time pass that mostly outlasts a lease, and the timeouts of connections. Some last for minutes,
// after which registries forget an instance and libraries give up.
func (e *episodes) waitLong() {
	switch e.random.IntN(12) {
	case 0, 1:
		e.wait(1, 10)
	case 2, 3:
		e.wait(45, 80)
	case 4:
		e.wait(130, 300)
	default:
		e.wait(15, 45)
	}
}

// A trouble of the registry adds its faults, calls meanwhile, and undoes them.
var registryTroubles = []func(e *episodes, meanwhile func()){
	(*episodes).withoutTrouble, (*episodes).withoutMajority, (*episodes).outage, (*episodes).withoutTrouble,
	(*episodes).withoutMajority, (*episodes).withoutOneNode, (*episodes).rollingRestart,
}

func (e *episodes) withoutTrouble(meanwhile func()) { meanwhile() }

func (e *episodes) outage(meanwhile func()) { e.stop(meanwhile, scenarios.All) }

func (e *episodes) withoutMajority(meanwhile func()) {
	first := e.random.IntN(3)
	e.stop(meanwhile, scenarios.Node(1+first), scenarios.Node(1+(first+1)%3))
}

func (e *episodes) withoutOneNode(meanwhile func()) {
	e.stop(meanwhile, scenarios.Node(1+e.random.IntN(3)))
}

// stop stops some nodes for a while. One in five returns with a clock that is behind.
func (e *episodes) stop(meanwhile func(), nodes ...scenarios.Role) {
	kind := seeded.Pick(e.random, run.KindKill, run.KindKill, run.KindCrash, run.KindPause)
	e.add(scenarios.Fault{Kind: kind, On: nodes})
	e.wait(1, 20)
	meanwhile()
	e.wait(1, 20)
	if e.random.IntN(5) == 0 {
		back := scenarios.Parameters{Offset: -seeded.Pick(e.random, 10*time.Second, time.Hour)}
		e.add(scenarios.Fault{Kind: run.KindClockJump, On: scenarios.Side(scenarios.All), Parameters: back})
	}
	e.add(scenarios.Fault{Kind: kind.UndoneBy()[0], On: nodes})
}

// rollingRestart restarts each node in turn, so that every client loses its connection.
func (e *episodes) rollingRestart(meanwhile func()) {
	kind := seeded.Pick(e.random, run.KindKill, run.KindCrash)
	for _, i := range e.random.Perm(3) {
		e.add(scenarios.Fault{Kind: kind, On: scenarios.Side(scenarios.Node(i + 1))})
		e.wait(1, 15)
		e.add(scenarios.Restart(scenarios.Node(i + 1)))
		e.wait(3, 15)
	}
	meanwhile()
}

// victims draws the applications that a trouble hits.
func (e *episodes) victims() []scenarios.Role {
	providers := seeded.Pick(e.random, scenarios.Providers, scenarios.Provider(2))
	if !e.hasConsumers {
		return scenarios.Side(providers)
	}
	return seeded.Pick(e.random, scenarios.Side(providers), scenarios.Side(scenarios.Consumers),
		scenarios.Side(scenarios.Consumers), scenarios.Side(providers, scenarios.Consumers))
}

// The troubles of the applications.
var applicationTroubles = []func(*episodes){
	(*episodes).reconnects, (*episodes).waitLong, (*episodes).pause, (*episodes).reconnects, (*episodes).missedChange,
}

// reconnects cuts applications off, perhaps several times. A reset makes them notice that at once.
func (e *episodes) reconnects() {
	victims, resets := e.victims(), e.random.IntN(3) > 0
	for i := range seeded.Pick(e.random, 1, 2, 2, 3) {
		if i > 0 {
			e.wait(5, 30)
		}
		if resets {
			e.add(scenarios.ResetConnections(victims, scenarios.Side(scenarios.All)))
		}
		if len(victims) == 1 {
			e.add(scenarios.Isolate(victims...))
		} else { // consumers must still reach providers, or their requests would be excused
			e.add(scenarios.Partition(victims, scenarios.Side(scenarios.All)))
		}
		e.waitLong()
		e.add(scenarios.Heal())
	}
}

func (e *episodes) pause() {
	victims := e.victims()
	e.add(scenarios.Pause(victims...))
	e.waitLong()
	e.add(scenarios.Resume(victims...))
}

// missedChange ends a provider while the consumers are away. It stays dead, so that an old list is a wrong one.
func (e *episodes) missedChange() {
	if !e.hasConsumers || e.firstIsDead {
		e.pause()
		return
	}
	consumers := scenarios.Side(scenarios.Consumers)
	e.add(scenarios.ResetConnections(consumers, scenarios.Side(scenarios.All)), scenarios.Isolate(consumers...))
	e.wait(1, 3)
	e.add(scenarios.Kill(scenarios.Provider(1)))
	e.firstIsDead = true
	e.wait(20, 50)
	e.add(scenarios.Heal())
}

// restart stops applications and starts them again. The registry works meanwhile, because a program may well refuse
// to start without it.
func (e *episodes) restart() {
	victims := seeded.Pick(e.random, scenarios.Provider(2), scenarios.Consumers, scenarios.Consumers)
	if !e.hasConsumers {
		victims = scenarios.Provider(2)
	}
	kind := seeded.Pick(e.random, run.KindTerminate, run.KindKill, run.KindCrash)
	e.add(scenarios.Fault{Kind: kind, On: scenarios.Side(victims)})
	seeded.Pick(e.random, func() { e.wait(0, 5) }, e.waitLong)()
	e.add(scenarios.Restart(victims))
	e.wait(5, 15)
}

// drawApplications returns the case with a number, from 0. The numbers take turns at the combinations of troubles, so
// that a short search tries them all.
func (s Space) drawApplications(number int, random *rand.Rand) Case {
	base := s.Applications
	e := episodes{
		random: random, stretch: max(1, base.Bounds.OrDefaults().RemovedAfter/(30*time.Second)),
		hasConsumers: base.Applications.WithDefaults().Consumers > 0, now: base.Load.WarmUp,
	}
	e.wait(5, 20)
	troubled := func(registry, application int) {
		meanwhile := applicationTroubles[application%len(applicationTroubles)]
		registryTroubles[registry%len(registryTroubles)](&e, func() { meanwhile(&e) })
		e.wait(30, 40)
	}
	turn := number - number/4
	if number%4 == 3 {
		e.restart()
	} else {
		troubled(turn+1, turn) // the lengths of the two lists have no common divisor
	}
	switch random.IntN(6) {
	case 0:
		e.restart()
	case 1:
		troubled(random.IntN(len(registryTroubles)), random.IntN(len(applicationTroubles)))
	}
	if len(e.plan) == 0 {
		e.restart()
	}
	c := Case{Scenario: *base, Seed: 1 + random.Uint64N(999_999), Special: applicationCase}
	c.Until = e.plan[len(e.plan)-1].At
	c.Scenario.Plan, c.Scenario.Lasts = e.plan, c.Until+time.Second
	if random.IntN(2) == 0 {
		c.load().CompactInterval = 0
	}
	c.Scenario.Expect = c.Scenario.Expect.With(nil)
	s.ignore(&c)
	return c
}

// ApplicationScenario returns the scenario from which Space.Applications is made, by fitting it to a system with
// applications.
func ApplicationScenario() scenarios.Scenario {
	s, _ := scenarios.Find("compaction") // its load compacts etcd
	s.Name, s.Source = facts.SearchedScenario, "Drawn by muster explore."
	s.Claim = "After these faults, the providers are listed and the consumers follow."
	s.Plan, s.Load.ObserveInterval = nil, 2*time.Second
	return s
}
