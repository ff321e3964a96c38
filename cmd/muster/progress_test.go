package main

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/vbauerster/mpb/v8"
)

// TestBarGoes: whether all runs were made or fewer, nothing is left of the bar.
func TestBarGoes(t *testing.T) {
	for name, runs := range map[string]int{"all": 3, "fewer": 1, "none": 0} {
		t.Run(name, func(t *testing.T) {
			var screen bytes.Buffer
			p := &progress{total: 3}
			p.draw(&screen, mpb.WithAutoRefresh())
			for range runs {
				p.finished("calm seed 1", "as expected", true)
			}
			p.close()
			const clear = "\x1b[J" // from here to the end of the screen
			shown := screen.String()
			require.NotContains(t, shown[max(strings.LastIndex(shown, clear), 0):], "of 3 runs")
		})
	}
}
