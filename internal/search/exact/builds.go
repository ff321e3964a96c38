package exact

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"muster/internal/runner/coverage"
	"muster/internal/runner/execution"
	"muster/internal/runner/revision"
	"muster/internal/runner/simulated"
	"muster/internal/search/changes"
	"muster/model"
	"muster/model/difference"
	"muster/scenarios"
	"muster/sim"
)

// Builds are a base and a changed build. After Locate, the methods are safe for concurrent use.
type Builds struct {
	Base, Changed *simulated.Programs
	// Defects are switched on in the changed build only.
	Defects []string

	// Targets holds the changed code, and Blocks all probed blocks of the changed build. Locate sets them.
	Targets changes.Targets
	Blocks  coverage.Blocks
	// Latest holds the changed code in the files with uncommitted edits, if there is any. Locate sets it.
	Latest changes.Targets
	// Paths holds where the sources of the changed build are, by their names in stack traces. Locate sets it.
	Paths map[string]string
}

// Locate finds the changed lines of an application, or else of the node, and gives the changed build probes for them.
// After an error, the builds can still be compared, but no line is named.
func (b *Builds) Locate(ctx context.Context) error {
	changed := b.Changed.ChangedApplication(b.Base)
	b.Base, b.Changed = b.Base.Examining(changed), b.Changed.Examining(changed)
	was, err := b.Base.Examined().Guest().Sources(ctx)
	if err != nil {
		return err
	}
	is, err := b.Changed.Examined().Guest().Sources(ctx)
	if err != nil || len(was) == 0 || len(is) == 0 {
		return cmp.Or(err, errors.New("the sources of a build are missing"))
	}
	b.Paths = map[string]string{}
	for _, source := range is {
		b.Paths[source.Name] = source.Path
	}
	found, err := changes.Between(was, is, b.Defects)
	if err != nil {
		return err
	}
	probed, err := b.Changed.Probed(ctx, append(found.Packages(), ".")...)
	if err != nil { // there is no room for the probes of all changed dependencies
		if probed, err = b.Changed.Probed(ctx); err != nil {
			return err
		}
	}
	blocks, err := coverage.BlocksOf(ctx, probed.Examined())
	if err != nil {
		return err
	}
	b.Changed, b.Blocks, b.Targets = probed, blocks, found.Targets(blocks)
	mainFolder := filepath.Dir(is[len(is)-1].Path)
	if edits, _ := revision.Uncommitted(ctx, mainFolder); len(edits) > 0 { // it need not be in a repository
		b.Latest = found.Only(func(file string) bool { return edits.Touch([]string{b.Paths[file]}) }).Targets(blocks)
	}
	return nil
}

// WithDefects returns a scenario as the changed build runs it.
func (b *Builds) WithDefects(s scenarios.Scenario) scenarios.Scenario {
	s.Cluster = s.Cluster.With(b.Defects...)
	return s
}

// WithoutDefects returns a scenario as the base runs it.
func (b *Builds) WithoutDefects(s scenarios.Scenario) scenarios.Scenario {
	s.Cluster.Failpoints = maps.Clone(s.Cluster.Failpoints)
	for failpoint := range (scenarios.Cluster{}).With(b.Defects...).Failpoints {
		delete(s.Cluster.Failpoints, failpoint)
	}
	return s
}

// A doubtful answer must recur in all Controls. A race that either side wins half of the time passes one with a
// probability of 1/4. Only the first finalists that pass the first control continue, so chance passes all of them in at
// most 1 of 64 pairs, however many answers differ.
const Controls, finalists = 5, 4

// Confirm repeats a Doubtful pair with other network latencies, from when the machines first differed. If an answer
// differs in the same way each time, the result is Different and has only such answers. Otherwise it is unchanged. The
// scenario lacks the defects. onBase is its form for the base, whose faults may name other lines.
func (b *Builds) Confirm(ctx context.Context, onBase, s scenarios.Scenario, seed uint64, p Pair) (Pair, error) {
	return confirm(p, func(control uint64, until time.Duration) ([]difference.Answer, error) {
		during := Interval{p.Machines.From, until + patience(s)}
		base, err := jittered(ctx, b.Base, onBase, seed, seed+control, during)
		if err != nil {
			return nil, err
		}
		changed, err := jittered(ctx, b.Changed, b.WithDefects(s), seed, seed+control, during)
		return difference.Answers(base, changed), err
	})
}

// confirm is Confirm with a function that returns the differing answers of a control, at least until a time.
func confirm(p Pair, repeat func(control uint64, until time.Duration) ([]difference.Answer, error)) (Pair, error) {
	recurring := slices.Clone(p.Answers)
	for control := uint64(1); control <= Controls && len(recurring) > 0; control++ {
		again, err := repeat(control, recurring[len(recurring)-1].At)
		if err != nil {
			return p, err
		}
		recurring = slices.DeleteFunc(recurring, func(a difference.Answer) bool { return !a.Recurs(again) })
		recurring = recurring[:min(len(recurring), finalists)]
	}
	if len(recurring) > 0 {
		p.Class, p.Answers = Different, recurring
	}
	return p, nil
}

// patience returns how long after one side's answer the other side's may come.
func patience(s scenarios.Scenario) time.Duration {
	const poll = 10 * time.Second // a subscriber's remedy for a lost push
	return poll + s.Load.Timeout
}

// jittered returns the history of a run until the end of an interval, in which another seed draws the latencies.
func jittered(
	ctx context.Context, programs *simulated.Programs, s scenarios.Scenario, seed, jitter uint64, during Interval,
) (h model.History, _ error) {
	err := partly(ctx, programs, s, seed, func(running *execution.Execution, world *sim.World) error {
		if running.To(ctx, during.From) == nil { // an early end is part of the history
			world.ReseedNetwork(jitter)
			_ = running.To(ctx, during.To)
		}
		in, _, err := running.Input()
		h, h.Header.End = in.History, running.Now()
		return err
	})
	return h, err
}
