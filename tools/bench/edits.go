package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"muster/checker/exit"
	"muster/internal/runner/runs"
	"muster/model/markdown"
	"muster/model/run"
	"muster/tools/patches"
)

// The scenarios of the catalog that are run, without and with preemption.
var plain, preempted = []string{"leader-isolated", "power-cut", "connections-move"}, []string{"preempted"}

// survivors counts the identical histories in the three columns of the table.
type survivors struct{ plain, preempted, replayed uint64 }

// row formats the counts for a number of runs of each scenario.
func (s survivors) row(name string, runs uint64) string {
	of := func(count uint64, scenarios []string) string {
		return fmt.Sprintf("%d of %d", count, runs*uint64(len(scenarios)))
	}
	return markdown.Row(name, of(s.plain, plain), of(s.preempted, preempted), of(s.replayed, preempted))
}

// edits applies each patch that changes no logic to a copy of HEAD, and counts the clients' histories that stay
// identical. It fails if a run without preemption has changed.
func (b *bench) edits(ctx context.Context) error {
	all, err := patches.In(filepath.Join(patches.Folder, "neutral"))
	if err != nil {
		return err
	}
	tree, err := patches.CopyHead(ctx, filepath.Join(b.out, "_tree"))
	if err != nil {
		return err
	}
	if err := b.simulate(tree, "original"); err != nil {
		return err
	}
	fmt.Print(markdown.Header("edit", "without preemption:", "with it, by the seed:", "with it, by `muster replay`:"))
	var sum survivors
	var runs uint64
	for _, patch := range all {
		if !b.only.MatchString(patch.Name()) {
			continue
		}
		var s survivors
		err := patch.While(tree, func() (err error) { s, err = b.tryEdit(tree, patch.Name()); return err })
		if err != nil {
			return err
		}
		fmt.Print(s.row(patch.Name(), b.seeds))
		sum = survivors{sum.plain + s.plain, sum.preempted + s.preempted, sum.replayed + s.replayed}
		runs += b.seeds
	}
	fmt.Print(sum.row("all", runs))
	if sum.plain < runs*uint64(len(plain)) {
		return errors.New("a run without preemption has changed")
	}
	return nil
}

// tryEdit compares the runs of the edited tree with the original ones.
func (b *bench) tryEdit(tree, edit string) (s survivors, err error) {
	if err := b.simulate(tree, edit); err != nil {
		return s, err
	}
	for i := range b.seeds {
		at := func(folder, scenario string) run.Folder {
			return runs.Folder(filepath.Join(b.out, folder), b.seed+i, scenario)
		}
		for _, scenario := range plain {
			s.plain += identical(at("original", scenario), at(edit, scenario))
		}
		for _, scenario := range preempted {
			original, replayed := at("original", scenario), at(edit+"-replayed", scenario)
			err = errors.Join(err, b.record(tree, string(replayed), "replay", string(original)))
			s.preempted += identical(original, at(edit, scenario))
			s.replayed += identical(original, replayed)
		}
	}
	return s, err
}

func (b *bench) simulate(tree, name string) error {
	command := []string{"simulate", "--seed", fmt.Sprint(b.seed), "--seeds", fmt.Sprint(b.seeds)}
	return b.record(tree, filepath.Join(b.out, name), slices.Concat(command, plain, preempted)...)
}

// record runs muster in a tree, with a new folder for its runs. It accepts an unexpected verdict or a difference, since
// both leave a history.
func (b *bench) record(tree, out string, arguments ...string) error {
	if err := os.RemoveAll(out); err != nil {
		return err
	}
	_, err := outputOf(tree, slices.Concat([]string{b.muster}, arguments, []string{"--out", out})...)
	if failed, ok := errors.AsType[*exec.ExitError](err); ok && failed.ExitCode() == exit.Unexpected {
		return nil
	}
	return err
}

// identical returns 1 if two runs have the same history, and otherwise 0.
func identical(one, other run.Folder) uint64 {
	left, errLeft := os.ReadFile(one.Path(run.HistoryFile))
	right, errRight := os.ReadFile(other.Path(run.HistoryFile))
	if errLeft == nil && errRight == nil && bytes.Equal(left, right) {
		return 1
	}
	return 0
}
