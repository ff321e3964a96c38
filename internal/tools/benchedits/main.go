// Command benchedits measures how many runs survive edits of muster's node that change no logic. It applies patches to
// a copy of HEAD, one at a time, and counts the clients' histories that stay identical. It prints a Markdown table, and
// fails if a run without preemption has changed.
//
// Usage:
//
//	benchedits [-seed 1] [-seeds 2] [-only REGEXP] MUSTER FOLDER
//
// FOLDER receives the copy and the runs.
package main

import (
	"bytes"
	"context"
	"errors"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"

	"muster/internal/harness/runs"
	"muster/internal/results/exit"
	"muster/internal/tools/patches"
	"muster/model/run"
)

var (
	seed  = flag.Uint64("seed", 1, "the first seed")
	seeds = flag.Uint64("seeds", 2, "the number of seeds for each scenario")
	only  = flag.String("only", "", "try only the edits whose names match this `regexp`")
)

// The scenarios of the catalog that are run, without and with preemption.
var plain, preempted = []string{"leader-isolated", "power-cut", "connections-move"}, []string{"preempted"}

func main() {
	log.SetFlags(0)
	if flag.Parse(); flag.NArg() != 2 {
		log.Fatal("usage: benchedits [flags] MUSTER FOLDER")
	}
	if err := measure(context.Background(), flag.Arg(0), flag.Arg(1)); err != nil {
		log.Fatal("benchedits: ", err)
	}
}

// bench runs muster in a tree, and keeps the runs in folder.
type bench struct{ muster, tree, folder string }

// row counts the identical histories of the three columns.
type row struct{ plain, preempted, replayed uint64 }

func (r row) print(name string, edits uint64) {
	fmt.Printf("| %s | %d of %d | %d of %d | %d of %[5]d |\n", name,
		r.plain, edits**seeds*uint64(len(plain)), r.preempted, edits**seeds*uint64(len(preempted)), r.replayed)
}

func measure(ctx context.Context, muster, folder string) (err error) {
	selected, badPattern := regexp.Compile(*only)
	muster, badMuster := filepath.Abs(muster)
	folder, badFolder := filepath.Abs(folder)
	all, err := patches.In(filepath.Join(patches.Folder, "neutral"))
	if err = errors.Join(badPattern, badMuster, badFolder, err); err != nil {
		return err
	}
	b := bench{muster: muster, folder: folder}
	if b.tree, err = patches.Copy(ctx, filepath.Join(folder, "_tree")); err != nil {
		return err
	}
	if err := b.simulate("original"); err != nil {
		return err
	}
	fmt.Println("| edit | without preemption | with it, by the seed | with it, by `muster replay` |\n|---|--:|--:|--:|")
	var sum row
	var edits uint64
	for _, patch := range all {
		if !selected.MatchString(patch.Name()) {
			continue
		}
		var r row
		if err := patch.While(b.tree, func() (err error) { r, err = b.try(patch.Name()); return err }); err != nil {
			return err
		}
		r.print(patch.Name(), 1)
		sum, edits = row{sum.plain + r.plain, sum.preempted + r.preempted, sum.replayed + r.replayed}, edits+1
	}
	if sum.print("all", edits); sum.plain < edits**seeds*uint64(len(plain)) {
		return errors.New("a run without preemption has changed")
	}
	return nil
}

// try compares the runs of the edited tree with the original ones.
func (b bench) try(edit string) (r row, err error) {
	if err := b.simulate(edit); err != nil {
		return r, err
	}
	for i := range *seeds {
		at := func(folder, scenario string) run.Folder {
			return runs.Folder(filepath.Join(b.folder, folder), *seed+i, scenario)
		}
		for _, scenario := range plain {
			r.plain += identical(at("original", scenario), at(edit, scenario))
		}
		for _, scenario := range preempted {
			original, replayed := at("original", scenario), at(edit+"-replayed", scenario)
			err = errors.Join(err, os.RemoveAll(string(replayed)),
				b.run("replay", string(original), "--out", string(replayed)))
			r.preempted += identical(original, at(edit, scenario))
			r.replayed += identical(original, replayed)
		}
	}
	return r, err
}

func (b bench) simulate(name string) error {
	out := filepath.Join(b.folder, name)
	arguments := []string{"simulate", "--seed", fmt.Sprint(*seed), "--seeds", fmt.Sprint(*seeds), "--out", out}
	return errors.Join(os.RemoveAll(out), b.run(append(append(arguments, plain...), preempted...)...))
}

// run accepts an unexpected verdict or a difference, since both leave a history.
func (b bench) run(arguments ...string) error {
	command := exec.Command(b.muster, arguments...)
	command.Dir = b.tree
	if output, err := command.CombinedOutput(); err != nil && command.ProcessState.ExitCode() != exit.Unexpected {
		return fmt.Errorf("muster %s: %w\n%s", arguments[0], err, output)
	}
	return nil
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
