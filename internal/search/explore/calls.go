package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/model/seeded"
	"muster/scenarios"
)

// A fault at a random time rarely meets one system call of a recovery. So a search lists the call sites of some cheap
// runs, the surveys, and forks a short run from them for each site and kind of fault. Such a run is a survey too, so
// the sites of error paths get their turn.

// surveyFaults make nodes vote, drop conflicting entries, install snapshots and read their files again.
var surveyFaults = []run.Kind{run.KindIsolate, run.KindIsolate, run.KindIsolate, run.KindKill, run.KindCrash}

// drawSurvey returns a survey without faults, or false if the space has none.
func (s Space) drawSurvey(random *rand.Rand) (Case, bool) {
	if s.onlyStore() || !s.system().Design.Persistent || s.Preempting == scenarios.PreemptAll {
		return Case{}, false
	}
	c := s.frame(random)
	c.Survey, c.Until = true, faultsFrom+seconds(random, 7, 11)
	writers(&c, random)
	load := c.load()
	load.PersistentServices, load.PersistentClients, load.Stop = 1, 6, c.Until+workAfter
	load.OperationsPerSecond, load.ReadShare, load.Timeout = seeded.Pick(random, 4.0, 8, 24), 0.2, time.Second/4
	if s.has(snapshotFlag) && random.IntN(4) > 0 {
		snapshots(&c, random)
	}
	s.useProtocol(&c, random)
	return c, s.complete(&c, random)
}

// sampleCalls returns one call at each site that a survey reached while its clients worked. It leaves out the calls
// that a variation shares with its parent.
func sampleCalls(c Case, stage *simulated.Stage, nodes []string) []Moment {
	var forked time.Duration
	for _, step := range c.Scenario.Plan {
		if step.Fault.Call != "" {
			forked = step.At + step.Fault.Delay + time.Millisecond
		}
	}
	var all []Moment
	for i, node := range nodes {
		for _, site := range stage.CallSites(node) {
			for _, at := range site.Times {
				if at > forked && c.callable(at) {
					all = append(all, Moment{At: at, Node: i + 1, Label: site.String()})
				}
			}
		}
	}
	return oneForEachLabel(all, rand.New(rand.NewPCG(c.Seed, uint64(len(all)))))
}

// callable reports whether a fault may be aimed at a call of a survey at a time.
func (c *Case) callable(at time.Duration) bool {
	return c.Survey && c.from() < at && at < c.load().Stop
}

// withoutStack returns a label without the hash that tells the call sites of one function apart.
func withoutStack(label string) string {
	name, _, _ := strings.Cut(label, "@")
	return name
}

// faultAtCall returns the fault for a try, counted from 0. The kinds take turns.
func faultAtCall(m Moment, try int, random *rand.Rand) scenarios.Fault {
	node := scenarios.Node(m.Node)
	fail := scenarios.FailCall(node, m.Label)
	stall := scenarios.StallCall(node, m.Label, seeded.Pick[time.Duration](random, 1, 3, 12)*time.Second)
	if call, _, _ := fail.CallSite(); call == scenarios.SendCall {
		fail = stall // a real TCP socket hardly ever fails one send and then works again
	}
	faults := []scenarios.Fault{
		fail, scenarios.CrashAfterCall(node, m.Label), fail, scenarios.CrashBeforeCall(node, m.Label), stall,
	}
	return faults[try%len(faults)]
}

// afterCall returns the steps that accompany a fault at a call, from the fault's time to the end of all faults.
func afterCall(fault scenarios.Fault, nodes int, at, end time.Duration, random *rand.Rand) (steps scenarios.Plan) {
	add := func(at time.Duration, f scenarios.Fault) {
		f.Optional = true // its node may be down
		steps = append(steps, scenarios.At(at, f))
	}
	fails := fault.Kind == run.KindFailCall
	if fails { // the others fail too and go on, while the node starts again and reads what the error has left
		for number := 1; number <= nodes; number++ {
			if other := scenarios.Node(number); other != fault.On[0] {
				add(at, scenarios.FailCall(other, fault.Call))
			}
		}
	}
	switch draw := random.IntN(6); {
	case draw == 0: // no node's memory hides what a disk has lost
		add(end, scenarios.Crash(scenarios.Others))
	case draw < 4 && fails:
		add(end, scenarios.Kill(fault.On...))
	}
	return steps
}

// aimAtCall returns a variation of a survey with a fault at one call. All faults end soon after it.
func (s *Search) aimAtCall(parent Case, m Moment, random *rand.Rand) (branch, bool) {
	c, fault := parent.before(m.At), faultAtCall(m, s.corpus.targets.calls[withoutStack(m.Label)], random)
	if fault.Kind == run.KindFailCall && !s.options.Space.has(diskErrors) {
		fault = scenarios.CrashBeforeCall(fault.On[0], m.Label)
	}
	at := (m.At - 1).Truncate(time.Millisecond)
	if plan := c.Scenario.Plan; len(plan) > 0 {
		at = max(at, plan[len(plan)-1].At)
	}
	end := at + fault.Delay + seeded.Pick[time.Duration](random, 50, 500, 2500)*time.Millisecond
	c.Until, c.Scenario.Plan = end+time.Millisecond, slices.Concat(c.Scenario.Plan,
		scenarios.Plan{scenarios.At(at, fault)}, afterCall(fault, c.Scenario.Cluster.Nodes, at, end, random))
	c.Scenario.Lasts += max(c.Until-parent.Until, 0)
	c.Aim = fmt.Sprintf("a %s at the %s", fault.Kind, m.Label)
	b, forks := s.planner(c, random).branch(parent, at-1, c.Until)
	return b, forks && b.validate() == nil
}

// missedCall reports whether an aimed fault of the case never met its call in a run.
func (c *Case) missedCall(ran run.Plan) bool {
	for i, step := range c.Scenario.Plan {
		if step.Fault.Call != "" && !step.Fault.Optional && i < len(ran.Injections) && !ran.Injections[i].HadEffect {
			return true
		}
	}
	return false
}

// withoutStacks returns the case with faults that match any call in the functions of their sites.
func (c *Case) withoutStacks() Case {
	wider := *c
	wider.Scenario.Plan = slices.Clone(c.Scenario.Plan)
	for i, step := range c.Scenario.Plan {
		wider.Scenario.Plan[i].Fault.Call = withoutStack(step.Fault.Call)
	}
	return wider
}
