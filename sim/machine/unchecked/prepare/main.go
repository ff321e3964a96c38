// Command prepare writes a go.mod to the given folder, for building the programs of the current module without bounds
// checks:
//
//	go run ./sim/machine/unchecked/prepare build
//	go build -tags unchecked -modfile build/fast.mod ./cmd/muster
//
// The Makefile runs it before it builds. The work is done by package unchecked.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"

	"muster/sim/machine/unchecked"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: prepare FOLDER (fast.mod is written there)")
		os.Exit(2)
	}
	flags, err := unchecked.Prepare(context.Background(), ".", os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "prepare:", err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(flags, " "))
}
