package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"muster/checker"
	"muster/internal/runner"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system/open"
	"muster/internal/search/explore"
	"muster/model/run"
)

// searchSeeds is the distance between the seeds of the searches for two seeds of a soak.
const searchSeeds = 1000

// explored runs searches as a plain muster explore does, but continues after failures. Each search has one job, because
// the number of jobs changes its runs.
func (s soak) explored(ctx context.Context, node *open.System) (*tally, error) {
	t := newTally(s.log)
	t.explored = true
	if s.runs == 0 {
		return t, nil
	}
	probed, err := node.Programs.Probed(ctx)
	if err != nil {
		return t, err
	}
	return t, each(ctx, s.jobs, (s.runs+s.perSearch-1)/s.perSearch, func(ctx context.Context, i int) error {
		w := &witness{soak: s, tally: t, seed: s.seed*searchSeeds + uint64(i)}
		w.wanted = min(s.perSearch, s.runs-i*s.perSearch)
		return w.search(ctx, probed, node.Spec.Known)
	})
}

// witness is the runner.Witness of one search.
type witness struct {
	soak  soak
	tally *tally
	seed  uint64
	// scratch holds the folders of the current round, and begun counts all folders.
	scratch string
	begun   int
	// judged counts the runs, up to wanted.
	judged, wanted int
}

func (w *witness) search(ctx context.Context, programs *simulated.Programs, known run.Known) error {
	folder := filepath.Join(w.soak.out, fmt.Sprintf("search-%d", w.seed))
	w.scratch = filepath.Join(folder, "round")
	if err := cmp.Or(os.RemoveAll(folder), os.MkdirAll(filepath.Join(w.soak.out, "explored"), 0o755)); err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	search, err := explore.Open(ctx, folder, programs, explore.Options{Seed: w.seed, Known: known})
	if err != nil {
		return err
	}
	defer search.Close()
	var unremoved error
	err = search.Run(runner.WithWitness(ctx, w), func(explore.Progress) bool {
		unremoved = os.RemoveAll(w.scratch)
		return unremoved == nil && w.judged < w.wanted
	})
	return cmp.Or(err, unremoved)
}

// Folder implements runner.Witness.
func (w *witness) Folder() run.Folder {
	w.begun++
	return run.Folder(filepath.Join(w.scratch, strconv.Itoa(w.begun)))
}

// Judged implements runner.Witness. It counts a run, and saves its folder if it is to be kept.
func (w *witness) Judged(folder run.Folder, result runner.Result) error {
	if w.judged == w.wanted { // the rest of the last round
		return nil
	}
	w.judged++
	kept := filepath.Join(w.soak.out, "explored", fmt.Sprintf("explore-%d-%04d", w.seed, w.judged))
	if err := os.RemoveAll(kept); err != nil {
		return err
	}
	if w.tally.add(kept, result) == passed && !w.soak.keep {
		return nil
	}
	return cmp.Or(checker.WriteVerdicts(folder, result.Verdicts), os.Rename(string(folder), kept))
}
