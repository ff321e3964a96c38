package checker

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model/run"
)

func blockedIn(function, reason string, unreachable bool, count int) run.Blocked {
	caller := run.Frame{Function: function, File: "x.org/shop/store.go", Line: 88}
	return run.Blocked{
		Machines: []string{"n2"}, Goroutines: count, Reason: reason, Unreachable: unreachable, Caller: caller,
		Stack: []run.Frame{caller},
	}
}

func (s *sketch) blocking(blocked ...run.Blocked) *sketch {
	s.in.Run.Blockage = &run.Blockage{Machines: []string{"n1", "n2"}, Patience: time.Minute, Blocked: blocked}
	return s
}

func TestUnblocked(t *testing.T) {
	waiting := blockedIn("x.org/shop.(*Store).put", "sync.Mutex.Lock", false, 2)
	proven := blockedIn("x.org/shop.get", "sync.RWMutex.RLock", true, 1)
	leaked := blockedIn("x.org/shop.watch.func1", "chan receive", true, 7)
	calm := persistentSketch
	for name, c := range map[string]struct {
		sketch  *sketch
		outcome Outcome
		reason  string
		excused int
	}{
		"not examined": {calm(), Undecided, "no node was examined", 0},
		"none":         {calm().blocking(), Holds, "no goroutine of n1 and n2 is deadlocked or leaked", 0},
		"deadlock":     {calm().blocking(waiting, leaked), Violated, "a deadlock in x.org/shop blocks 2 goroutines", 0},
		"leak":         {calm().blocking(leaked), Violated, "a leak in x.org/shop.watch.func1 blocks 7 goroutines", 0},
		"tolerated leak": {calm().blocking(leaked).tolerating(GoroutineLeak), Holds,
			"7 goroutines allowed: goroutine-leak (n2: 7 goroutines are leaked (chan receive) in", 7},
		"deadlock beside a tolerated leak": {calm().blocking(proven, leaked).tolerating(GoroutineLeak), Violated,
			"a deadlock in", 7},
		"past fault":   {calm().blocking(waiting).fault(run.KindIsolate, 10, 20), Violated, "a deadlock", 0},
		"active fault": {calm().blocking(waiting).fault(run.KindIsolate, 10, 0), Undecided, "still active", 0},
		"active delay": {calm().blocking(waiting).fault(run.KindDelay, 10, 100), Undecided, "still active", 0},
		"proof":        {calm().blocking(proven).fault(run.KindIsolate, 10, 0), Violated, "a deadlock", 0},
	} {
		t.Run(name, func(t *testing.T) {
			verdict := c.sketch.judged(t, Unblocked)
			require.Equal(t, c.outcome, verdict.Outcome, verdict.Reason)
			require.Contains(t, verdict.Reason, c.reason)
			excused := 0
			for _, excuse := range verdict.Excused {
				excused += excuse.Count
			}
			require.Equal(t, c.excused, excused)
			if c.outcome == Violated {
				require.Contains(t, verdict.Evidence[0].Stack, "\n\tx.org/shop/store.go:88")
			}
		})
	}
}

func TestADeadlocksWordingIgnoresWhoQueuesUp(t *testing.T) {
	wording := func(functions ...string) string {
		var blocked []run.Blocked
		for i, function := range functions {
			blocked = append(blocked, blockedIn(function, "sync.Mutex.Lock", false, len(functions)+i))
		}
		return persistentSketch().blocking(blocked...).judged(t, Unblocked).Wording
	}
	cycle := wording("x.org/shop.put", "x.org/shop.(*Store).get")
	require.Equal(t, cycle, wording("x.org/api.serve", "x.org/shop.list", "x.org/shop.put", "x.org/shop.(*Store).get"))
	require.NotEqual(t, cycle, wording("x.org/api.serve", "x.org/api.close"))
}

func TestOnlyReleasedServersMayLeak(t *testing.T) {
	examined := func(option, value string) run.Run {
		return run.Run{Options: map[string]string{option: value}, Blockage: &run.Blockage{}}
	}
	require.Equal(t, []Tolerance{NeedsMajority, PausedLeader, GoroutineLeak},
		presumedTolerances(examined(run.OptionRegistry, "etcd@3.6.2")))
	require.Contains(t, presumedTolerances(examined("server", "nats-server v2.12.3")), GoroutineLeak)
	require.NotContains(t, presumedTolerances(examined(run.OptionNode, "./mine")), GoroutineLeak)
}
