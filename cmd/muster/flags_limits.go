package main

import (
	"fmt"
	"math/big"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"muster/scenarios"
)

const (
	// maxRuns limits the runs of a command that lists them all in memory and leaves a folder for each.
	maxRuns = 200_000
	// maxCount limits a number for which largestNumbers has no entry.
	maxCount = 1_000_000_000
	// maxDuration keeps sums of durations from overflowing.
	maxDuration = 10 * 365 * 24 * time.Hour
)

// largestNumbers holds the limits of numeric flags, by "COMMAND --FLAG" or, for all other commands, by "--FLAG".
var largestNumbers = map[string]uint64{
	"--seed": 1<<64 - 1, "--jobs": 4096, "--nodes": scenarios.MaxNodes, "--machines": 1000, "--port": 65535,
	"--seeds": 10_000, "simulate --seeds": maxRuns, "fork --seeds": maxRuns,
	"sweep --seeds": maxCount,
}

// limitFlags gives each number and duration among a command's flags an upper limit.
func limitFlags(command *cobra.Command) {
	command.Flags().VisitAll(func(f *pflag.Flag) {
		switch f.Value.Type() {
		case "number", "int":
			maximum := uint64(maxCount)
			for _, key := range []string{"--" + f.Name, command.Name() + " --" + f.Name} {
				if listed, ok := largestNumbers[key]; ok {
					maximum = listed
				}
			}
			f.Value = limited{f.Value, func(text string) error { return checkNumber(text, maximum) }}
		case "duration":
			if f.DefValue == "0s" {
				f.DefValue = "" // pflag omits this default from the help only for its own type
			}
			f.Value = limited{f.Value, checkDuration}
		}
	})
}

// limited is a flag value with a check that precedes its own parsing.
type limited struct {
	pflag.Value
	check func(text string) error
}

// Set checks the limit and sets the value.
func (l limited) Set(text string) error {
	if err := l.check(text); err != nil {
		return err
	}
	return l.Value.Set(text)
}

func checkNumber(text string, maximum uint64) error {
	if typed, ok := new(big.Int).SetString(text, 0); ok && typed.Cmp(new(big.Int).SetUint64(maximum)) > 0 {
		return fmt.Errorf("must be at most %d", maximum)
	}
	return nil
}

func checkDuration(text string) error {
	if typed, err := time.ParseDuration(text); err == nil && typed > maxDuration {
		return fmt.Errorf("must be at most %.0fh (ten years)", maxDuration.Hours())
	}
	return nil
}

// checkRuns refuses more than maxRuns. A count of 0 scenarios stands for the catalog.
func checkRuns(count, seeds int) error {
	if count == 0 {
		count = len(scenarios.Entries())
	}
	if count*seeds > maxRuns {
		return fmt.Errorf("%d scenarios with --seeds %d are %d runs, but the limit is %d; muster sweep takes more",
			count, seeds, count*seeds, maxRuns)
	}
	return nil
}
