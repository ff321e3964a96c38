package checker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/facts"
	"muster/checker/internal/reach"
	"muster/model/run"
)

func TestStoriesOfDelays(t *testing.T) {
	delay := func(seconds float64, fault, line int) run.Delay {
		return run.Delay{
			T: at(seconds), For: 12 * time.Millisecond, Machine: "n2", Operation: "Mutex.Lock()",
			File: "x.org/shop/store.go", Line: line, Fault: fault,
		}
	}
	n2 := []string{"n2"}
	in := persistentSketch().input()
	in.Plan.Injections = []run.Injection{
		{At: at(5), Until: at(9.05), Kind: run.KindPreempt, Text: "preempt the goroutines of n2",
			Machines: n2, HadEffect: true},
		{At: at(9), Kind: run.KindPreemptOff, Text: "stop preempting n2", Machines: n2, HadEffect: true},
		{At: at(10), Until: at(10), Kind: run.KindDelay, Text: "delay a goroutine of n2 by 1s at x.go", Machines: n2},
		{At: at(15), Until: at(15.4), Kind: run.KindDelay, Machines: n2, HadEffect: true},
		{At: at(30), Until: at(30.4), Kind: run.KindDelay, Machines: n2, HadEffect: true},
	}
	for i := range 300 {
		in.Delays = append(in.Delays, delay(5+float64(i)/100, 1, i%7))
	}
	in.Delays = append(in.Delays, delay(15.302, 4, 88), delay(30.3, 5, 99))
	require.Equal(t, "muster preempted the goroutines of n2 from 5.0 s to 9.1 s. "+
		"muster delayed a goroutine of n2 by 1s at x.go at 10.0 s, which had no effect. "+
		"At 15.302 s on n2: a goroutine was delayed 12 ms before `Mutex.Lock()` at store.go:88. "+
		"At 30.300 s on n2: a goroutine was delayed 12 ms before `Mutex.Lock()` at store.go:99.", faultsOf(in))
}

func TestDelayedNodesAreStalled(t *testing.T) {
	for _, kind := range []run.Kind{run.KindPreempt, run.KindDelay} {
		for delay, settled := range map[time.Duration]time.Duration{time.Second: 0, 2 * time.Second: at(40)} {
			times := reach.TimesOf(persistentSketch().fault(kind, 10, 20).with(delayed(delay)).input().indexed())
			require.Equal(t, []facts.Span{{From: at(10), To: at(20)}}, times.Stalls)
			require.Equal(t, settled, times.SettledAt, "only a long delay needs a recovery")
		}
	}
}
