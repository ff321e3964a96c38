package live

import (
	"os"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/run"
)

func TestSummarizeLoad(t *testing.T) {
	// A phase lasts for some seconds, in which the run and the others each use some processors.
	type phase struct {
		seconds     int
		own, others float64
	}
	for name, c := range map[string]struct {
		phases      []phase
		own, others run.Usage
		overloaded  string
	}{
		"quiet": {[]phase{{60, 0.2, 0.1}}, run.Usage{Mean: 0.2, Peak: 0.2}, run.Usage{Mean: 0.1, Peak: 0.1}, ""},
		"the run's own restart": {
			[]phase{{40, 0, 0}, {20, 1.8, 0}}, run.Usage{Mean: 0.6, Peak: 1.8}, run.Usage{}, "",
		},
		"a short burst": {
			[]phase{{30, 0, 0}, {3, 0, 2}, {27, 0, 0}}, run.Usage{}, run.Usage{Mean: 0.1, Peak: 0.6}, "",
		},
		"a burst that the mean hides": {
			[]phase{{20, 0, 0}, {10, 0, 1.8}, {30, 0, 0}}, run.Usage{}, run.Usage{Mean: 0.3, Peak: 1.8},
			"other processes used 1.80 of 2 processors from 20 s to 30 s",
		},
		"shorter than a window": {
			[]phase{{4, 0, 2}}, run.Usage{}, run.Usage{Mean: 2, Peak: 2},
			"other processes used 2.00 of 2 processors from 0 s to 4 s",
		},
		"too small for the run": {
			[]phase{{60, 1.9, 0}}, run.Usage{Mean: 1.9, Peak: 1.9}, run.Usage{},
			"1.90 of 2 processors were busy on average, 1.90 of them with the run itself",
		},
	} {
		now := sample{processors: 2}
		samples := []sample{now}
		for _, p := range c.phases {
			for range p.seconds {
				now.at += time.Second
				now.own += time.Duration(p.own * float64(time.Second))
				now.busy += time.Duration((p.own + p.others) * float64(time.Second))
				samples = append(samples, now)
			}
		}
		want := run.HostLoad{Processors: 2, Own: c.own, Others: c.others, Overloaded: c.overloaded}
		if name == "a burst that the mean hides" { // each window with six of its ten seconds
			want.Overloads = []run.Overload{{From: 16 * time.Second, To: 34 * time.Second}}
		}
		require.Equal(t, &want, summarize(samples), name)
	}
	require.Nil(t, summarize([]sample{{}}))
}

func TestParseHostStat(t *testing.T) {
	got, err := parseHostStat("cpu  1 2 4 1000 2000 8 16 32 1 0\ncpu0 1\ncpu1 1\nintr 5\n")
	require.NoError(t, err)
	require.Equal(t, sample{busy: 63 * statTick, processors: 2}, got, "idle and iowait do not count")
	for _, text := range []string{"", "cpu 1 2 3\ncpu0 1\n", "cpu 1 x 3 4 5 6 7 8\ncpu0 1\n"} {
		_, err := parseHostStat(text)
		require.Error(t, err, "%q", text)
	}
}

// A process's time counts while it runs, and once after it has ended.
func TestUsedBy(t *testing.T) {
	if _, err := os.Stat("/proc/stat"); err != nil {
		t.Skip("SKIPPED: this system has no /proc; run this on Linux")
	}
	p := &process{arguments: []string{"sh", "-c", "while :; do :; done"}, printed: func(run.LogLine) {}}
	require.NoError(t, p.start())
	t.Cleanup(func() { require.NoError(t, p.kill()) })
	own := []*process{p}
	require.Eventually(t, func() bool { return usedBy(own) >= 5*statTick }, time.Minute, statTick)
	require.NoError(t, p.kill())
	require.Equal(t, p.spent(), usedBy(own))
	require.GreaterOrEqual(t, p.spent(), 5*statTick)
}
