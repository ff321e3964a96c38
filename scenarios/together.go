package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"muster/model/run"
)

// Job describes one run to execute.
type Job struct {
	Scenario Scenario
	Seed     uint64
	Folder   run.Folder
	// Omitted is what was removed from the scenario to fit it to the system under test.
	Omitted []run.Omission
}

func (j Job) String() string {
	return fmt.Sprintf("%s seed %d", j.Scenario.Varied.Title(j.Scenario.Name), j.Seed)
}

// Begin resolves the job's scenario, and starts its run on a stage. It closes the stage if it fails.
func (j Job) Begin(ctx context.Context, stage Stage) (*Execution, error) {
	resolved, err := Resolve(j.Scenario, j.Seed)
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	execution, err := Begin(ctx, stage, resolved, j.Folder)
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return execution, nil
}

// Fork resolves the job's scenario, and forks its run from another; see [Execution.Fork].
func (j Job) Fork(from *Execution) (*Execution, error) {
	resolved, err := Resolve(j.Scenario, j.Seed)
	if err != nil {
		return nil, err
	}
	return from.Fork(resolved, j.Folder)
}

// Group holds the indexes of jobs whose runs are identical until their first fault, sorted by the time of that fault.
type Group []int

// Groups divides jobs into groups of at most largest. A family or an invalid scenario stays alone.
func Groups(jobs []Job, largest int) []Group {
	resolve := make([]func() (Resolved, error), len(jobs)) // only jobs that are compared need it
	for i := range jobs {
		resolve[i] = sync.OnceValues(func() (Resolved, error) { return Resolve(jobs[i].Scenario, jobs[i].Seed) })
	}
	shareBeginning := func(i, j int) bool {
		one, err := resolve[i]()
		other, otherErr := resolve[j]()
		_, isFamily := one.scenario.Family()
		_, otherIsFamily := other.scenario.Family()
		areRuns := err == nil && otherErr == nil && !isFamily && !otherIsFamily
		return areRuns && SameBeginning(one.scenario, other.scenario)
	}
	var found []Group
	ofSeed := map[uint64][]int{} // indexes into found
	for i, j := range jobs {
		at := slices.IndexFunc(ofSeed[j.Seed], func(f int) bool {
			return len(found[f]) < largest && shareBeginning(found[f][0], i)
		})
		if at < 0 {
			found, ofSeed[j.Seed] = append(found, Group{i}), append(ofSeed[j.Seed], len(found))
		} else {
			f := ofSeed[j.Seed][at]
			found[f] = append(found[f], i)
		}
	}
	firstFault := func(i int) time.Duration {
		resolved, _ := resolve[i]() // only valid jobs share a group
		return resolved.firstFault()
	}
	for _, f := range found {
		slices.SortStableFunc(f, func(a, b int) int { return cmp.Compare(firstFault(a), firstFault(b)) })
	}
	return found
}

// Together runs a group's jobs, with the same results as if each ran alone, and calls done for each. The job with the
// latest first fault runs from the start. Each other job forks from it just before its own first fault, or runs alone
// if the fork fails.
func Together(ctx context.Context, newStage func() Stage, jobs []Job, group Group, done func(i int, err error)) {
	last := group[len(group)-1]
	trunk, err := jobs[last].Begin(ctx, newStage())
	if err != nil {
		done(last, err)
	}
	for _, i := range group[:len(group)-1] {
		if ctx.Err() != nil {
			break
		}
		running, err := branch(ctx, trunk, newStage, jobs[i])
		if err == nil {
			_, err = running.Finish(ctx)
		}
		done(i, err)
	}
	if trunk != nil {
		_, err := trunk.Finish(ctx)
		done(last, err)
	}
}

// branch forks a job's run from the trunk, which may be nil. If it cannot, it starts the run on a new stage.
func branch(ctx context.Context, trunk *Execution, newStage func() Stage, j Job) (*Execution, error) {
	resolved, err := Resolve(j.Scenario, j.Seed)
	if err != nil {
		return nil, err
	}
	if trunk != nil && trunk.To(ctx, min(resolved.firstFault(), resolved.scenario.Lasts)) == nil {
		if forked, err := trunk.Fork(resolved, j.Folder); err == nil {
			return forked, nil
		}
	}
	return j.Begin(ctx, newStage())
}
