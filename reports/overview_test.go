package reports

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
	"muster/reports/plots"
)

func TestOverviewAgreesWithTheFigures(t *testing.T) {
	s, err := readStory(t.Context(), newFixture(1).write(t, run.Folder(t.TempDir())))
	require.NoError(t, err)
	o := s.overview(false)
	require.Equal(t, []plots.Violation{
		{At: 55 * time.Second, Property: "converged", Node: "n3"},
		{At: 14200 * time.Millisecond, Property: "local-reads-linearizable", Node: "n2"},
	}, o.Violations)
	require.Equal(t, []string{"persistent writes", "persistent reads", "ephemeral writes", "ephemeral reads"}, o.Kinds)
	require.Equal(t, []string{"writes", "reads"}, s.overview(true).Kinds)
	measured, drawn := 0, 0
	for _, figures := range s.Figures.Operations {
		measured += figures.OK + figures.Failed + figures.Unknown
	}
	for _, b := range o.Blocks {
		drawn += len(b.Operations)
		require.Empty(t, b.Address, "a simulated address helps nobody")
	}
	require.Equal(t, measured, drawn)

	require.NotEmpty(t, o.Blocks[0].WrongLists)
	s.Figures.WrongLists = nil
	require.Equal(t, s.wrongLists, s.readWrongLists(), "the run of an older build is measured again")
}

func TestOutcomesAsClientsExperienceThem(t *testing.T) {
	for _, c := range []struct {
		answer model.Record
		want   plots.Outcome
	}{
		{model.Record{Phase: model.OK, T: time.Millisecond}, plots.OK},
		{model.Record{Phase: model.OK, T: time.Second}, plots.Unknown},
		{model.Record{Phase: model.Fail, T: time.Second}, plots.Fail},
		{model.Record{Phase: model.Fail, Data: &kv.Data{Mismatch: true}}, plots.OK},
	} {
		require.Equal(t, c.want, experienced(&model.Operation{Completed: c.answer}), "%+v", c.answer)
	}
}

func TestOverviewOfALargeClusterShowsTheAffectedNodes(t *testing.T) {
	s := &story{timeline: plots.Timeline{Lasted: time.Minute}}
	for i := range 30 {
		s.Run.Machines = append(s.Run.Machines, run.Machine{Name: fmt.Sprint("n", i+1), Role: "node"})
	}
	s.Verdicts = []checker.Verdict{{Outcome: checker.Violated, Evidence: []checker.Evidence{{T: 1, Node: "n30"}}}}
	s.plan.Strikes = []run.Injection{{At: time.Second, Kind: run.KindCrash, Machines: []string{"n12"}}}
	s.wrongLists = []checker.WrongLists{
		{Window: checker.Window{From: 1000, To: 3000}, Holder: "n20", Flaw: "missing", Instances: 2},
		{Window: checker.Window{From: 2000, To: 4000}, Holder: "n20", Flaw: "dead", Instances: 1},
		{Window: checker.Window{From: 2000, To: 4000}, Holder: "s1", Subscriber: true, Flaw: "dead", Instances: 1},
	}
	o := s.overview(false)
	var names []string
	for _, b := range o.Blocks {
		names = append(names, b.Node)
	}
	require.Equal(t, []string{"n1", "n2", "n3", "n4", "n12", "n20", "n30", "subscribers"}, names)
	require.Equal(t, []plots.Window{{From: time.Second, Until: 4 * time.Second, Label: "1 dead, 2 missing"}},
		o.Blocks[5].WrongLists)
	require.Contains(t, string(s.showOverview(false).SVG), "The 7 most affected of 30 nodes.")
}

func TestOverviewShowsSilentClientsAmongTheFaults(t *testing.T) {
	s, err := readStory(t.Context(), droppedInstance(t))
	require.NoError(t, err)
	require.Equal(t, plots.Window{
		From: 6 * time.Second, Until: 6 * time.Second, Label: "1 client falls silent", Family: run.MachineFamily,
	}, s.overview(false).Windows[0])
}
