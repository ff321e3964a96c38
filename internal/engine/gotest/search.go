package gotest

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"muster/internal/engine/assertions"
	"muster/internal/engine/chaos"
	"muster/internal/engine/signature"
	"muster/internal/host/pool"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// Search looks for a failing case. It alternates between new seeds and variations of the executions that reached
// something new. A variation repeats one of those up to a rare event, injects a fault there, and continues with new
// faults. The cases depend only on Seeds, Workers and the test.
type Search struct {
	// Seeds returns the next new seed.
	Seeds   func() uint64
	Workers int
	Execute func(Case) Result
	// Stop is asked before each execution.
	Stop func() bool

	// Runs counts the executions, and Varied those of variations.
	Runs, Varied int
	// reached counts, by feature, the executions that had it. aimed counts, by label, the variations.
	reached, aimed map[string]int
	corpus         []entry
}

// entry is an execution that reached something new.
type entry struct {
	Case
	spaces  []chaos.Space
	moments []moment
	// novel are the features that it reached first.
	novel []string
}

// moment is an event within a phase.
type moment struct {
	label string
	phase int
	chaos.Aim
}

// firstRuns is how many new seeds run before the first variation.
const firstRuns = 8

// Run searches, and calls each with each result. It returns the first failure, or false if it was stopped.
func (s *Search) Run(ctx context.Context, each func(Result)) (Result, bool) {
	s.reached, s.aimed = map[string]int{}, map[string]int{}
	cases := func(yield func(Case) bool) {
		for number := uint64(0); !s.Stop() && yield(s.next(number)); number++ {
		}
	}
	execute := func(_ context.Context, c Case) Result { return s.Execute(c) }
	for r := range pool.Ordered(ctx, s.Workers, 1, cases, execute) {
		s.Runs++
		if each(r); r.Failed() {
			return r, true
		}
		s.learn(r)
	}
	return Result{}, false
}

// Features returns how many different things the executions have reached.
func (s *Search) Features() int { return len(s.reached) }

func (s *Search) next(number uint64) Case {
	if number < firstRuns || number%2 == 0 || len(s.corpus) == 0 {
		return Case{Seed: s.Seeds()}
	}
	s.Varied++
	random := rand.New(rand.NewPCG(number, s.corpus[0].Seed))
	parent := weighted(random, s.corpus, func(e entry) (weight float64) {
		for _, feature := range e.novel {
			weight = max(weight, 1/float64(s.reached[feature]))
		}
		return weight
	})
	m := weighted(random, parent.moments, func(m moment) float64 {
		return 1 / float64(s.reached[m.label]*(1+s.aimed[m.label]))
	})
	s.aimed[m.label]++
	// The event may be followed by others that the fault must not prevent, or by a sync that it should.
	lags := []time.Duration{time.Microsecond, time.Millisecond, 3 * time.Millisecond, 30 * time.Millisecond}
	m.At += lags[random.IntN(len(lags))]
	c := parent.clone()
	c.Phases = c.Phases[:m.phase+1]
	c.Phases[m.phase].Faults = parent.spaces[m.phase].Vary(random, c.Phases[m.phase].Faults, m.Aim)
	return c
}

func weighted[T any](random *rand.Rand, choices []T, weight func(T) float64) (chosen T) {
	total := 0.0
	for _, choice := range choices {
		w := weight(choice)
		if total += w; random.Float64()*total < w {
			chosen = choice
		}
	}
	return chosen
}

// learn counts an execution's features, and keeps it if one of them is new.
func (s *Search) learn(r Result) {
	features, moments := r.observe()
	e := entry{Case: r.Case(), spaces: r.Spaces, moments: moments}
	for _, feature := range features {
		if s.reached[feature]++; s.reached[feature] == 1 {
			e.novel = append(e.novel, feature)
		}
	}
	if len(e.novel) > 0 && len(moments) > 0 {
		s.corpus = append(s.corpus, e)
	}
}

// justAfter is how long after an event a fault still counts as coinciding with it.
const justAfter = 100 * time.Millisecond

// event is something that a machine reported, or a condition of the test that was met.
type event struct {
	at             time.Duration
	machine, label string
}

func (r Result) events() (all []event) {
	for _, line := range r.Lines {
		all = append(all, event{line.At, line.Machine, signature.Label(run.LogLine{Text: line.Text})})
	}
	for _, a := range r.Assertions {
		all = append(all, event{a.T, a.Machine, assertions.Feature(a)})
	}
	for _, name := range slices.Sorted(maps.Keys(r.Sometimes)) {
		if at := r.Sometimes[name]; at != Never {
			all = append(all, event{at, string(scenarios.Any), "sometimes " + name})
		}
	}
	slices.SortStableFunc(all, func(a, b event) int { return cmp.Compare(a.at, b.at) })
	return all
}

// observe returns an execution's features, which name no machine and no time. It also returns, for each kind of event,
// the first moment at which a fault could follow it.
func (r Result) observe() (features []string, moments []moment) {
	reached := map[string]bool{}
	add := func(format string, arguments ...any) { reached[fmt.Sprintf(format, arguments...)] = true }
	faults := slices.DeleteFunc(slices.Clone(r.Strikes), func(s run.Injection) bool { return !s.Bit || s.Ends() })
	previous := map[string]string{}
	for _, e := range r.events() {
		reached[e.label] = true
		add("%s, then %s", previous[e.machine], e.label)
		previous[e.machine] = e.label
		for _, s := range faults {
			if e.at <= s.At && s.At <= e.at+justAfter && slices.Contains(s.Machines, e.machine) {
				add("%s just after %s", scenarios.ClassOf(s.Kind), e.label)
			}
		}
		for i, p := range r.Played.Phases {
			if at := e.at - p.Began; at > 0 && at+justAfter < p.Lasts &&
				!slices.ContainsFunc(moments, func(m moment) bool { return m.label == e.label }) {
				moments = append(moments, moment{e.label, i, chaos.Aim{At: at, Machine: e.machine}})
			}
		}
	}
	for _, o := range r.ops() {
		for _, s := range faults {
			if o.Phase != model.OK && s.At < o.Returned && o.Invoked < s.Until {
				add("%s is %s during a %s", o.Call, o.Phase, scenarios.ClassOf(s.Kind))
			}
		}
	}
	return slices.Sorted(maps.Keys(reached)), moments
}
