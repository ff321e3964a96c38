package scenarios

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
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

func (j Job) firstFault() time.Duration { return FirstInjection(j.Scenario, j.Seed) }

// Family holds the indexes of jobs whose runs are identical until their first fault, sorted by the time of that fault.
type Family []int

// Families groups jobs into families of at most largest.
func Families(jobs []Job, largest int) []Family {
	var found []Family
	ofSeed := map[uint64][]int{} // indexes into found
	for i, j := range jobs {
		at := slices.IndexFunc(ofSeed[j.Seed], func(f int) bool {
			return len(found[f]) < largest && SameBeginning(jobs[found[f][0]].Scenario, j.Scenario)
		})
		if at < 0 {
			found, ofSeed[j.Seed] = append(found, Family{i}), append(ofSeed[j.Seed], len(found))
		} else {
			f := ofSeed[j.Seed][at]
			found[f] = append(found[f], i)
		}
	}
	for _, f := range found {
		slices.SortStableFunc(f, func(a, b int) int {
			return cmp.Compare(jobs[a].firstFault(), jobs[b].firstFault())
		})
	}
	return found
}

// Together runs a family's jobs, with the same results as if each ran alone, and calls done for each. The job with the
// latest first fault runs from the start. Each other job forks from it just before its own first fault, or runs alone
// if the fork fails.
func Together(ctx context.Context, newStage func() Stage, jobs []Job, family Family, done func(i int, err error)) {
	last := family[len(family)-1]
	stage := newStage()
	trunk, err := Begin(ctx, stage, jobs[last].Scenario, jobs[last].Seed, jobs[last].Folder)
	if err != nil {
		done(last, errors.Join(err, closed(stage)))
	}
	for _, i := range family[:len(family)-1] {
		if ctx.Err() != nil {
			break
		}
		if branch := branch(ctx, trunk, jobs[i]); branch != nil {
			_, err := branch.End(ctx)
			done(i, errors.Join(err, closed(branch.Stage())))
			continue
		}
		alone := newStage()
		_, err := Drive(ctx, alone, jobs[i].Scenario, jobs[i].Seed, jobs[i].Folder)
		done(i, errors.Join(err, closed(alone)))
	}
	if trunk != nil {
		_, err := trunk.End(ctx)
		done(last, errors.Join(err, closed(stage)))
	}
}

// branch forks a job's run from the trunk. It returns nil if it cannot.
func branch(ctx context.Context, trunk *Execution, j Job) *Execution {
	if trunk == nil || trunk.To(ctx, min(j.firstFault(), j.Scenario.Lasts)) != nil {
		return nil
	}
	branch, err := trunk.Fork(j.Scenario, j.Seed, j.Folder)
	if err != nil {
		return nil
	}
	return branch
}

func closed(stage Stage) error {
	if err := stage.Close(); err != nil {
		return fmt.Errorf("closing the stage: %w", err)
	}
	return nil
}
