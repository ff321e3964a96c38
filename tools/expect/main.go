// Expect reads the events of go test -json, and checks them against one of CI's lists. It exits with 1 if a result is
// not as expected.
//
//	go test -json ./... | expect skips .ci/skips
//	muster test -json -short --seeds 1 os net | expect standard .ci/standard
//
// The first form prints what plain go test would, and allows only the listed tests to be skipped. The second checks
// Go's own tests on simulated machines, and prints a table of the packages.
package main

import (
	"fmt"
	"io"
	"os"
)

var checks = map[string]func(list string, events io.Reader, out io.Writer) error{
	"skips": checkSkips, "standard": checkStandard,
}

func main() {
	if len(os.Args) != 3 || checks[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: go test -json PACKAGES | expect skips|standard LIST")
		os.Exit(2)
	}
	list, err := os.ReadFile(os.Args[2])
	if err == nil {
		err = checks[os.Args[1]](string(list), os.Stdin, os.Stdout)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "checking against %s:\n%v\n", os.Args[2], err)
		os.Exit(1)
	}
}
