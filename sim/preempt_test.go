package sim_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/trace"
)

// lineOf returns the site of the first line of a file of the guest schedule that contains text.
func lineOf(t *testing.T, file, text string) string {
	source, err := os.ReadFile("testdata/schedule/" + file)
	require.NoError(t, err)
	before, _, found := strings.Cut(string(source), text)
	require.True(t, found, "%s has no %s", file, text)
	return fmt.Sprintf("muster/sim/testdata/schedule/%s:%d", file, strings.Count(before, "\n")+1)
}

// watchDelays returns the list to which a world's delays are added.
func watchDelays(w *sim.World) *[]sim.Delay {
	var delays []sim.Delay
	w.SetDelayed(func(d sim.Delay) { delays = append(delays, d) })
	return &delays
}

func TestEveryOperationIsAPreemptionPoint(t *testing.T) {
	for _, operation := range []string{
		"Mutex.Lock()", "RWMutex.Lock()", "RWMutex.RLock()", "WaitGroup.Wait()", "Cond.Signal()", "Int64.Add()",
		"Pointer.Store()", "Map.Load()", "ch <- v", "<-ch", "close(ch)", "select", "go", "os.Mkdir()", "File.Sync()",
		"reflect.Value.TrySend()",
	} {
		t.Run(operation, func(t *testing.T) {
			l := newLab(t, sim.Options{Seed: 1})
			delays := watchDelays(l.World)
			m := l.boot("n1", load(t, "schedule"), "window", operation)
			l.run(time.Second)
			require.Empty(t, l.said("n1"), "without preemption, nothing runs in between")

			require.NoError(t, m.Preempt(sim.Preemption{}))
			l.run(10 * time.Second)
			require.Contains(t, l.said("n1"), "overlap")
			site := lineOf(t, "window.go", `"`+operation+`":`)
			if operation == "select" {
				site = lineOf(t, "window.go", "select {")
			}
			require.True(t, slices.ContainsFunc(*delays, func(d sim.Delay) bool { return d.Operation == operation }),
				"the first delay: %v", (*delays)[:min(1, len(*delays))])
			for _, d := range *delays {
				require.Equal(t, []string{"n1", site}, []string{d.Machine, d.Site()})
				require.True(t, 10*time.Microsecond <= d.For && d.For <= 100*time.Millisecond, d.For)
			}
			require.Len(t, *delays, m.Delays())

			require.NoError(t, m.StopPreempting())
			l.run(time.Second)
			said, count := l.said("n1"), m.Delays()
			l.run(3 * time.Second)
			require.Equal(t, said, l.said("n1"))
			require.Equal(t, count, m.Delays())
		})
	}
}

func TestPreemptionIsLimitedToSites(t *testing.T) {
	site := lineOf(t, "window.go", `"Mutex.Lock()":`)
	line := site[strings.Index(site, ":"):]
	for name, delayed := range map[string]bool{
		site: true, "window.go" + line: true, "window.go": true, "testdata/schedule": true, "muster": true,
		"dow.go" + line: false, "window.go:1": false, "spin.go": false, "sched": false, "sync": false,
	} {
		l := newLab(t, sim.Options{Seed: 1})
		delays := watchDelays(l.World)
		m := l.boot("n1", load(t, "schedule"), "window", "Mutex.Lock()")
		require.NoError(t, m.Preempt(sim.Preemption{Share: 1, Longest: time.Millisecond, Sites: []string{name}}))
		require.NoError(t, m.Crash())
		require.NoError(t, m.Restart())
		l.run(time.Second)
		require.Equal(t, delayed, len(*delays) > 0, name)
		for _, d := range *delays {
			require.LessOrEqual(t, d.For, time.Millisecond)
		}
	}
}

