package against

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"sort"
	"time"

	"muster/internal/runner/coverage"
	"muster/internal/search/changes"
	"muster/model/progress"
	"muster/sim"
)

// aim holds the changed code, and which cases reach it. With the zero value, all cases are equally relevant.
type aim struct {
	changes.Targets
	// latest is the part of Targets that is tried first: the uncommitted edits, or else all.
	latest changes.Targets
	// weights says how much each block of Targets counts. A block that it lacks counts fully.
	weights map[*coverage.Block]float64
	// blocks are all blocks of the new build.
	blocks coverage.Blocks
	// reached is the union of all runs.
	reached coverage.Set
	// cases counts the cases that have run, and reaching counts them for each block of Targets.
	cases    int
	reaching map[*coverage.Block]int
	// guided holds the cases that have started from a guided source.
	guided []*candidate
	// unlocated is set if the changed lines were not found.
	unlocated bool
}

// visit says when a run first reached a block of Targets.
type visit struct {
	block *coverage.Block
	at    time.Duration
}

// nearWeight is the weight of a block near a change, relative to a changed one. olderWeight is that of all changes,
// relative to the latest ones: against a distant base, hundreds of blocks that others have tested would drown those.
const nearWeight, olderWeight = 0.1, 0.1

// newAim returns the aim before any run. latest may be empty.
func newAim(all, latest changes.Targets, blocks coverage.Blocks) aim {
	if len(latest.Changed) == 0 {
		latest = all
	}
	weights := map[*coverage.Block]float64{}
	weigh := func(t changes.Targets, weight float64) {
		for _, b := range t.Near {
			weights[b] = weight * nearWeight
		}
		for _, b := range t.Changed {
			weights[b] = weight
		}
	}
	weigh(all, olderWeight*float64(len(latest.Changed))/float64(max(1, len(all.Changed))))
	weigh(latest, 1)
	return aim{Targets: all, latest: latest, weights: weights, blocks: blocks, reaching: map[*coverage.Block]int{}}
}

func (a *aim) weight(b *coverage.Block) float64 { return cmp.Or(a.weights[b], 1) }

// locateChanges sets the aim. If the changed lines cannot be found, the comparison continues without, and says so.
func (c *comparison) locateChanges(ctx context.Context) {
	defer progress.IfSlow(c.Log, "locating the changed lines …")()
	err := ctx.Err() // with warm caches, locate may never look at ctx
	if err == nil {
		err = c.builds.Locate(ctx)
	}
	c.aim = newAim(c.builds.Targets, c.builds.Latest, c.builds.Blocks)
	if c.aim.unlocated = err != nil; c.aim.unlocated {
		if ctx.Err() != nil {
			err = errors.New(outOfTime)
		}
		c.notes = append(c.notes, fmt.Sprintf("The cases were not aimed at the changed lines: %v.", err))
	}
}

// add counts the first run of a case. It returns the run's visits, and the sorted names of all its functions.
func (a *aim) add(hits []sim.Hit) (visits []visit, functions []string) {
	// A block's time is that of the first snapshot which includes it.
	var snapshots []coverage.Set // snapshots[i] holds what the run has reached by times[i]
	var times []time.Duration
	var reached coverage.Set
	slices.SortFunc(hits, func(a, b sim.Hit) int { return cmp.Compare(a.At, b.At) })
	for i, hit := range hits {
		reached.Add(hit.Probe)
		if lastAtItsTime := i+1 == len(hits) || hits[i+1].At > hit.At; lastAtItsTime {
			snapshots, times = append(snapshots, slices.Clone(reached)), append(times, hit.At)
		}
	}
	a.cases++
	for _, b := range slices.Concat(a.Changed, a.Near) {
		first := sort.Search(len(snapshots), func(i int) bool { return b.In(snapshots[i]) })
		if first < len(snapshots) {
			a.reaching[b]++
			visits = append(visits, visit{block: b, at: times[first]})
		}
	}
	for _, b := range a.blocks {
		if b.In(reached) {
			functions = append(functions, changes.FunctionOf(b))
		}
	}
	slices.Sort(functions)
	return visits, slices.Compact(functions)
}

