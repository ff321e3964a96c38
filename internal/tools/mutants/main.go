// Mutants measures how many mechanical changes of the node muster catches. docs/measurements.md has the method.
//
//	mutants list               print the drawn mutants
//	mutants run                try all, continuing earlier trials, and report
//	mutants run NAME...        try some
//	mutants run survivors      try the mutants that no trial has caught, even one of an earlier build
//	mutants run noticeable     skip the mutants labelled unnoticeable; the rest is enough for the figure
//	mutants report             report the trials so far
//
// The exit code is 1 if the target is missed or a survivor has no reason, and 2 for any other error.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"
	"time"

	"muster/internal/tools/mutants/mutant"
	"muster/scenarios"
)

const (
	// count is how many mutants are drawn, and fullLimit the CPU time that each gets in a finished campaign.
	count     = 100
	fullLimit = time.Minute
	// defaultSeed is the seed of the draw that reasonsFile describes.
	defaultSeed = 1
	reasonsFile = "internal/tools/mutants/survivors.txt"
	// tablesFile is the file in the trials' folder that lists all mutants.
	tablesFile = "mutants.md"
	// As arguments of run, survivors stands for the mutants that have not been caught, and noticeable for the mutants
	// that are not labelled unnoticeable.
	survivors, noticeable = "survivors", "noticeable"
)

// errMissed is wrapped by the error of a campaign that ran, but whose result is not good enough.
var errMissed = errors.New("the campaign failed")

func main() {
	var c campaign
	flag.Uint64Var(&c.seed, "seed", defaultSeed, "the seed of the draw, the recordings and the searches")
	flag.DurationVar(&c.limit, "limit", fullLimit, "the CPU `time` that each mutant gets")
	flag.IntVar(&c.jobs, "jobs", runtime.GOMAXPROCS(0), "how many mutants to try at a time")
	flag.StringVar(&c.out, "out", "", "`folder` for the mutated copy and the trials (default build/mutants)")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := c.command(ctx, flag.Args())
	stop()
	exit(err)
}

func exit(err error) {
	if err == nil {
		os.Exit(0)
	}
	fmt.Fprintln(os.Stderr, "mutants:", err)
	if errors.Is(err, errMissed) {
		os.Exit(1)
	}
	os.Exit(2)
}

func (c *campaign) command(ctx context.Context, arguments []string) (err error) {
	usage := errors.New("usage: mutants [flags] list | run [NAME... | survivors | noticeable] | report")
	if len(arguments) == 0 || arguments[0] != "run" && len(arguments) > 1 {
		return usage
	}
	if c.jobs < 1 || c.limit <= 0 || c.limit > fullLimit {
		return fmt.Errorf("-jobs and -limit must be above zero, and -limit at most %v", fullLimit)
	}
	if c.root, err = scenarios.ModuleRoot("."); err != nil {
		return err
	}
	if c.out == "" {
		c.out = filepath.Join(c.root, "build", "mutants")
	}
	if c.out, err = filepath.Abs(c.out); err != nil {
		return err
	}
	c.trials = trials(filepath.Join(c.out, fmt.Sprint("seed", c.seed)))
	if arguments[0] == "work" {
		return c.work(ctx)
	}
	sites, err := findSites(ctx, c.root, mutated...)
	if err != nil {
		return err
	}
	mutants := draw(sites, c.seed, count)
	text, err := os.ReadFile(filepath.Join(c.root, reasonsFile))
	if err != nil {
		return err
	}
	reasons, err := parseReasons(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", reasonsFile, err)
	}
	switch arguments[0] {
	case "list":
		for _, m := range mutants {
			fmt.Println(m)
		}
		return nil
	case "run":
		names, err := c.choose(mutants, reasons, arguments[1:])
		if err != nil {
			return err
		}
		if err := c.run(ctx, mutants, names); err != nil {
			return err
		}
	case "report":
	default:
		return usage
	}
	return c.report(mutants, reasons, len(sites))
}

// report prints the score, and writes all tables to the trials' folder. It checks the score only if the campaign is
// finished.
func (c *campaign) report(mutants []site, reasons map[string]reason, sites int) (err error) {
	states := map[string]trial{}
	for _, m := range append([]site{{name: mutant.Watch}}, mutants...) {
		if states[m.name], err = c.trials.read(m.name); err != nil {
			return err
		}
	}
	s := scoreOf(mutants, states, reasons)
	tables := filepath.Join(string(c.trials), tablesFile)
	if err := os.MkdirAll(string(c.trials), 0o777); err != nil {
		return err
	}
	figure := s.figure() + fmt.Sprintf("The %d mutants were drawn from %d sites with seed %d.\n", len(mutants), sites,
		c.seed)
	if err := os.WriteFile(tables, []byte(figure+"\n"+s.tables()), 0o666); err != nil {
		return err
	}
	fmt.Print(survivorTable(s.noticeable), "\n", figure, tables, " lists all mutants.\n")
	if s.unfinished > 0 {
		fmt.Printf("This is provisional: %d mutants have not been tried for the full %v with this "+
			"build.\n", s.unfinished, fullLimit)
		return nil
	}
	if err := s.check(); err != nil {
		return fmt.Errorf("%w: %w", errMissed, err)
	}
	return nil
}
