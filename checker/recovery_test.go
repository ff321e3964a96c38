package checker

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestOutagesThatNeverEnd(t *testing.T) {
	writes := func(s *sketch, node string, from, to float64, phase model.Phase) *sketch {
		for t := from; t <= to; t++ {
			s.does("c1", model.Register, node, t, t+0.1, phase, func(r, _ *model.Record) {
				r.Instance = new(instance(1, "1"))
			})
		}
		return s
	}
	// fails cuts off the leader n1 from 10 s to 30 s, and lets the writes at a node fail from then on.
	fails := func(node string, until float64) *sketch {
		s := persistentSketch().leadsTerm("n1", 0.5, 2).fault(run.KindIsolate, 10, 30).allObserve(1, 99)
		return writes(writes(s, "n1", 1, 9, model.OK), node, 11, until, model.Unknown)
	}
	probed := fails("n2", 70).does("probe", model.ProbeWrite, "n2", 80, 80.1, model.OK, func(_, _ *model.Record) {})
	for name, c := range map[string]struct {
		sketch        *sketch
		cluster, node bool
	}{
		"the new leader refuses writes":     {fails("n2", 70).leadsTerm("n2", 12, 3), true, true},
		"nobody is elected":                 {fails("n2", 70), true, true},
		"the clients stop within the bound": {fails("n2", 40), false, false},
		"writes return":                     {writes(fails("n2", 70), "n2", 71, 72, model.OK), false, false},
		"only the lost node is asked":       {fails("n1", 29), false, false},
		"clients leave the lost node":       {writes(fails("n1", 33), "n2", 13, 90, model.OK), false, false},
		"the lost node stays useless":       {writes(fails("n1", 80), "n2", 13, 90, model.OK), false, true},
		"no majority remains":               {fails("n2", 70).fault(run.KindKill, 15, 0).on("n1", "n3"), false, false},
		"another series succeeds":           {probed, false, false},
		"one last failure":                  {fails("n2", 11), false, false},
	} {
		t.Run(name, func(t *testing.T) {
			figures := Measure(c.sketch.input())
			never := map[string]bool{}
			for _, f := range figures.Values {
				never[f.Name] = IsNever(f.Value)
			}
			assert.Equal(t, c.cluster, never["failover_ms"])
			assert.Equal(t, c.cluster, never["persistent_write_unavailable_total_ms"])
			assert.Equal(t, c.node, never["persistent_write_unavailable_nodes_ms"])
			outage := slices.IndexFunc(figures.Impacts, func(i Impact) bool { return i.Name == "write_outage" })
			assert.Equal(t, c.cluster, figures.Impacts[outage].String() == "never recovered")
			stuck := func(i Impact) bool { return i.Name == "leaderless" && i.NeverRecovered }
			if name == "writes return" {
				assert.False(t, slices.ContainsFunc(figures.Impacts, stuck), "somebody leads, without logging it")
			}
			if c.node || name == "the clients stop within the bound" {
				assert.NotEqual(t, Holds, c.sketch.judged(t, Available).Outcome)
			}
			table := tableOf(c.sketch)
			assert.Equal(t, c.node, strings.Contains(table, "never recovered"), table)
		})
	}
}
