// Compatibility runs the smoke tests of widely used Go programs natively and on simulated machines, and writes the
// table of docs/reference/programs.md, which describes the method.
//
//	compatibility [-page FILE] [NAME...]
//
// Without names it runs all. The exit code is 1 if a program fails, and 2 for any other error.
//
// To add a program, add a folder under programs and a row to catalog.go. Call smoke.Run or smoke.RunStorage, and print
// no ports, times or absolute paths.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"muster/checker/exit"
	"muster/model/markdown"
)

func main() {
	file := flag.String("page", "", "Markdown `file` whose table receives the results")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx, flag.Args(), *file, os.Stdout)
	stop()
	if err == nil {
		return
	}
	fmt.Fprintln(os.Stderr, "compatibility:", err)
	if coded, ok := errors.AsType[*exit.Error](err); ok {
		os.Exit(coded.Code)
	}
	os.Exit(exit.Failed)
}

// run tests the named programs. It updates the table after each, so that an interruption loses little.
func run(ctx context.Context, names []string, file string, out io.Writer) error {
	chosen, err := choose(names)
	if err != nil {
		return err
	}
	if file != "" {
		if err := markdown.Check(file, tableBegin); err != nil {
			return err
		}
	}
	m, err := openModule()
	if err != nil {
		return err
	}
	var failed []string
	for _, p := range chosen {
		r, err := m.test(ctx, p)
		if err != nil {
			return fmt.Errorf("%s: %w", p.name, err)
		}
		fmt.Fprint(out, r)
		if !r.passed() {
			failed = append(failed, p.name)
		}
		if file == "" {
			continue
		}
		if err := markdown.Update(file, tableBegin, func(old string) string { return withRow(old, r) }); err != nil {
			return err
		}
	}
	fmt.Fprintf(out, "%d passed, %d failed\n", len(chosen)-len(failed), len(failed))
	if len(failed) > 0 {
		return exit.Unexpectedf("failed on simulated machines: %s", strings.Join(failed, ", "))
	}
	return nil
}
