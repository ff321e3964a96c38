package reports

import (
	"bytes"
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"muster/checker"
	"muster/model"
	"muster/model/run"
	"muster/reports/plots"
)

const markup = `</script><script>alert(1)</script><img src="http://example.test/x">`

// stuckConsumer returns a run in which provider1 is paused, provider2 is killed, and consumer1 keeps it for ever.
func stuckConsumer() *shownRun {
	s := &shownRun{timeline: plots.Timeline{Lasted: 300 * time.Second}}
	s.Run = run.Run{
		Format: run.Format, Scenario: "stuck", Stage: "simulated", Lasted: s.timeline.Lasted,
		Expect: map[string]string{"listed": "holds", "pushed": "holds"},
		Machines: []run.Machine{
			{Name: "n1", Role: "node"}, {Name: "n2", Role: "node"}, {Name: "provider1", Role: run.RoleProvider},
			{Name: "provider2", Role: run.RoleProvider}, {Name: "consumer1", Role: run.RoleConsumer},
		},
	}
	s.plan = run.Plan{Format: run.Format, Injections: []run.Injection{
		{At: 10 * time.Second, Until: 12 * time.Second, Kind: run.KindPause, Text: "pause provider1",
			Machines: []string{"provider1"}, HadEffect: true},
		{At: 20 * time.Second, Kind: run.KindKill, Text: "kill provider2", Machines: []string{"provider2"},
			HadEffect: true},
	}}
	s.history.Header = model.Header{Format: model.HistoryFormat, End: s.timeline.Lasted}
	add := func(second time.Duration, machine string, call model.Call, names ...string) {
		r := model.Record{
			T: second * time.Second, Client: machine, Phase: model.Event, Call: call, Names: names,
			Service: model.Applications{Service: "shop"}.Scoped(),
		}
		if call == model.NodeListed {
			r.Client, r.Node = "observer-"+machine, machine
		}
		s.history.Records = append(s.history.Records, r)
	}
	add(1, "provider1", model.ProviderStarted)
	add(1, "provider2", model.ProviderStarted)
	add(2, "n1", model.NodeListed)
	add(2, "n2", model.NodeListed)
	add(3, "n1", model.NodeListed, "provider1", "provider2")
	add(4, "n2", model.NodeListed, "provider1", "provider2")
	add(5, "consumer1", model.ConsumerStarted)
	add(6, "consumer1", model.ConsumerListed, "provider1", "provider2")
	add(10, "provider1", model.ProgramPaused)
	add(12, "provider1", model.ProgramResumed)
	add(20, "provider2", model.ProgramStopped)
	for second := time.Duration(30); second < 300; second += 30 {
		add(second, "n1", model.NodeListed, "provider1")
		add(second, "n2", model.NodeListed, "provider1")
	}
	return s
}

// writeStuckConsumer judges and reports such a run, in which the consumer has printed markup and is deadlocked.
func writeStuckConsumer(t *testing.T, details any) run.Folder {
	s, folder := stuckConsumer(), run.Folder(t.TempDir())
	if details != nil {
		s.Run.Details, _ = json.Marshal(details)
	}
	frame := run.Frame{Function: "library.reload", File: "library/watch.go", Line: 7}
	s.Run.ApplicationBlockage = &run.Blockage{Blocked: []run.Blocked{{
		Machines: []string{"consumer1"}, Goroutines: 1, Reason: "sync.Mutex.Lock", Caller: frame,
		Stack: []run.Frame{frame},
	}}}
	var history bytes.Buffer
	require.NoError(t, model.WriteHistory(&history, s.history))
	require.NoError(t, folder.WriteFile(run.HistoryFile, history.Bytes()))
	require.NoError(t, folder.WriteJSON(run.RunFile, s.Run))
	require.NoError(t, folder.WriteJSON(run.PlanFile, s.plan))
	writeJSONLines(t, folder, filepath.Join(run.LogsFolder, "consumer1.jsonl"),
		[]run.LogLine{{T: 29 * time.Second, Text: markup}, {T: 40 * time.Second, Text: `{"msg":"in JSON"}`}})
	_, _, err := checker.JudgeFolder(t.Context(), folder)
	require.NoError(t, err)
	require.NoError(t, WriteRun(t.Context(), folder))
	return folder
}

