// Benchexplore measures how soon muster explore finds defects, and prints a table.
//
//	benchexplore bugs FOLDER   one guided search for each patch of the node in a folder
//	benchexplore defects       one guided search for each built-in defect
//	benchexplore guidance      guided searches against unguided ones, on a fixed set of defects
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"
)

// bench holds the settings that all searches share.
type bench struct {
	// scratch is the folder for the searches, and for the copy of the repository that is patched.
	scratch  string
	searches int
	seed     uint64
	limit    time.Duration
}

func main() {
	var b bench
	flag.IntVar(&b.searches, "searches", 20, "number of guided and of unguided searches per defect (guidance only)")
	flag.Uint64Var(&b.seed, "seed", 1, "the seed of the first search")
	flag.DurationVar(&b.limit, "limit", 2*time.Minute, "CPU `time` after which a search gives up")
	flag.StringVar(&b.scratch, "out", "build/bench-explore", "the `folder` that receives the corpus of each search")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := b.run(ctx, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, "benchexplore:", err)
		os.Exit(2)
	}
}

// run prints a table. If it is interrupted, the table has what was measured until then.
func (b *bench) run(ctx context.Context, arguments []string) (err error) {
	tables := map[string]func(context.Context, []string) (string, error){
		"guidance": b.guidance, "defects": b.defects, "bugs": b.bugs,
	}
	if len(arguments) == 0 || tables[arguments[0]] == nil || b.searches < 1 || b.limit <= 0 {
		return errors.New("usage: benchexplore [flags] guidance|defects [DEFECT...], or bugs FOLDER; -searches and " +
			"-limit must be positive")
	}
	if b.scratch, err = filepath.Abs(b.scratch); err != nil {
		return err
	}
	table, err := tables[arguments[0]](ctx, arguments[1:])
	fmt.Print(table)
	return err
}
