package reduce_test

import (
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/internal/search/reduce"
	"muster/model/run"
)

// program is a model of a server that passes 60 sites for each of 200 requests. Every delay shifts the later requests
// a little, and changes which of them have a rival.
type program struct {
	seed uint64
	// racy are the sites that must all be delayed by window, in a request that has a rival.
	racy  []string
	tries int
}

const window = 4 * time.Millisecond

func (p *program) try(s reduce.DelaySchedule) (fails bool, delayed []run.Delay, _ error) {
	p.tries++
	hash := func(a, b int) uint64 { return rand.NewPCG(p.seed<<32+uint64(a), uint64(b)).Uint64() }
	pending := slices.Clone(s.Delays)
	for request := range 200 {
		timing := hash(-request, len(delayed))
		missing := len(p.racy)
		for line := range 60 {
			d := run.Delay{Machine: "n1", File: "server.go", Line: line + 1}
			site := d.Site()
			d.T = time.Duration(request+1)*50*time.Millisecond + time.Duration(
				timing%1000+uint64(line))*time.Microsecond
			slow := slices.Contains(s.Sites, site) || len(s.Sites) == 0 && hash(1000+request/20, line)%3 == 0
			due := slices.IndexFunc(pending, func(o run.Delay) bool { return o.Line == d.Line && o.T < d.T })
			switch chance := hash(request, 100+line); {
			case due >= 0:
				d.For = pending[due].For
				pending = slices.Delete(pending, due, due+1)
			case s.Preempt && slow && chance%2 == 0 && (s.Until == 0 || d.T < s.Until):
				d.For = 100 * time.Millisecond >> (chance / 2 % 10)
			default:
				continue
			}
			if delayed = append(delayed, d); d.For >= window && slices.Contains(p.racy, site) {
				missing--
			}
		}
		fails = fails || missing == 0 && timing>>32%3 == 0
	}
	return fails, delayed, nil
}

// failing returns the first runs under preemption that fail.
func failing(count int, racy ...string) (programs []*program, runs []reduce.DelayedRun) {
	for seed := uint64(1); len(runs) < count; seed++ {
		p, all := &program{seed: seed, racy: racy}, reduce.DelaySchedule{Preempt: true}
		if fails, delayed, _ := p.try(all); fails {
			programs, runs = append(programs, p), append(runs, reduce.DelayedRun{Schedule: all, Delayed: delayed})
		}
	}
	return programs, runs
}

func TestThousandsOfDelaysBecomeOne(t *testing.T) {
	programs, runs := failing(5, "server.go:17")
	for i, p := range programs {
		require.Greater(t, len(runs[i].Delayed), 1000)
		narrow, err := reduce.Narrow(runs[i], p.try)
		require.NoError(t, err)
		require.Equal(t, reduce.DelaySchedule{Preempt: true, Sites: p.racy}, narrow.Schedule)
		pinned, err := reduce.Pin(narrow, p.try)
		require.NoError(t, err)
		require.False(t, pinned.Schedule.Preempt)
		require.Len(t, pinned.Delayed, 1)
		require.Equal(t, "server.go:17", pinned.Delayed[0].Site())
		require.Equal(t, 5*time.Millisecond, pinned.Delayed[0].For, "the shortest round length that is enough")
		require.Zero(t, pinned.Schedule.Delays[0].T%(10*time.Millisecond))
		require.Less(t, p.tries, 60)
	}
}

func TestARaceOfTwoSitesKeepsBoth(t *testing.T) {
	programs, runs := failing(3, "server.go:17", "server.go:40")
	for i, p := range programs {
		narrow, err := reduce.Narrow(runs[i], p.try)
		require.NoError(t, err)
		require.ElementsMatch(t, p.racy, narrow.Schedule.Sites)
		pinned, err := reduce.Pin(narrow, p.try)
		require.NoError(t, err)
		require.False(t, pinned.Schedule.Preempt)
		fails, delayed, _ := p.try(pinned.Schedule)
		require.True(t, fails)
		require.Equal(t, delayed, pinned.Delayed)
		require.LessOrEqual(t, len(delayed), 4, "two, and those that happen to bring the rival")
	}
}

func TestNeedlessPreemptionGoes(t *testing.T) {
	for _, reduce := range []func(reduce.DelayedRun, reduce.TryDelays) (reduce.DelayedRun, error){reduce.Narrow,
		reduce.Pin} {
		programs, runs := failing(1)
		reduced, err := reduce(runs[0], programs[0].try)
		require.NoError(t, err)
		require.Zero(t, reduced)
	}
}

func TestPreemptionStaysIfNoDelaysCanReplaceIt(t *testing.T) {
	programs, runs := failing(1, "server.go:17")
	pinned, err := reduce.Pin(runs[0], func(s reduce.DelaySchedule) (bool, []run.Delay, error) {
		fails, delayed, err := programs[0].try(s)
		return fails && s.Preempt, delayed, err // as if it needed the shuffled run queue
	})
	require.NoError(t, err)
	require.True(t, pinned.Schedule.Preempt)
	require.Equal(t, "server.go:17", pinned.Delayed[len(pinned.Delayed)-1].Site(), "it ends after the cause")
}

func TestAnErrorLeavesARunThatFails(t *testing.T) {
	stop := errors.New("stop")
	for _, step := range []func(reduce.DelayedRun, reduce.TryDelays) (reduce.DelayedRun, error){reduce.Narrow,
		reduce.Pin} {
		programs, runs := failing(1, "server.go:17")
		p, stopped := programs[0], 0
		reduced, err := step(runs[0], func(s reduce.DelaySchedule) (bool, []run.Delay, error) {
			if p.tries > 6 {
				stopped++
				return true, nil, stop
			}
			return p.try(s)
		})
		require.ErrorIs(t, err, stop)
		require.Equal(t, 1, stopped)
		fails, _, _ := p.try(reduced.Schedule)
		require.True(t, fails)
	}
}
