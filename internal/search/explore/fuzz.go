package explore

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/internal/search/requests"
	"muster/model"
	"muster/model/seeded"
	"muster/scenarios"
)

// The checkers have a model only of the routes that ordinary clients use. A fuzz case sends generated requests to any
// route of package api instead, under faults, and leaves the judging to the server: it must not crash, deadlock or fail
// an assertion. Without observers, such a run can afford to outlast the server's timers.

const (
	// fuzzSequences is the number of sequences in a case. Each has about 15 requests.
	fuzzSequences = 24
	// fuzzTail is how long a run continues after its faults, so that work which has stopped becomes overdue.
	fuzzTail = time.Minute
)

// fuzz returns a fuzz case with faults.
func (s *Search) fuzz(random *rand.Rand) (Case, bool) {
	c, possible := s.options.Space.drawFuzz(false, random)
	if possible {
		c = s.options.Space.preempt(s.improve(c, random), random)
	}
	return c, possible
}

// drawFuzzRace returns a fuzz case whose requests race each other.
func (s Space) drawFuzzRace(random *rand.Rand) (Case, bool) {
	c, possible := s.drawFuzz(true, random)
	c.Background = nil
	if possible && s.Preempting != scenarios.PreemptNone {
		c = preemptAlone(c, random)
	}
	return c, possible
}

// drawFuzz returns a fuzz case without faults, or false if it has nothing to judge or its settings do not go together.
// If together is set, the sequences about the same instances begin at the same time.
func (s Space) drawFuzz(together bool, random *rand.Rand) (Case, bool) {
	c := s.frame(random)
	c.Fuzz, c.Scenario.Expect = true, scenarios.Expect{}
	c.expect(verdict.OneLeader, verdict.Unblocked, verdict.WellFormed)
	for _, u := range usages {
		if slices.Contains(fuzzUsages, u.name) {
			s.maybeUse(&c, u, mix{density: 1}, random)
		}
	}
	c.load().Timeout = seeded.Pick(random, usualTimeout, longTimeout)
	c.load().Scripted = s.drawScripts(&c, together, random)
	if !s.complete(&c, random) {
		return Case{}, false
	}
	c.load().ObserveInterval = 0
	c.Scenario.Lasts = max(c.Scenario.Lasts, c.Until+fuzzTail)
	for _, script := range c.load().Scripted {
		c.Scenario.Lasts = max(c.Scenario.Lasts, script.Actions[len(script.Actions)-1].At+judgedFor)
	}
	return c, true
}

// fuzzUsages are the usages that do not depend on the clients.
var fuzzUsages = []string{
	"long faults", "more nodes", "nacos1", "snapshots", "resegmenting", "latency", "sync time", "clock jumps",
}

// drawScripts returns the clients of a fuzz case. Its sequences overlap, and several use the same instances.
func (s Space) drawScripts(c *Case, together bool, random *rand.Rand) (all []model.Scripted) {
	grammar := requests.Cluster{Nodes: c.Scenario.Cluster.Nodes, GRPC: c.nacos2() && s.has(someGRPC, grpcRequests)}
	if s.Protocol == model.GRPC {
		grammar.GRPC = true
	} else {
		grammar.Routes = slices.DeleteFunc(requests.Routes(), func(route string) bool {
			return c.nacos1() && !strings.Contains(route, "/v1/")
		})
	}
	tokens, global := seeded.Pick(random, 3, 8, fuzzSequences), random.IntN(2) == 0
	began := map[int]time.Duration{}
	for i := range fuzzSequences {
		grammar.Settle = seeded.Pick[time.Duration](random, 0, 300, 2000) * time.Millisecond
		grammar.Alone = global && i < 3
		// Many begin after the faults, when their writes succeed.
		begins := warmUp + time.Duration(random.Int64N((c.Until+fuzzTail/3).Milliseconds()))*time.Millisecond
		token := random.IntN(tokens)
		if together { // their first requests then race to create the same clients and services
			token = i / 3
			began[token] = cmp.Or(began[token], c.duringFaults(random))
			begins = began[token]
		}
		own := grammar
		if grammar.GRPC && i%4 == 3 { // the grammar has far more routes than messages
			own.Routes = nil
		}
		for _, sequence := range own.Sequences(random.Uint64(), 1) {
			sequence = sequence.WithFewerReads(random)
			all = append(all, sequence.Scripts(fmt.Sprint("sequence-", i+1), token, begins)...)
		}
	}
	for _, script := range all {
		action := &script.Actions[random.IntN(len(script.Actions))]
		if script.Protocol == model.GRPC && action.Do == model.Send && random.IntN(2) == 0 {
			// A short freeze only delays acknowledgements.
			action.Freeze = seconds(random, 1, seeded.Pick(random, 4, 32, 32))
		}
	}
	if s.Protocol != model.GRPC && !global {
		all = append(all, drawToggles(c, random)...)
	}
	return all
}

// toggles are the switches that suspend some of a node's work while they are false.
var toggles = []string{"check", "pushEnabled"}

// drawToggles returns scripts that each turn a switch off before the faults, and on after them.
func drawToggles(c *Case, random *rand.Rand) (all []model.Scripted) {
	set := func(at time.Duration, entry, value string) model.Action {
		request := "PUT /nacos/v1/ns/operator/switches?entry=" + entry + "&value=" + value
		return model.Action{At: at, Do: model.Send, Request: request}
	}
	for i, toggle := range toggles {
		// Each write replaces all switches, so two must not overlap.
		turn := time.Duration(i) * time.Second / 2
		if random.IntN(3) > 0 {
			all = append(all, model.Scripted{
				Name: fmt.Sprint("toggle-", i+1), Protocol: model.HTTP, Node: 1, Actions: []model.Action{
					set(warmUp+turn, toggle, "false"), set(c.Until+5*time.Second+2*turn, toggle, "true"),
				},
			})
		}
	}
	return all
}
