package main

import (
	"errors"
	"fmt"
	"runtime"
	"strconv"

	"github.com/spf13/cobra"
)

// number is a flag value that holds an integer with a lower bound.
type number[N int | uint64] struct {
	value   *N
	minimum N
	// like is an example value for error messages.
	like string
}

// countFlag adds a flag that takes a positive integer and defaults to otherwise.
func countFlag(command *cobra.Command, value *int, name, short string, otherwise int, usage string) {
	*value = otherwise
	command.Flags().VarP(number[int]{value, 1, "4"}, name, short, usage)
}

// onePerCPU describes the default of --jobs, so that the help is the same on every computer.
const onePerCPU = "one per CPU"

// jobsFlag adds --jobs, which defaults to the number of processors.
func jobsFlag(command *cobra.Command, value *int) {
	countFlag(command, value, "jobs", "j", runtime.NumCPU(), "how many runs to simulate in parallel")
	command.Flags().Lookup("jobs").DefValue = onePerCPU
}

// seedFlag adds --seed, which defaults to otherwise.
func seedFlag(command *cobra.Command, value *uint64, otherwise uint64, usage string) {
	*value = otherwise
	command.Flags().Var(number[uint64]{value, 0, "7"}, "seed", usage)
}

// Set parses an integer and checks its lower bound.
func (n number[N]) Set(text string) error {
	typed, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return errors.New("must be a whole number such as " + n.like)
	}
	if N(typed) < n.minimum {
		return fmt.Errorf("must be at least %d", n.minimum)
	}
	*n.value = N(typed)
	return nil
}

func (n number[N]) String() string { return fmt.Sprint(*n.value) }

// Type returns the placeholder shown in help.
func (number[N]) Type() string { return "number" }
