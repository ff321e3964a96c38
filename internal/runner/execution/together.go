package execution

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"muster/scenarios"
)

// BeginJob resolves a job's scenario, and starts its run on a stage. It closes the stage if it fails.
func BeginJob(ctx context.Context, stage Stage, j scenarios.Job) (*Execution, error) {
	resolved, err := j.Resolve()
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	execution, err := Begin(ctx, stage, resolved, j.Folder)
	if err != nil {
		return nil, errors.Join(err, stage.Close())
	}
	return execution, nil
}

// ForkJob resolves a job's scenario, and forks its run from this one; see [Execution.Fork].
func (e *Execution) ForkJob(j scenarios.Job) (*Execution, error) {
	resolved, err := j.Resolve()
	if err != nil {
		return nil, err
	}
	return e.Fork(resolved, j.Folder)
}

// Group holds the indexes of jobs whose runs are identical until their first fault, sorted by the time of that fault.
type Group []int

// Groups divides jobs into groups of at most largest. A family or an invalid scenario stays alone.
func Groups(jobs []scenarios.Job, largest int) []Group {
	resolve := make([]func() (scenarios.Resolved, error), len(jobs)) // only jobs that are compared need it
	for i, j := range jobs {
		resolve[i] = sync.OnceValues(j.Resolve)
	}
	shareBeginning := func(i, j int) bool {
		one, err := resolve[i]()
		other, otherErr := resolve[j]()
		_, isFamily := one.Scenario().Family()
		_, otherIsFamily := other.Scenario().Family()
		areRuns := err == nil && otherErr == nil && !isFamily && !otherIsFamily
		return areRuns && scenarios.SameBeginning(one.Scenario(), other.Scenario())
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
	begins := func(i int) time.Duration {
		resolved, _ := resolve[i]() // only valid jobs share a group
		return firstFault(resolved)
	}
	for _, f := range found {
		slices.SortStableFunc(f, func(a, b int) int { return cmp.Compare(begins(a), begins(b)) })
	}
	return found
}

// Together runs a group's jobs, with the same results as if each ran alone, and calls done for each. The job with the
// latest first fault runs from the start. Each other job forks from it just before its own first fault, or runs alone
// if the fork fails.
func Together(
	ctx context.Context, newStage func() Stage, jobs []scenarios.Job, group Group, done func(i int, err error),
) {
	last := group[len(group)-1]
	trunk, err := BeginJob(ctx, newStage(), jobs[last])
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
func branch(ctx context.Context, trunk *Execution, newStage func() Stage, j scenarios.Job) (*Execution, error) {
	resolved, err := j.Resolve()
	if err != nil {
		return nil, err
	}
	if trunk != nil && trunk.To(ctx, min(firstFault(resolved), resolved.Scenario().Lasts)) == nil {
		if forked, err := trunk.Fork(resolved, j.Folder); err == nil {
			return forked, nil
		}
	}
	return BeginJob(ctx, newStage(), j)
}

// firstFault returns the time of the first fault, or the run's length if there is none.
func firstFault(r scenarios.Resolved) time.Duration {
	s := r.Scenario()
	if len(s.Plan) == 0 {
		return s.Lasts
	}
	return drawnTime(s.Plan[0], seeding{r.Seed(), s.Name}, 1)
}

type progressKey struct{}

// WithProgress returns a context under which runs call advanced for about every half second of true time. run is what
// [Job.String] returns. advanced must be nil, or safe for concurrent use.
func WithProgress(ctx context.Context, advanced func(run string, now, lasts time.Duration)) context.Context {
	return context.WithValue(ctx, progressKey{}, advanced)
}

func (e *Execution) reportProgress(ctx context.Context) {
	if _, external := e.stage.(externalStage); external {
		return // nobody knows when the run ends
	}
	ReportProgress(ctx, scenarios.Job{Scenario: e.scenario, Seed: e.Seed()}, e.stage.Now(), e.expectedEnd())
}

// ReportProgress calls the function of WithProgress, if ctx has one.
func ReportProgress(ctx context.Context, j scenarios.Job, now, lasts time.Duration) {
	if advanced, _ := ctx.Value(progressKey{}).(func(string, time.Duration, time.Duration)); advanced != nil {
		advanced(j.String(), now, lasts)
	}
}
