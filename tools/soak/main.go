// Soak runs the undamaged node in generated scenarios and in searches, and counts the verdicts. Each violation is a bug
// of the node or of a checker. Soak exits with 1 if there is one that -known does not list, or if too many generated
// scenarios are undecided.
//
// The folders gen and explored receive the runs that did not pass. A scenario's file is beside its run folder.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"runtime"
	"syscall"

	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/model/stats"
)

// soak holds the settings of both campaigns.
type soak struct {
	seed uint64
	// scenarios is the number of generated scenarios, and first the number of the first.
	scenarios, first int
	// runs is the number of explored runs, and perSearch the number after which another search begins.
	runs, perSearch int
	jobs            int
	out             string
	// known is the path of the known failures, or empty.
	known string
	// keep also keeps the runs that passed.
	keep bool
	// log receives a line for each run that did not pass.
	log io.Writer
}

func main() {
	s := soak{log: os.Stderr}
	flag.Uint64Var(&s.seed, "seed", 1, "the seed of the scenarios and the searches")
	flag.IntVar(&s.scenarios, "scenarios", 2000, "number of generated scenarios")
	flag.IntVar(&s.first, "first", 1, "the `number` of the first generated scenario")
	flag.IntVar(&s.runs, "runs", 3000, "number of explored runs")
	flag.IntVar(&s.perSearch, "per-search", 500, "number of `runs` in each search")
	flag.IntVar(&s.jobs, "jobs", runtime.GOMAXPROCS(0), "number of concurrent runs; it does not change the results")
	flag.StringVar(&s.out, "out", "build/soak", "the `folder` that receives the runs")
	flag.BoolVar(&s.keep, "keep", false, "also keep the runs that passed")
	flag.StringVar(&s.known, "known", "tools/soak/testdata/known/known.yaml", "the `file` of the open bugs")
	flag.Parse()
	if flag.NArg() > 0 || min(s.scenarios, s.runs, s.first) < 0 || min(s.perSearch, s.jobs) < 1 {
		fmt.Fprintln(os.Stderr, "usage: soak [flags]; counts must be 0 or more, and -per-search and -jobs at least 1")
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	switch ok, err := s.run(ctx, os.Stdout); {
	case err != nil:
		fmt.Fprintln(os.Stderr, "soak:", err)
		os.Exit(2)
	case !ok:
		os.Exit(1)
	}
}

// maxUndecided is the percentage of all scenarios that the generator may leave undecided. A soak is only a sample of
// them, so it fails if it has more than such a generator gives in 99 of 100 soaks.
const maxUndecided = 5

// run runs both campaigns and prints their totals. If it is interrupted, they cover the runs until then.
func (s soak) run(ctx context.Context, stdout io.Writer) (ok bool, _ error) {
	node, err := s.openNode(ctx)
	if err != nil {
		return false, err
	}
	generated, err := s.generated(ctx, node)
	generated.print(stdout, "generated scenarios")
	if err != nil {
		return false, err
	}
	explored, err := s.explored(ctx, node)
	explored.print(stdout, "explored runs")
	if err != nil {
		return false, err
	}
	reason := failure(generated, explored)
	if reason != "" {
		fmt.Fprintf(stdout, "FAIL: %s; the runs are in %s\n", reason, s.out)
	}
	return reason == "", nil
}

// openNode builds muster's node, and reads its known failures.
func (s soak) openNode(ctx context.Context) (*open.System, error) {
	return open.New(ctx, source.Spec{Known: run.Known{File: s.known}}, s.log)
}

// failure returns why a soak has failed, or "".
func failure(generated, explored *tally) string {
	switch {
	case generated.failed()+explored.failed() > 0:
		return "the undamaged node failed"
	case generated.runs[undecided] > stats.MaxByChance(generated.total(), maxUndecided/100.0, 0.01):
		return fmt.Sprintf("more than %d %% of the generated scenarios are undecided, beyond chance", maxUndecided)
	}
	return ""
}
