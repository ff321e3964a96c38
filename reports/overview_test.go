package reports

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/account"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
	"muster/reports/plots"
)

func TestOverviewAgreesWithTheFigures(t *testing.T) {
	s, err := readShownRun(t.Context(), newFixture(1).write(t, run.Folder(t.TempDir())))
	require.NoError(t, err)
	o := s.overview(false)
	require.Equal(t, []plots.Violation{
		{At: 55 * time.Second, Property: "converged", Node: "n3"},
		{At: 14200 * time.Millisecond, Property: "local-reads-linearizable", Node: "n2"},
	}, o.Violations)
	var blocks []string
	for _, b := range o.Blocks {
		blocks = append(blocks, b.Group+" "+b.Node)
	}
	require.Equal(t, []string{
		"Raft (CP) n1", "Raft (CP) n2", "Raft (CP) n3", "Distro (AP) n1", "Distro (AP) n2", "Distro (AP) n3",
	}, blocks)
	require.Equal(t, o.Blocks, s.overview(true).Blocks, "a phone shows the same lanes")
	for _, b := range o.Blocks {
		require.Empty(t, b.Address, "a simulated address helps nobody")
	}
	for _, side := range s.Figures.Paths.Sides {
		for _, cell := range side.Cells {
			drawn := 0
			for _, b := range o.Blocks {
				for _, call := range b.Operations {
					isOfCell := b.Group == cell.Path.Title() && call.Kind == string(cell.Use) &&
						slices.Contains(side.Nodes, b.Node) && side.From <= call.Invoked && call.Invoked < side.To
					isJustSent := call.Invoked+call.Took > side.To && side.To-call.Invoked < time.Second
					if isOfCell && !isJustSent {
						drawn++
					}
				}
			}
			require.Equal(t, cell.Calls(), drawn, "%s at %v", cell.Title(), side.Nodes)
		}
	}
	require.Len(t, o.Clocks, 3)

	require.NotEmpty(t, o.Blocks[3].WrongLists)
	unjudged := s.Result
	unjudged.Figures = measure.Figures{}
	require.Equal(t, s.table(maxHarms), unjudged.withFigures().table(maxHarms), "a run without figures is measured")
	require.Equal(t, s.Figures.Account.Lapses, unjudged.withFigures().Figures.Account.Lapses)
}

func TestAViolationBelongsToThePathOfItsEvidence(t *testing.T) {
	s, err := readShownRun(t.Context(), newFixture(1).write(t, run.Folder(t.TempDir())))
	require.NoError(t, err)
	stock := model.Service{Name: "stock"}
	s.history.Records = append(s.history.Records,
		model.Record{Phase: model.Invoke, Client: "a", Op: 1, Call: model.Register, Service: orders, Ephemeral: true},
		model.Record{Phase: model.Invoke, Client: "a", Op: 2, Call: model.Register, Service: stock})
	for _, c := range []struct {
		evidence verdict.Evidence
		want     string
	}{
		{verdict.Evidence{Service: &orders}, "Distro (AP)"},
		{verdict.Evidence{Service: &stock, Client: "a", Op: 1}, "Raft (CP)"}, // one poll covers many services
		{verdict.Evidence{Client: "a", Op: 1}, "Distro (AP)"},
		{verdict.Evidence{Client: "a", Op: 2}, "Raft (CP)"},
		{verdict.Evidence{}, ""},
	} {
		c.evidence.T = time.Second
		s.Verdicts = []verdict.Verdict{{Outcome: verdict.Violated, Evidence: []verdict.Evidence{c.evidence}}}
		require.Equal(t, c.want, s.overview(false).Violations[0].Group, "%+v", c.evidence)
	}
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
	s := &shownRun{timeline: plots.Timeline{Lasted: time.Minute}}
	for i := range 30 {
		s.Run.Machines = append(s.Run.Machines, run.Machine{Name: fmt.Sprint("n", i+1), Role: "node"})
	}
	s.Verdicts = []verdict.Verdict{{Outcome: verdict.Violated, Evidence: []verdict.Evidence{{T: 1, Node: "n30"}}}}
	s.plan.Injections = []run.Injection{{At: time.Second, Kind: run.KindCrash, Machines: []string{"n12"}}}
	s.Figures.Paths = &account.Table{}
	s.Figures.Account = &account.Account{Lapses: []*account.Lapse{
		{From: time.Second, To: 3 * time.Second, Viewer: "n20", Kind: account.Missing},
		{From: 2 * time.Second, To: 4 * time.Second, Viewer: "n20", Kind: account.Stale},
		{From: 2 * time.Second, To: 4 * time.Second, Viewer: "s1", Place: account.AtSubscriber, Kind: account.Stale},
	}}
	for _, l := range s.Figures.Account.Lapses {
		l.Listing.IsLate = true
	}
	o := s.overview(false)
	var names []string
	for _, b := range o.Blocks {
		names = append(names, b.Node)
	}
	require.Equal(t, []string{"n1", "n2", "n3", "n4", "n12", "n20", "n30", "subscribers"}, names)
	require.Equal(t, []plots.Window{{From: time.Second, Until: 4 * time.Second, Label: "missing, stale"}},
		o.Blocks[5].WrongLists)
	require.Contains(t, string(s.showOverview(false).SVG), "The 7 most affected of 30 nodes.")
}

func TestOverviewShowsSilentClientsAmongTheFaults(t *testing.T) {
	s, err := readShownRun(t.Context(), droppedInstance(t))
	require.NoError(t, err)
	require.Equal(t, plots.Window{
		From: 6 * time.Second, Until: 6 * time.Second, Label: "1 client falls silent", Family: run.MachineFamily,
	}, s.overview(false).Windows[0])
}
