package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"time"

	"muster/checker/exit"
	"muster/model/markdown"
	"muster/model/run"
	"muster/reports"
)

// catalog counts the changes that fail an entry of the catalog within the limit, by the rule of refutes.
func (d *detector) catalog(ctx context.Context, changes []change) error {
	fmt.Print(markdown.Header("change", "fails first", "unexpected verdicts", "CPU s:"))
	var times []time.Duration
	for _, c := range changes {
		var failure catalogFailure
		err := c.while(func() (err error) {
			failure, err = d.firstFailure(ctx, c)
			return err
		})
		if err != nil {
			return err
		}
		fails := "*not found*"
		if failure.scenario != "" {
			fails = "`" + failure.scenario + "`"
			times = append(times, failure.cpu)
		}
		fmt.Print(markdown.Row("`"+c.name+"`", fails, failure.properties, wholeSeconds(failure.cpu)))
	}
	fmt.Printf("\nOf %d changes, %d fail the catalog with seed %d.\n", len(changes), len(times), d.seed)
	if slices.Sort(times); len(times) > len(changes)/2 {
		fmt.Printf("The median time to the first failure is %s CPU s.\n", wholeSeconds(times[len(changes)/2]))
	}
	return nil
}

// catalogFailure is the first run that a bug makes fail. It has no scenario if there is none.
type catalogFailure struct {
	scenario, properties string
	// cpu is the time of the whole command, without the build.
	cpu time.Duration
}

// firstFailure runs the catalog as a user would, and interrupts it at the first failure that counts.
func (d *detector) firstFailure(ctx context.Context, bug change) (failure catalogFailure, _ error) {
	log.Printf("running the catalog with %s", bug.name)
	if err := os.RemoveAll(d.folder(bug)); err != nil {
		return failure, err
	}
	if _, err := d.begin(ctx, bug, bug.changed, filepath.Join(d.folder(bug), "build")); err != nil {
		return failure, err
	}
	out := filepath.Join(d.folder(bug), "with")
	// Failed assertions do not count, but they stop a family and the catalog. The second command continues after them.
	for _, flag := range []string{"--all=false", "--all"} {
		began := time.Now()
		var broken *reports.Result
		seen := map[run.Folder]bool{}
		isEnough := func() bool {
			broken = refutingRun(out, seen)
			return broken != nil || failure.cpu+time.Since(began)*time.Duration(d.jobs) >= d.limit
		}
		ended, err := d.run(ctx, bug, bug.changed, invocation{isEnough: isEnough},
			append(d.simulation(out), fmt.Sprint("--seed=", d.seed), flag)...)
		if err != nil {
			return failure, err
		}
		isOver := broken != nil || isEnough()
		failure.cpu += cpuTime(ended)
		if broken != nil {
			failure.scenario = broken.Run.Scenario
			failure.properties, err = d.confirmEntry(ctx, bug, *broken)
			return failure, err
		}
		if isOver || ended.ExitCode() != exit.Unexpected {
			break
		}
	}
	return failure, nil
}

// refutingRun returns a finished run in a folder whose failure counts, or nil. It skips the runs that it has seen.
func refutingRun(out string, seen map[run.Folder]bool) *reports.Result {
	folders, _ := run.Find(out) // muster may not have made it yet
	for _, folder := range folders {
		if seen[folder] {
			continue
		}
		result, err := reports.ReadResult(folder)
		seen[folder] = err == nil && result.Judged
		if _, counts := refutes(result, nil); seen[folder] && counts {
			return &result
		}
	}
	return nil
}

// confirmEntry returns the properties that a run has failed. It is an error if its entry also fails without the bug.
func (d *detector) confirmEntry(ctx context.Context, bug change, broken reports.Result) (properties string, _ error) {
	// All bugs share this folder, so muster makes the run only once.
	out := filepath.Join(d.out, "_without", filepath.Base(string(broken.Folder)))
	seed := fmt.Sprint("--seed=", d.seed)
	controls, _, err := d.simulate(ctx, bug, bug.control, out, 1, seed, broken.Run.Scenario)
	if err != nil {
		return "", err
	}
	properties, counts := refutes(broken, controls)
	if !counts {
		return "", d.seeOutput(bug, properties)
	}
	return properties, nil
}