func TestEachApplicationHasALane(t *testing.T) {
	got := map[string][]string{}
	for _, lane := range stuckConsumer().applicationLanes() {
		for _, s := range lane.Stretches {
			got[lane.Node] = append(got[lane.Node], fmt.Sprint(s.From, s.Until, s.State, s.Text))
		}
		for _, w := range lane.Faults {
			got[lane.Node] = append(got[lane.Node], w.Label)
		}
	}
	during := func(from, until time.Duration, state plots.State, text string) string {
		return fmt.Sprint(from*time.Second, until*time.Second, state, text)
	}
	start := []string{
		during(0, 1, plots.NotStarted, ""), during(1, 2, plots.Running, "no node answers"),
		during(2, 3, plots.Unlisted, ""), during(3, 4, plots.PartlyListed, "not by n2"),
	}
	assert.Equal(t, map[string][]string{
		"provider1": append(slices.Clone(start), during(4, 10, plots.Listed, ""),
			during(10, 12, plots.Paused, "still listed"), during(12, 300, plots.Listed, ""), "pause provider1"),
		"provider2": append(slices.Clone(start), during(4, 20, plots.Listed, ""),
			during(20, 30, plots.DownButListed, ""), during(30, 300, plots.Down, ""), "kill provider2"),
		"consumer1": {
			during(0, 5, plots.NotStarted, ""), during(5, 6, plots.NoList, ""),
			during(6, 30, plots.UpToDate, "has provider1 and provider2"),
			during(30, 300, plots.OutOfDate, "keeps provider2"),
		},
	}, got)
}

func TestAListThatAlwaysChangesDoesNotFillALane(t *testing.T) {
	const end = 100 * time.Second
	var stretches []plots.Stretch
	for at := time.Duration(0); at < end; at += 10 * time.Millisecond {
		stretches = continued(stretches, plots.Stretch{From: at, Until: end, Text: fmt.Sprint(at % 7)})
	}
	assert.LessOrEqual(t, len(stretches), exactStretches+shortestShare+1)
	for i, s := range stretches[1:] {
		require.Equal(t, stretches[i].Until, s.From)
	}
	assert.Equal(t, end, stretches[len(stretches)-1].Until)
}

func TestThePageDescribesApplications(t *testing.T) {
	folder := writeStuckConsumer(t, map[string]any{
		"applications": model.Applications{Service: "shop", Consumer: "./front " + markup},
	})
	_, root := parsePage(t, folder.Path(run.ReportFile))
	for id, texts := range map[string][]string{
		"overview":       {"provider1 listed faults pause provider1", "out of date: keeps provider2"},
		"pictures":       {"Providers and consumers", "out of date: keeps provider2"},
		"applications":   {"shop", "muster's own client, in place of a provider", "./front " + markup},
		"incidents":      {"At fault: the consumer's library"},
		"verdict-pushed": {"Goroutines that were blocked for good", "library.reload(...)"},
		"paths":          {"at consumer1: 1 dead instance was still listed", "muster's own clients"},
	} {
		for _, text := range texts {
			assert.Contains(t, textOf(byID(t, root, id)), text, id)
		}
	}
	assert.NotContains(t, textOf(byID(t, root, "verdict-pushed")), "node consumer1")
	assert.FileExists(t, folder.Path(run.PlotsFolder, "applications.svg"))
	requireSelfContained(t, root)
	assert.Len(t, elements(root, func(n *html.Node) bool { return n.Data == "script" }), 1)

	s, err := readShownRun(t.Context(), folder)
	require.NoError(t, err)
	lines, err := s.withPlainLines(nil)
	require.NoError(t, err)
	assert.Len(t, lines, 2, "an application's line in JSON is output too")
}

func TestTheApplicationsOfAGoTestHaveNoCommands(t *testing.T) {
	shown := stuckConsumer().showApplications()
	assert.Equal(t, &shownApplications{Service: "shop", Programs: []shownProgram{
		{Role: run.RoleProvider, Machines: "provider1 and provider2"}, {Role: run.RoleConsumer, Machines: "consumer1"},
	}}, shown)
}
