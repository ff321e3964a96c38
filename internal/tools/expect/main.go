// Expect reads the events of go test -json, and checks them against one of CI's lists. It exits with 1 if a result is
// not as expected.
//
//	go test -json ./... | expect skips .ci/skips
//	muster test -json -short --seeds 1 os net | expect standard .ci/standard
//	make test TESTFLAGS=-json | expect passed build/passed.txt
//
// The first form prints what plain go test would, and allows only the listed tests to be skipped. The second checks
// Go's own tests on simulated machines, and prints a table of the packages. The third allows any skip, and writes a
// list of the tests that need not run again.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
)

var checks = map[string]func(list string, events io.Reader, out io.Writer) error{
	"skips": checkSkips, "standard": checkStandard,
}

func main() {
	if len(os.Args) == 3 && os.Args[1] == "passed" {
		list, err := listPassed(os.Stdin, os.Stdout)
		if err := errors.Join(err, os.WriteFile(os.Args[2], []byte(list), 0o666)); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	if len(os.Args) != 3 || checks[os.Args[1]] == nil {
		fmt.Fprintln(os.Stderr, "usage: go test -json PACKAGES | expect skips|standard|passed LIST")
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
