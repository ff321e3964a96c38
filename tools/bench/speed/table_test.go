//go:build linux

package speed

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMet(t *testing.T) {
	for _, test := range []struct {
		name string
		f    figure
		want bool
	}{
		{"as fast as it should be", figure{Value: 30, Aim: 30}, true},
		{"too slow", figure{Value: 29, Aim: 30}, false},
		{"cheap enough", figure{Value: 2, Aim: 2, Cost: true}, true},
		{"too expensive", figure{Value: 3, Aim: 2, Cost: true}, false},
		{"fast, but what should make it so does not", figure{Value: 30, Aim: 30, Ratio: 2, RatioAim: 4}, false},
	} {
		t.Run(test.name, func(t *testing.T) { require.Equal(t, test.want, test.f.met()) })
	}
}

func TestPrintFigures(t *testing.T) {
	figures = []figure{
		{Name: "idle", What: "three idle nodes", Value: 381.4, Unit: perSecond, Aim: 250, Ratio: 4.56, RatioAim: 4},
		{Name: "restore", What: "fork", Value: 2.24, Unit: cpuMillis, Aim: 2, Cost: true},
		{Name: "native-idle", What: "a second", Value: 0.25, Unit: times, Aim: 1, Cost: true, Native: 4.321},
	}
	t.Cleanup(func() { figures = nil })
	var table strings.Builder
	require.NoError(t, printFigures(&table))
	lines := strings.Split(table.String(), "\n")
	require.Regexp(t, `^idle +381 +≥ 250 +simulated s / CPU s +4\.6 +≥ 4 +✓ +three idle nodes$`, lines[2])
	require.Regexp(t, `^restore +2\.24 +≤ 2 +CPU ms +short +fork$`, lines[3])
	require.Regexp(t, `^native-idle +0\.25 +≤ 1 +× native +✓ +a second, which takes real processes 4\.32 CPU ms$`,
		lines[4])
}
