package exact

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"muster/internal/runner/coverage"
	"muster/internal/runner/execution"
	"muster/internal/search/changes"
	"muster/model/difference"
	"muster/scenarios"
	"muster/sim"
)

// Evidence counts, for each of Targets.Places, the pairs in which it ran. The zero value has no pairs.
type Evidence struct {
	// diverged counts the pairs whose machines differed, and before those among them in which a place ran by then.
	diverged int
	before   map[int]int
	// harmless counts the other pairs in which a place ran.
	harmless map[int]int
}

// hitPrecision is how long after its block has run a sim.Hit may be dated.
const hitPrecision = 50 * time.Millisecond

// Add adds a pair with the hits of its changed run to the evidence.
func (b *Builds) Add(e *Evidence, p Pair, hits []sim.Hit) {
	if p.Class == Rescheduled {
		return
	}
	if e.before == nil {
		e.before, e.harmless = map[int]int{}, map[int]int{}
	}
	counts, until := e.harmless, time.Duration(math.MaxInt64)
	if p.Diverged() {
		e.diverged++
		counts, until = e.before, p.Machines.To+hitPrecision
	}
	for place := range runsOf(b.Targets.Places(), stepsOf(hits), until) {
		counts[place]++
	}
}

// unexplained is the probability that machines differ before the place at fault has run, because of a second cause.
const unexplained = 0.05

// logLikelihood returns how well a place that ran before a difference explains which pairs diverged. It assumes that
// the place has an effect in some share of the pairs in which it runs, and that all shares are equally likely.
func (e Evidence) logLikelihood(place int) float64 {
	before, harmless := max(1, e.before[place]), e.harmless[place]
	factorial := func(n int) float64 {
		logarithm, _ := math.Lgamma(float64(n + 1))
		return logarithm
	}
	return factorial(before) + factorial(harmless) - factorial(before+harmless+1) +
		float64(e.diverged-e.before[place])*math.Log(unexplained)
}

// maxSuspects limits the lines that are named for a difference.
const maxSuspects = 3

// Suspects repeats the changed run of a pair, and returns the changed lines that ran before its machines differed, the
// likeliest cause first. The scenario lacks the defects.
func (b *Builds) Suspects(
	ctx context.Context, s scenarios.Scenario, seed uint64, p Pair, e Evidence,
) ([]difference.Lines, error) {
	if b.Targets.Lines() == 0 {
		return nil, nil
	}
	var steps []sim.ProbeStep
	stepped := b.Changed.WithSteps()
	err := partly(ctx, stepped, b.WithDefects(s), seed, func(running *execution.Execution, world *sim.World) error {
		_ = running.To(ctx, p.Machines.To) // an early end leaves the steps until then
		steps = world.Steps(stepped.Examined())
		return nil
	})
	return b.rank(steps, p.Machines, e), err
}

// SuspectsAmong is like Suspects for a few requests, of which only the hits are known. Any of them may be the cause, so
// the times do not count.
func (b *Builds) SuspectsAmong(hits []sim.Hit, e Evidence) []difference.Lines {
	return b.rank(stepsOf(hits), Interval{0, math.MaxInt64}, e)
}

// rank orders the places that ran before an effect. A place is likely the cause if it ran just before, and seldom
// earlier, when it had no effect. So its score is the mean of 1/age over its runs, times its likelihood by the other
// pairs.
func (b *Builds) rank(steps []sim.ProbeStep, effect Interval, e Evidence) []difference.Lines {
	places, score := b.Targets.Places(), map[int]float64{}
	var order []int
	runs := runsOf(places, steps, effect.To)
	if len(runs) == 0 { // a changed condition of a case has no block of its own, and may keep its body from running
		runs = runsOf(b.wholeFunctions(places), steps, effect.To)
	}
	for place, times := range runs {
		closeness := 0.0
		for _, at := range times {
			closeness += 1 / max(effect.To-at, effect.To-effect.From, time.Millisecond).Seconds()
		}
		order, score[place] = append(order, place), math.Log(closeness/float64(len(times)))+e.logLikelihood(place)
	}
	slices.SortFunc(order, func(a, b int) int { return cmp.Or(cmp.Compare(score[b], score[a]), a-b) })
	var ranked []scored
	for _, place := range order {
		ranked = append(ranked, scored{places[place].Lines, score[place]})
	}
	return merged(ranked)
}

// scored is a place with the logarithm of its score.
type scored struct {
	difference.Lines
	score float64
}

// Lines of a declaration are named together if at most maxGap lines lie between them, and their scores differ by less
// than a factor of tie. The evidence cannot tell them apart then.
const maxGap, tie = 3, 4

// merged returns the first places of a ranking, each with its tied neighbours.
func merged(ranked []scored) (lines []difference.Lines) {
	for len(ranked) > 0 && len(lines) < maxSuspects {
		best := ranked[0]
		neighbour := func(s scored) bool {
			return s.File == best.File && s.Declaration == best.Declaration && best.score-s.score < math.Log(tie) &&
				s.First <= best.Last+maxGap+1 && best.First <= s.Last+maxGap+1
		}
		for at := 0; at >= 0; at = slices.IndexFunc(ranked, neighbour) {
			best.First, best.Last = min(best.First, ranked[at].First), max(best.Last, ranked[at].Last)
			ranked = slices.Delete(ranked, at, at+1)
		}
		ranked = slices.DeleteFunc(ranked, func(s scored) bool {
			return s.File == best.File && best.First <= s.First && s.Last <= best.Last
		})
		lines = append(lines, best.Lines)
	}
	return lines
}

// wholeFunctions returns places that run whenever a function with one of their blocks does.
func (b *Builds) wholeFunctions(places []changes.Place) (widened []changes.Place) {
	type function struct{ file, receiver, name string }
	blocksOf := map[function]coverage.Blocks{}
	for _, block := range b.Blocks {
		in := function{block.File, block.Receiver, block.Function}
		blocksOf[in] = append(blocksOf[in], block)
	}
	for _, place := range places {
		wide := changes.Place{Lines: place.Lines}
		for _, block := range place.Blocks {
			wide.Blocks = append(wide.Blocks, blocksOf[function{block.File, block.Receiver, block.Function}]...)
		}
		widened = append(widened, wide)
	}
	return widened
}

// runsOf returns when places ran before a time, by their index.
func runsOf(places []changes.Place, steps []sim.ProbeStep, before time.Duration) map[int][]time.Duration {
	placesOf := map[int][]int{}
	for i, place := range places {
		for _, probe := range probesOf(place) {
			placesOf[probe] = append(placesOf[probe], i)
		}
	}
	runs := map[int][]time.Duration{}
	for _, step := range steps {
		if step.At >= before {
			continue
		}
		var ran []int
		for _, probe := range step.Probes {
			ran = append(ran, placesOf[int(probe)]...)
		}
		slices.Sort(ran)
		for _, place := range slices.Compact(ran) {
			runs[place] = append(runs[place], step.At)
		}
	}
	return runs
}

func probesOf(place changes.Place) (probes []int) {
	for _, block := range place.Blocks {
		probes = append(probes, block.TimingProbes()...)
	}
	return probes
}

func stepsOf(hits []sim.Hit) (steps []sim.ProbeStep) {
	for _, hit := range hits {
		steps = append(steps, sim.ProbeStep{At: hit.At, Machine: hit.Machine, Probes: []int32{int32(hit.Probe)}})
	}
	return steps
}
