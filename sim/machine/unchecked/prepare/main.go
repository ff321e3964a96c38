// Command prepare leaves a go.mod in a folder by which programs of the module in the current folder are built without
// bounds checks:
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
		fmt.Fprintln(os.Stderr, "prepare: want one folder to leave fast.mod in")
		os.Exit(2)
	}
	flags, err := unchecked.Prepare(context.Background(), ".", os.Args[1])
	if err != nil {
		fmt.Fprintln(os.Stderr, "prepare:", err)
		os.Exit(1)
	}
	fmt.Println(strings.Join(flags, " "))
}