// relevant reports whether the change may have affected a run. It is enough that a changed function ran, because a
// change can also keep a block from running.
func (a *aim) relevant(functions []string) bool {
	return len(a.Changed) == 0 || a.Unmeasured > 0 || slices.ContainsFunc(a.Changed, func(b *coverage.Block) bool {
		_, ran := slices.BinarySearch(functions, changes.FunctionOf(b))
		return ran
	})
}

// rarity scores a visit from 0, for a block that every case reaches, to almost 1.
func (a *aim) rarity(v visit) float64 {
	return a.weight(v.block) * (1/float64(a.reaching[v.block]) - 1/float64(a.cases))
}

// interest scores the first run of a case by the blocks at the change that it reached. The fewer cases have reached a
// block, the more it counts.
func (a *aim) interest(c *candidate) (sum float64) {
	for _, v := range c.visits {
		sum += a.weight(v.block) * math.Log(float64(a.cases)/float64(a.reaching[v.block]))
	}
	return sum
}

// promiseOfTraits returns a function that scores a trait from 0 to 1, by the mean interest of the guided cases with it.
// Each trait begins with one imaginary case of the highest interest, so that all get tried. A case that only the new
// build fails has that interest too.
func (a *aim) promiseOfTraits() func(trait string) float64 {
	interests := make([]float64, len(a.guided))
	highest := math.SmallestNonzeroFloat64
	for i, c := range a.guided {
		interests[i] = a.interest(c)
		highest = max(highest, interests[i])
	}
	sums, counts := map[string]float64{}, map[string]float64{}
	for i, c := range a.guided {
		if c.violations > 0 {
			interests[i] = highest
		}
		for _, trait := range c.traits {
			sums[trait] += interests[i] / highest
			counts[trait]++
		}
	}
	return func(trait string) float64 { return (1 + sums[trait]) / (1 + counts[trait]) }
}

// earlierRun returns the functions that a case ran in an earlier comparison.
type earlierRun func(*candidate) (functions []string, known bool)

// order sorts cases by their scores.
func (a *aim) order(cases []*candidate, ran earlierRun) {
	score := a.scores(cases, ran)
	slices.SortStableFunc(cases, func(a, b *candidate) int { return cmp.Compare(score[b], score[a]) })
}

// scores rates cases by the functions that they ran in earlier comparisons. A case scores 1/n of the weight of each
// changed function that it ran, if n cases did. Cases that have never run are left out. As 0, they precede those that
// ran no changed function.
func (a *aim) scores(cases []*candidate, ran earlierRun) map[*candidate]float64 {
	weights := map[string]float64{}
	for _, b := range a.Changed {
		weights[changes.FunctionOf(b)] = max(weights[changes.FunctionOf(b)], a.weight(b))
	}
	changedIn, casesOf := map[*candidate][]string{}, map[string]int{}
	for _, c := range cases {
		if functions, known := ran(c); known {
			changedIn[c] = slices.DeleteFunc(functions, func(name string) bool { return weights[name] == 0 })
		}
		for _, name := range changedIn[c] {
			casesOf[name]++
		}
	}
	score := map[*candidate]float64{}
	for c, functions := range changedIn {
		if len(functions) == 0 && len(casesOf) > 0 {
			score[c] = -1
		}
		for _, name := range functions {
			score[c] += weights[name] / float64(casesOf[name])
		}
	}
	return score
}

// functionsKey is the key under which the cache has the functions that a case ran. They only decide the order of
// cases, so the key names no build.
func (c *comparison) functionsKey(of *candidate) any {
	return []any{"functions", c.Spec.Flags(), of.scenario}
}

// earlierFunctions returns the functions that a case ran in an earlier comparison.
func (c *comparison) earlierFunctions(of *candidate) (functions []string, known bool) {
	known = c.builds.cache.read(c.functionsKey(of), &functions)
	return functions, known
}
