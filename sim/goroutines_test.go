package sim

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func FuzzParseTraceback(f *testing.F) {
	const sample = "runtime stack:\nruntime.throw({0x1, 0x2})\n\truntime/panic.go:9 +0x3\n\n" +
		"goroutine 2 gp=0x1 m=nil [force gc (idle)]:\nruntime.gopark(0x0)\n\truntime/proc.go:4 +0x2 fp=0x1\n\n" +
		"goroutine 7 gp=0x2 m=nil [chan receive, 2 minutes]:\nmain.(*shop).serve(...)\n\tx.org/shop/main.go:12\n" +
		"created by main.(*shop).open in goroutine 1\n\tx.org/shop/main.go:5 +0x2\n"
	require.Equal(f, []Goroutine{
		{7, "chan receive", []Frame{{Function: "main.(*shop).serve", File: "x.org/shop/main.go", Line: 12}}},
	}, parseTraceback(strings.Split(sample, "\n")))
	f.Add(sample)
	f.Add("\ta.go:1\ngoroutine 1 []\n\ta.go:1")
	f.Fuzz(func(t *testing.T, text string) {
		require.LessOrEqual(t, len(parseTraceback(strings.Split(text, "\n"))), strings.Count(text, "goroutine "))
	})
}
