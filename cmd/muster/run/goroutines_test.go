package run

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/exit"
	"muster/model/run"
)

func TestBlockedGoroutinesNeverPass(t *testing.T) {
	atLock, unreachable := []run.Blocked{{}}, []run.Blocked{{Unreachable: true}}
	cut, heal := fault{at: time.Second, kind: run.KindIsolate}, fault{at: 2 * time.Second, kind: run.KindHeal}
	for name, c := range map[string]struct {
		blocked []run.Blocked
		faults  []fault
		want    int
	}{
		"none":                     {nil, []fault{cut}, exit.OK},
		"at a lock":                {atLock, nil, exit.Unexpected},
		"at a lock when preempted": {atLock, []fault{{kind: run.KindPreempt}}, exit.Unexpected},
		"at a lock after a heal":   {atLock, []fault{cut, heal}, exit.Unexpected},
		"at a lock during a cut":   {atLock, []fault{cut}, exit.Failed},
		"unreachable during a cut": {unreachable, []fault{cut}, exit.Unexpected},
	} {
		err := Simulation{Limit: time.Minute}.conclude(nil, nil, c.blocked, c.faults)
		require.Equal(t, c.want, exit.Code(err), name)
	}
}

func TestADelayWithoutEffectIsUndecided(t *testing.T) {
	idle := []string{"delay:1:1ms:a.go:1 at 1s had no effect"}
	require.Equal(t, exit.Failed, exit.Code(Simulation{}.conclude(nil, idle, nil, nil)))
	require.Equal(t, exit.Unexpected, exit.Code(Simulation{}.conclude([]string{"n1"}, idle, nil, nil)))
}
