package explore

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/model/run"
	"muster/scenarios"
)

func TestLoneRestarts(t *testing.T) {
	type plan = scenarios.Plan
	at := func(second time.Duration, kind run.Kind, on ...scenarios.Role) scenarios.Step {
		return scenarios.At(second*time.Second, scenarios.Fault{Kind: kind, On: on})
	}
	one := scenarios.Node(1)
	two := scenarios.Node(2)
	kill := at(10, run.KindKill, one)
	restart := at(20, run.KindRestart, scenarios.Victims)
	cut := at(5, run.KindIsolate, two)
	heal := at(30, run.KindHeal)
	slow := at(5, run.KindSlowLink)
	slow.Fault.Delay = 30 * time.Millisecond
	for name, c := range map[string]struct{ drawn, want plan }{
		"one restart":        {plan{slow, kill, restart, heal}, plan{slow, kill, restart, heal}},
		"two nodes":          {plan{at(10, run.KindKill, one, two), restart}, plan{kill, restart}},
		"all nodes":          {plan{at(10, run.KindCrash, scenarios.All)}, plan{at(10, run.KindCrash, scenarios.Any)}},
		"during a cut":       {plan{cut, kill, restart, heal}, plan{cut, heal}},
		"a cut while down":   {plan{kill, at(15, run.KindIsolate, two), restart, heal}, plan{kill, restart}},
		"a pause at a start": {plan{kill, restart, at(21, run.KindPause, two)}, plan{kill, restart}},
		"overlapping": {
			plan{kill, at(11, run.KindTerminate, two), at(20, run.KindRestart, two), at(21, run.KindRestart, one)},
			plan{kill, restart},
		},
		"in turn": {plan{kill, restart, at(22, run.KindKill, two)}, plan{kill, restart, at(22, run.KindKill, two)}},
	} {
		assert.Equal(t, c.want, withLoneRestarts(c.drawn), name)
		assert.Equal(t, c.want, withLoneRestarts(c.want), name)
	}
}
