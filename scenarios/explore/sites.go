package explore

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/checker"
	"muster/internal/engine/search"
	"muster/model/run"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// sampleSites returns a moment for each call site that a node reached while faults may be injected, in random order.
// Its Label is the site, and a fault that is injected at its time hits the call. The stage needs Options.CallSites.
func sampleSites(stage *simulated.Stage, in checker.Input, from, until time.Duration) []Moment {
	var all []Moment
	for i, node := range in.Run.Nodes() {
		for _, site := range stage.CallSites(node) {
			label := site.String()
			if !isSite(label) { // the name of a function may have characters that a fault cannot
				continue
			}
			for _, called := range site.Times {
				at, possible := justBefore(in.Plan, node, called)
				if possible && at >= from && at+search.JustAfter < until && !leaving(in.Plan, node, at) {
					all = append(all, Moment{At: at, Node: i + 1, Label: label})
				}
			}
		}
	}
	return oneForEachLabel(all, rand.New(rand.NewPCG(in.Run.Seed, uint64(len(all)))))
}

// isSite reports whether a fault can name a call site.
func isSite(label string) bool {
	call, _, _ := scenarios.Parameters{Call: label}.CallSite()
	return call != ""
}

// justBefore returns the last time at which a step precedes a node's call, or false if there is none. A program that a
// step starts first runs after all steps of that time. Other steps, such as a resume, make it run at once.
func justBefore(plan run.Plan, node string, called time.Duration) (at time.Duration, possible bool) {
	possible = true
	for _, s := range plan.Strikes {
		if s.At == called && s.Skipped == "" {
			starts := slices.Contains(s.Kind.Undoes(), run.KindKill) || s.Kind == run.KindAddNode
			if starts && slices.Contains(s.Machines, node) {
				return called, true
			}
			possible = false
		}
	}
	return called - 1, possible
}

// aimAtSite returns a variation in which the call at a moment of sampleSites fails or stalls, or its node is killed
// just before it, or loses power just before or after it. It returns false if the drawn fault cannot be injected there.
func (s *Search) aimAtSite(parent Case, m Moment, random *rand.Rand) (branch, bool) {
	fault, like := drawCallFault(m, random)
	p := s.planner(parent.before(m.At), random)
	if !parent.allows(like) || m.At+fault.Delay >= parent.Until || !p.Add(scenarios.At(m.At, fault)) {
		return branch{}, false
	}
	p.of.Aim = fmt.Sprintf("a %s at the %s", fault.Kind, m.Label)
	// A disk that was repaired at once would not excuse the exit that its error has caused.
	next := m.At.Truncate(time.Millisecond) + 2*time.Millisecond
	if fault.Kind.Fault().Fells {
		next += search.JustAfter
	}
	// Unlike a loss of power, a kill keeps all that the node has done so far, even if that is half of a change.
	if like == run.KindKill {
		if p.of.Aim = "a kill just before the " + m.Label; !p.Add(scenarios.At(next, scenarios.Kill(fault.On...))) {
			return branch{}, false
		}
	}
	return p.branch(parent, m.At-1, next)
}

// drawCallFault returns a fault of a moment's call, and the kind that a hunt must list to allow it.
func drawCallFault(m Moment, random *rand.Rand) (fault scenarios.Fault, like run.Kind) {
	node := scenarios.Node(m.Node)
	switch random.IntN(4) {
	case 0:
		return scenarios.StallCall(node, m.Label, 50*time.Millisecond), run.KindKill
	case 1:
		return oneOf(random, scenarios.CrashBeforeCall, scenarios.CrashAfterCall)(node, m.Label), run.KindCrash
	case 2:
		stall := oneOf(random, 50*time.Millisecond, 500*time.Millisecond, 3*time.Second)
		return scenarios.StallCall(node, m.Label, stall), run.KindPause
	}
	fault = scenarios.FailSend(node, m.Label)
	if call, _, _ := fault.CallSite(); call == scenarios.SendCall {
		return fault, run.KindReset
	}
	return scenarios.FailCall(node, m.Label), run.KindDiskErrors
}
