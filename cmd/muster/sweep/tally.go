package sweep

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"muster/checker/exit"
	"muster/internal/runner"
	"muster/internal/runner/assertions"
	"muster/internal/runner/system/source"
	"muster/internal/search/sweep"
	"muster/model/run"
	"muster/model/sleep"
	"muster/model/words"
	"muster/reports"
)

// tally aggregates the results of a sweep and reports its progress.
type tally struct {
	to        io.Writer
	out       string
	stopAfter int
	// isVerbose adds the notes that change no decision.
	isVerbose bool
	// fetch downloads a run's folder into out.
	fetch func(context.Context, run.Run) (run.Folder, error)

	mutex sync.Mutex
	sum   reports.Sweep
	// reached holds the assertions that the runs reached.
	reached assertions.Coverage
	// request learns which scenarios the runs have tested.
	request *source.Request
	// made counts the results that are new in this command. failed counts the unexpected ones among them.
	made, failed int
	// marks hold the progress at recent reports, oldest first.
	marks []tallyMark
	// folders caches fetched folders. An entry is empty if the queue has no folder for the run.
	folders map[runKey]run.Folder
}

// runKey identifies a run of a sweep. The replay command would not identify it, because one file may hold several
// scenarios.
type runKey struct {
	scenario string
	seed     uint64
}

type tallyMark struct {
	at   time.Time
	made int
}

// rateOver is the window over which the rate is measured, so that it adapts as workers come and go.
const rateOver = 5 * time.Minute

func newTally(to io.Writer, out string, planned, stopAfter int) *tally {
	return &tally{
		to: to, out: out, stopAfter: stopAfter, sum: reports.Sweep{Planned: planned},
		marks: []tallyMark{{at: time.Now()}}, folders: map[runKey]run.Folder{}, request: source.NewRequest(nil),
	}
}

// take counts a result and reports whether the sweep should continue.
func (t *tally) take(r sweep.Result) bool {
	digest := readDigest(r)
	t.mutex.Lock()
	defer t.mutex.Unlock()
	t.reached.Merge(digest.Assertions)
	if fresh := t.sum.Add(digest.Digest); len(fresh) > 0 {
		fmt.Fprintf(t.to, "%s seed %d: a new kind of failure (%s)\n", digest.Scenario, digest.Seed, nameOf(fresh[0]))
	}
	result := digest.Result()
	t.request.Record(digest.Scenario, result.WhyNotApplicable())
	if !r.Earlier {
		t.made++
		if result.ExitCode() != exit.OK {
			t.failed++
		}
	}
	return t.stopAfter == 0 || t.failed < t.stopAfter
}

// readDigest decodes a worker's result. For a missing or unreadable one it returns the digest of a failed run.
func readDigest(r sweep.Result) (digest runDigest) {
	none := r.GivenUp
	if none == "" {
		err := json.Unmarshal(r.Content, &digest)
		if err == nil {
			return digest
		}
		none = "the result cannot be read: " + err.Error()
	}
	t, _ := readTask(r.Task) // this sweep wrote it
	failed := summaryOf(runner.Result{Job: t.job(r.Seed), Err: errors.New(none)}, t.System.Spec())
	return runDigest{Digest: failed.Digest()}
}

// watch periodically prints the progress and updates the reports, until ctx ends.
func (t *tally) watch(ctx context.Context) {
	for sleep.For(ctx, reports.SweepRefresh) {
		t.mutex.Lock()
		progress := t.progress(true)
		fmt.Fprintf(t.to, "%s; %d not as expected\n", progress, t.sum.Failed)
		if err := t.write(ctx, progress); err != nil && ctx.Err() == nil {
			fmt.Fprintf(t.to, "the reports were not updated: %v\n", err)
		}
		t.mutex.Unlock()
	}
}

// progress returns a progress line. If running is set, it includes the estimated time of completion.
func (t *tally) progress(running bool) string {
	now := time.Now()
	t.marks = append(t.marks, tallyMark{now, t.made})
	for now.Sub(t.marks[1].at) >= rateOver {
		t.marks = t.marks[1:]
	}
	line := fmt.Sprintf("%d of %d runs", t.sum.Runs, t.sum.Planned)
	if earlier := t.sum.Runs - t.made; earlier > 0 {
		line += fmt.Sprintf(", %d of them from earlier", earlier)
	}
	made := t.made - t.marks[0].made
	if made == 0 {
		return line
	}
	rate := float64(made) / now.Sub(t.marks[0].at).Minutes()
	line += fmt.Sprintf("; %.1f per minute", rate)
	const year = 365 * 24 * 60
	switch minutes := float64(t.sum.Planned-t.sum.Runs) / rate; {
	case running && minutes > year:
		line += ", more than a year to go"
	case running:
		toGo := time.Duration(minutes * float64(time.Minute)).Round(time.Second)
		line += fmt.Sprintf(", %v to go, until %s", toGo, now.Add(toGo).Format("Jan 2 15:04"))
	}
	return line
}

// write writes the reports, and fetches the folders that they link to. progress is empty at the end.
func (t *tally) write(ctx context.Context, progress string) error {
	return t.sum.Write(t.out, progress, func(r run.Run) run.Folder {
		key := runKey{r.Scenario, r.Seed}
		folder, known := t.folders[key]
		if known {
			return folder
		}
		folder, err := t.fetch(ctx, r)
		if err != nil && !errors.Is(err, sweep.ErrNotKept) {
			if progress == "" { // otherwise the next update retries
				fmt.Fprintf(t.to, "fetching the folder of %s seed %d: %v\n", r.Scenario, r.Seed, err)
			}
			return ""
		}
		t.folders[key] = folder
		return folder
	})
}

// end prints the summary, writes the final reports and returns the command's error.
func (t *tally) end(interrupt context.Context, to io.Writer, swept error) error {
	fmt.Fprintln(t.to, t.progress(false))
	t.sum.Skip(t.request.Gaps())
	if t.sum.Runs > 0 {
		unwritten := t.write(context.WithoutCancel(interrupt), "")
		fmt.Fprintln(to, t.sum.Headline())
		t.printFailures(context.WithoutCancel(interrupt), to)
		for _, line := range t.sum.Notes(t.isVerbose) {
			fmt.Fprint(to, words.Paragraph(line))
		}
		if unwritten != nil {
			swept = errors.Join(swept, unwritten)
		} else {
			fmt.Fprintln(to, filepath.Join(t.out, reports.IndexFile))
		}
	}
	resume := fmt.Sprintf("%d of %d runs finished; repeat the command to resume", t.sum.Runs, t.sum.Planned)
	switch {
	case interrupt.Err() != nil:
		return exit.Failedf("interrupted: %s", resume)
	case swept != nil:
		return fmt.Errorf("%w; %s", swept, resume)
	case t.sum.Runs < t.sum.Planned:
		return exit.With(exit.Worse(t.sum.ExitCode(), exit.Failed),
			fmt.Errorf("stopped by --stop-after %d: %s", t.stopAfter, resume))
	}
	return exit.With(t.sum.ExitCode(), nil)
}