func TestDelayAtRepeatsARecordedDelay(t *testing.T) {
	var l *lab
	recorded := new([]sim.Delay)
	for seed := uint64(3); len(*recorded) <= 5 && seed < 100; seed++ { // the seed decides how many delays there are
		l = newLab(t, sim.Options{Seed: seed})
		recorded = watchDelays(l.World)
		m := l.boot("n1", load(t, "schedule"), "window", "ch <- v")
		// With an exact site, the run queue is not shuffled.
		require.NoError(t, m.Preempt(sim.Preemption{Sites: []string{lineOf(t, "window.go", `"ch <- v":`)}}))
		l.run(time.Second)
	}
	require.Greater(t, len(*recorded), 5)

	again := newTracedLab(t)
	repeated := watchDelays(again.World)
	m := again.boot("n1", load(t, "schedule"), "window", "ch <- v")
	for _, d := range *recorded {
		again.run(d.At - 1 - again.Now())
		require.NoError(t, m.DelayAt(d.Site(), d.For))
	}
	again.run(time.Second - again.Now())
	require.Equal(t, *recorded, *repeated)
	require.Equal(t, l.said("n1"), again.said("n1"))
	first := (*recorded)[0]
	require.Equal(t, fmt.Sprintf("delays goroutine 1 by %v before `ch <- v` at %s", first.For, first.Site()),
		again.faults(trace.Delay)[0])
}

func TestDelayInWords(t *testing.T) {
	d := sim.Delay{Machine: "n2", Operation: "Mutex.Lock()", Frame: sim.Frame{File: "shop/store.go", Line: 88}}
	for lasts, words := range map[time.Duration]string{
		12_345_678: "12 ms", 1_250_000: "1.3 ms", 17_000: "17 µs", 2 * time.Second: "2 s",
	} {
		d.For = lasts
		require.Equal(t, "n2: a goroutine was delayed "+words+" before `Mutex.Lock()` at store.go:88", d.String())
	}
}

func TestPreemptionRefusesBadSettings(t *testing.T) {
	m := newLab(t, sim.Options{}).boot("n1", load(t, "schedule"), "block", "idle")
	require.ErrorContains(t, m.Preempt(sim.Preemption{Share: 2}), "between 0 and 1, got 2")
	require.ErrorContains(t, m.Preempt(sim.Preemption{Longest: -1}), "between 0 and 1h")
	require.ErrorContains(t, m.DelayAt("a.go:1", 0), "must be above 0")
	for _, site := range []string{"", "/", "a.go:", "a.go:0", "a.go:x", "a:1", "a.go:1:2", "a.go, b.go"} {
		require.ErrorContains(t, m.DelayAt(site, time.Second), "must be a line such as store.go:88", site)
	}
}

func TestOrderAfterAPause(t *testing.T) {
	order := func(seed uint64, preempt bool) string {
		l := newLab(t, sim.Options{Seed: seed})
		m := l.boot("n1", load(t, "schedule"), "order", "serve")
		l.boot("n2", load(t, "schedule"), "order", "send")
		l.run(time.Millisecond)
		require.NoError(t, m.Pause())
		l.run(3 * time.Second)
		if preempt { // without a delay, the run queue alone decides
			require.NoError(t, m.Preempt(sim.Preemption{Sites: []string{"nowhere"}}))
		}
		require.NoError(t, m.Resume())
		return strings.Join(m.LastWords(), "")
	}
	firsts := map[byte]bool{}
	for seed := uint64(0); seed < 20 || len(firsts) < 4 && seed < 200; seed++ {
		require.Equal(t, "ab21", order(seed, false))
		shuffled := order(seed, true)
		require.ElementsMatch(t, []byte("ab12"), []byte(shuffled))
		firsts[shuffled[0]] = true
	}
	require.Len(t, firsts, 4, "each timer and each socket can be the first")
}

// TestPreemptedRunsRepeat covers a Raft cluster: run twice, forked, and restored from a file.
func TestPreemptedRunsRepeat(t *testing.T) {
	start := func() *lab {
		l := newLab(t, sim.Options{Seed: 5})
		bootRaft(l, "50ms")
		for _, m := range l.Machines() {
			require.NoError(t, m.Preempt(sim.Preemption{}))
		}
		l.run(4500 * time.Millisecond)
		return l
	}
	l, twin := start(), start()
	past, err := l.Snapshot()
	require.NoError(t, err)
	defer past.Close()
	other := fork(t, past, 6)
	same := []*sim.World{twin.World, fork(t, past, 5), fork(t, keep(t, past), 5)}
	delays, others := watchDelays(l.World), watchDelays(other)
	for _, w := range append(same, l.World, other) {
		require.NoError(t, w.Run(5*time.Second))
	}
	for _, w := range same {
		require.Equal(t, l.TraceHash(), w.TraceHash())
	}
	require.NotEqual(t, *delays, *others)
	require.True(t, slices.ContainsFunc(*delays, func(d sim.Delay) bool {
		return strings.HasPrefix(d.File, "github.com/hashicorp/raft@")
	}))
}
