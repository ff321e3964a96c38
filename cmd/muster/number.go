package main

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/spf13/cobra"
)

// number is a flag that takes a whole number.
type number[N int | uint64] struct {
	value *N
	least N
	// like is an example of what is wanted.
	like string
}

// countFlag adds a flag of that name to a command's that takes a number from 1 on, with what it is if it is not given.
func countFlag(command *cobra.Command, value *int, name, short string, otherwise int, usage string) {
	*value = otherwise
	command.Flags().VarP(number[int]{value, 1, "4"}, name, short, usage)
}

// seedFlag adds the flag --seed to a command's, with what it is if it is not given.
func seedFlag(command *cobra.Command, value *uint64, otherwise uint64, usage string) {
	*value = otherwise
	command.Flags().Var(number[uint64]{value, 0, "7"}, "seed", usage)
}

// Set reads what was typed.
func (n number[N]) Set(text string) error {
	typed, err := strconv.ParseUint(text, 0, 64)
	if err != nil {
		return errors.New("want a whole number such as " + n.like)
	}
	if N(typed) < n.least {
		return fmt.Errorf("want at least %d", n.least)
	}
	*n.value = N(typed)
	return nil
}

func (n number[N]) String() string { return fmt.Sprint(*n.value) }

// Type returns what help calls it.
func (number[N]) Type() string { return "number" }
