package progress

import (
	"bytes"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// reported returns the lines of a meter during a script.
func reported(t *testing.T, total, passes int, script func(*Meter)) (lines []string) {
	synctest.Test(t, func(*testing.T) {
		var said bytes.Buffer
		m := NewMeter(total, passes)
		stop := m.Report(&said)
		script(m)
		stop()
		for line := range strings.Lines(said.String()) {
			lines = append(lines, strings.TrimSpace(line))
		}
	})
	return lines
}

// advance lets a run of 1000 s make 10 s each second.
func advance(m *Meter, name string, seconds int) {
	m.Advanced(name, 0, 1000*time.Second)
	for second := 1; second <= seconds; second++ {
		time.Sleep(time.Second - time.Nanosecond)
		m.Advanced(name, time.Duration(second)*10*time.Second, 1000*time.Second)
		time.Sleep(time.Nanosecond)
	}
	synctest.Wait()
}

func TestMeter(t *testing.T) {
	require.Empty(t, reported(t, 1, 1, func(m *Meter) { advance(m, "short", 9) }))
	require.Equal(t, []string{"… 10s so far: long is at 100.0 s of 1000 s; about 90 s left"},
		reported(t, 1, 1, func(m *Meter) { advance(m, "long", 10) }))

	lines := reported(t, 3, 1, func(m *Meter) {
		advance(m, "first", 100)
		m.Finished("first")
		advance(m, "second", 20)
	})
	require.Len(t, lines, 7, "six in the first minute, and then one a minute")
	require.Equal(t, "… 2m0s so far: 1 of 3 runs finished; second is at 200.0 s of 1000 s; about 3 min left", lines[6])

	lines = reported(t, 1, 2, func(m *Meter) {
		advance(m, "verified", 100)
		advance(m, "verified", 20)
	})
	require.Equal(t, "… 2m0s so far: verified is at 200.0 s of 1000 s; about 80 s left", lines[6])
}

func TestMeterWithoutATotalReportsOnlyLongRuns(t *testing.T) {
	require.Equal(t, []string{"… 40s so far: long is at 100.0 s of 1000 s; about 90 s left"},
		reported(t, 0, 1, func(m *Meter) {
			for range 5 {
				advance(m, "abandoned", 3)
			}
			time.Sleep(15 * time.Second)
			synctest.Wait()
			advance(m, "long", 10)
		}))
}

func TestMeterDoesNotNameARunThatWaitsForItsForks(t *testing.T) {
	lines := reported(t, 2, 1, func(m *Meter) {
		advance(m, "calm", 2)
		advance(m, "fork", 8)
	})
	require.Len(t, lines, 1)
	require.Contains(t, lines[0], "fork is at 80.0 s")
}
