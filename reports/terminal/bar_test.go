package terminal

import (
	"bytes"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/vbauerster/mpb/v8"

	"muster/model/progress"
)

// Nothing is left of the bar, whether all runs finished or fewer.
func TestBarIsRemoved(t *testing.T) {
	for name, runs := range map[string]int{"all": 3, "fewer": 1, "none": 0} {
		t.Run(name, func(t *testing.T) {
			var screen bytes.Buffer
			p := &Bar{total: 3, meter: progress.NewMeter(3, 1)}
			p.draw(&screen, mpb.WithAutoRefresh(), mpb.ForceTTY())
			for range runs {
				p.Finished("calm seed 1", "as expected", true)
			}
			p.Close()
			const clear = "\x1b[J" // from here to the end of the screen
			shown := screen.String()
			require.NotContains(t, shown[max(strings.LastIndex(shown, clear), 0):], "of 3 runs")
		})
	}
}

func TestEachRunGetsALineWithoutATerminal(t *testing.T) {
	var lines bytes.Buffer
	bar := NewBar(&lines, progress.NewMeter(12, 1))
	bar.Finished("calm seed 1", "as expected, 45 s", true)
	bar.Finished("split seed 1", "durable is violated", false)
	bar.Close()
	require.Equal(t,
		"[ 1/12] calm seed 1: as expected, 45 s\n[ 2/12] split seed 1: durable is violated\n", lines.String())
}
