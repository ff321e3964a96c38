package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/internal/lists"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// step adds a step on some nodes that no later one ends completely.
func (s *sketch) step(kind run.Kind, t float64, nodes ...string) *sketch {
	injection := run.Injection{At: at(t), Kind: kind, Text: string(kind), Machines: nodes, HadEffect: true}
	if !kind.Lasts() && !kind.Ends() {
		injection.Until = injection.At
	}
	s.in.Plan.Injections = append(s.in.Plan.Injections, injection)
	return s
}

func TestDeadNodesAreJudgedOnTheSurvivors(t *testing.T) {
	kept := instance(1, "1")
	// written returns a sketch in which n3 answers until 10 s, and n2 in the end lists what is given.
	written := func(atN2 ...model.Instance) *sketch {
		s := persistentSketch().writes("p1", model.Register, kept, 1, 2, model.OK)
		for second := 8.0; second < 100; second++ {
			for node, listed := range map[string][]model.Instance{"n1": {kept}, "n2": atN2, "n3": {kept}} {
				if second > 10 && node == "n3" {
					continue
				} else if second <= 10 {
					listed = []model.Instance{kept}
				}
				s.does("observer-"+node, model.Observe, node, second, second+0.1, model.OK,
					func(_, completed *model.Record) { completed.Instances = listed })
			}
		}
		return s
	}
	exited := written(kept)
	exited.in.Plan.Exits = []run.Exit{{At: at(11), Machine: "n3"}}
	const noMajority = "not checked: no majority survives the loss of n2 and n3, of 3 nodes; a longer run would not"
	for _, c := range []struct {
		name    string
		sketch  *sketch
		outcome Outcome
		reason  string
	}{
		{"crashed", written(kept).step(run.KindCrash, 11, "n3"), Holds, "checked at n1, n2"},
		{"paused", written(kept).step(run.KindPause, 11, "n3"), Holds, "checked at n1, n2"},
		{"exited", exited, Holds, "checked at n1, n2"},
		{"one of two returns", written(kept).step(run.KindKill, 11, "n2", "n3").step(run.KindRestart, 20, "n2"),
			Holds, "checked at n1, n2"},
		{"killed and removed", written(kept).step(run.KindKill, 11, "n3").step(run.KindRemoveNode, 20, "n3"),
			Holds, "checked at n1, n2"},
		{"a survivor loses a write", written().step(run.KindCrash, 11, "n3"), Violated, "contradict"},
		{"a backup needs no recovery", written(kept).step(run.KindCrash, 11, "n3").step(run.KindBackUpDisk, 90, "n1"),
			Holds, "checked at n1, n2"},
		{"two are dead", written(kept).step(run.KindCrash, 11, "n3").step(run.KindKill, 12, "n2"),
			Holds, noMajority + " help, but a step in the plan that restarts"},
		{"two are dead and removed",
			written(kept).step(run.KindCrash, 11, "n2", "n3").step(run.KindRemoveNode, 20, "n2", "n3"),
			Holds, noMajority + " help, but removing a node only while"},
		{"it dies late", written(kept).step(run.KindCrash, 85, "n3"), Holds, "have until 110.000 s"},
		{"a cut stays", written(kept).step(run.KindCrash, 11, "n3").step(run.KindIsolate, 12, "n1"), Holds,
			"step 2 (isolate) is never undone and leaves no stable majority; a longer run would not help, " +
				"but a step of kind heal"},
	} {
		t.Run(c.name, func(t *testing.T) {
			verdict := lists.Durable(t.Context(), c.sketch.input().indexed())
			require.Equal(t, c.outcome, verdict.Outcome, verdict.Reason)
			require.Contains(t, verdict.Reason, c.reason)
		})
	}
}
