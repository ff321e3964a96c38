// Benchexplore measures how soon muster explore finds defects, and writes the tables of docs/explore.md.
//
//	benchexplore guidance   guided searches against unguided ones, on a fixed set of defects
//	benchexplore defects    one guided search for each defect
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"muster/internal/host/cpu"
	"muster/internal/host/page"
	"muster/scenarios"
	"muster/scenarios/explore"
	"muster/scenarios/simulated"
)

// bench holds the settings that all searches share.
type bench struct {
	programs *simulated.Programs
	searches int
	seed     uint64
	limit    time.Duration
}

func main() {
	var b bench
	flag.IntVar(&b.searches, "searches", 20, "number of guided and of unguided searches per defect (guidance only)")
	flag.Uint64Var(&b.seed, "seed", 1, "the seed of the first search")
	flag.DurationVar(&b.limit, "limit", 2*time.Minute, "CPU `time` after which a search gives up")
	file := flag.String("page", "", "Markdown `file` in which to replace the table")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := b.run(ctx, flag.Args(), *file); err != nil {
		fmt.Fprintln(os.Stderr, "benchexplore:", err)
		os.Exit(2)
	}
}

// run prints a table. If it is interrupted, the table has what was measured until then.
func (b *bench) run(ctx context.Context, arguments []string, file string) error {
	tables := map[string]func(context.Context, []string) (string, error){"guidance": b.guidance, "defects": b.defects}
	if len(arguments) == 0 || tables[arguments[0]] == nil || b.searches < 1 || b.limit <= 0 {
		return errors.New("usage: benchexplore [flags] guidance|defects [DEFECT...]; -searches and -limit must be " +
			"positive")
	}
	for _, name := range arguments[1:] {
		if _, err := scenarios.FindDefect(name); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return err
	}
	if b.programs, err = simulated.BuildPrograms(ctx, root); err != nil {
		return err
	}
	table, err := tables[arguments[0]](ctx, arguments[1:])
	fmt.Print(table)
	if err != nil || file == "" {
		return err
	}
	return page.Replace(file, arguments[0], table)
}

// result is the outcome of one search.
type result struct {
	runs int
	cpu  time.Duration
	// failure names what failed; empty if nothing did.
	failure string
}

// search searches until the first failure that needs the defect.
func (b *bench) search(ctx context.Context, defect string, seed uint64, unguided bool) (r result, err error) {
	folder, err := os.MkdirTemp("", "muster-bench-")
	if err != nil {
		return r, err
	}
	defer os.RemoveAll(folder)
	search, err := explore.Open(folder, b.programs, explore.Options{
		Space: explore.Space{Defects: []string{defect}}, Seed: seed, Unguided: unguided,
	})
	if err != nil {
		return r, err
	}
	defer search.Close()
	began := cpu.Used()
	err = search.Run(ctx, func(p explore.Progress) bool {
		r.runs, r.cpu = p.Runs, cpu.Used()-began
		return len(p.Findings) == 0 && r.cpu < b.limit
	})
	if err != nil {
		return r, err
	}
	if found := search.Progress().Findings; len(found) > 0 {
		healthy := found[0].Case
		healthy.Scenario.Cluster.Failpoints = nil
		control, err := search.Try(ctx, healthy)
		if err != nil {
			return r, err
		}
		if control.Failure == nil {
			r.failure = cmp.Or(string(found[0].Failure.Property), "a node exits")
		} else {
			fmt.Fprintf(os.Stderr, "not counted: with seed %d this also fails without the defect:\n%s",
				healthy.Seed, healthy.Scenario.Text())
		}
	}
	fmt.Fprintf(os.Stderr, "%s, seed %d, guided %t: %s after %d runs, %.1f s\n",
		defect, seed, !unguided, cmp.Or(r.failure, "nothing"), r.runs, r.cpu.Seconds())
	return r, nil
}
