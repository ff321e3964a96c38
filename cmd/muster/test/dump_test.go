package test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestDumps(t *testing.T) {
	const hint = "\n    muster: with -v, the repeat command prints the whole stacks"
	for _, row := range []struct{ name, output, rest, short string }{
		{"a panic",
			"panic: x\n\ngoroutine 7 [running]:\npanic({0x1})\n\truntime/panic.go:1 +0x2\n" +
				"a.(*T).F(0x3)\n\ta/a.go:4 +0x5\nexit status 2",
			"panic: x\nexit status 2", "\ngoroutine 7 [running]:\na.(*T).F\n\ta/a.go:4" + hint},
		{"only the standard library", "goroutine 1 [select]:\nnet.f()\n\tnet/a.go:1",
			"", "\ngoroutine 1 [select]:\nnet.f\n\tnet/a.go:1" + hint},
		{"a logged stack", "    a.go:1:\n        goroutine 1 [running]:\n        a.F()\n        \ta/a.go:1\n    more",
			"    a.go:1:\n    more", "\ngoroutine 1 [running]:\na.F\n\ta/a.go:1" + hint},
		{"goleak",
			"leaks:\n[Goroutine 1 in state select, with a.F on top of the stack:\na.F()\n\ta/a.go:1\n" +
				" Goroutine 2 in state select, with a.F on top of the stack:\na.F()\n\ta/a.go:1\n]",
			"leaks:", "\nGoroutine 1 in state select, with a.F on top of the stack:\na.F\n\ta/a.go:1" + hint +
				", and 1 other goroutine"},
		{"goroutines that have waited for different times",
			"goroutine 1 [select, 2 minutes]:\na.F()\n\ta/a.go:1\n\ngoroutine 2 [select]:\na.F()\n\ta/a.go:1",
			"", "\ngoroutine 1 [select, 2 minutes]:\na.F\n\ta/a.go:1" + hint + ", and 1 other goroutine"},
		{"a program that is still running", hostName + ": goroutine 1 and 2 more [sleep, 1s to 2s]:\na.F\n\ta/a.go:1",
			"", "\ngoroutine 1 and 2 more [sleep, 1s to 2s]:\na.F\n\ta/a.go:1" + hint},
		{"a heading without a stack", "goroutine 1 [running]:\ntext", "goroutine 1 [running]:\ntext", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			test := &Test{}
			for line := range strings.SplitSeq(row.output, "\n") {
				test.Output = append(test.Output, Item{Text: line})
			}
			assert.Equal(t, row.short, strings.Join(cutDump(test).lines(false), "\n"))
			var rest []string
			for _, item := range test.Output {
				rest = append(rest, item.Text)
			}
			assert.Equal(t, row.rest, strings.Join(rest, "\n"))
		})
	}
}
