package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
)

// settings holds the command-line flags.
type settings struct {
	// registry is the node's program.
	registry string
	// figures is where the table is written as JSON.
	figures string
	// scale multiplies the number of operations, and of instances held.
	scale float64
	// only is a row's name, "" for all.
	only string
	// folder is not a flag. It holds the data of one row's nodes.
	folder string
}

func main() {
	var s settings
	flag.StringVar(&s.registry, "registry", "build/registry", "the node's `program`")
	flag.StringVar(&s.figures, "figures", "build/bench-node.json", "`file` to write the figures to")
	flag.Float64Var(&s.scale, "scale", 1, "multiply the default number of operations by this `factor`")
	flag.StringVar(&s.only, "only", "", "measure only the `row` with this name")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := benchmark(ctx, s, os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "benchnode:", err)
		os.Exit(1)
	}
}

// benchmark measures each row on a fresh node, prints the table and writes the figures.
func benchmark(ctx context.Context, s settings, out io.Writer) error {
	if s.scale <= 0 {
		return fmt.Errorf("--scale %v: must be greater than 0", s.scale)
	}
	if _, err := os.Stat(s.registry); err != nil {
		return fmt.Errorf("--registry: %w; build it with `make build/registry`", err)
	}
	var measured []figure
	for _, r := range rows {
		if cmp.Or(s.only, r.name) != r.name {
			continue
		}
		fmt.Fprintf(os.Stderr, "%s …\n", r.name)
		var err error
		if s.folder, err = os.MkdirTemp("", "benchnode"); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
		f, err := r.measure(ctx, s)
		if err = errors.Join(err, os.RemoveAll(s.folder)); err != nil {
			return fmt.Errorf("%s: %w", r.name, err)
		}
		f.Name, f.What, f.Nacos, f.RNacos = r.name, r.what, r.nacos, r.rnacos
		measured = append(measured, f)
	}
	if len(measured) == 0 {
		return fmt.Errorf("--only %q: no such row; choose one of %s", s.only, rowNames())
	}
	if err := writeTable(out, measured); err != nil {
		return err
	}
	return writeFigures(s.figures, measured)
}
