package compared

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// orders is the service of all operations here.
var orders = model.Service{Namespace: "public", Group: "DEFAULT_GROUP", Name: "orders"}

// operation is one of client c, from and to in seconds; a read shows the instance in a version, a write writes it.
func operation(
	client string, number int64, call model.Call, from, to float64, phase model.Phase, version string,
) []model.Record {
	instance := model.Instance{IP: "10.1.0.1", Port: 8080, Metadata: map[string]string{"v": version}}
	at := func(seconds float64) time.Duration { return time.Duration(seconds * float64(time.Second)) }
	invoked := model.Record{
		T: at(from), Client: client, Op: number, Phase: model.Invoke, Call: call, Service: orders, Ephemeral: true,
	}
	completed := model.Record{
		T: at(to), Client: client, Op: number, Phase: phase, Call: call, Service: orders, Ephemeral: true,
	}
	if call == model.Query {
		completed.Instances = []model.Instance{instance}
	} else {
		invoked.Instance = &instance
	}
	return []model.Record{invoked, completed}
}

func TestMeasure(t *testing.T) {
	history := model.History{
		Header: model.Header{Format: model.HistoryFormat, Nodes: []string{"n1"}, End: 30 * time.Second},
	}
	for _, records := range [][]model.Record{
		operation("a", 1, model.Register, 1, 1.1, model.OK, "a-1"),
		operation("b", 1, model.Query, 1.2, 1.3, model.OK, "a-1"),
		operation("a", 2, model.Register, 2, 5, model.Unknown, "a-2"),
		operation("a", 3, model.Register, 5.5, 6, model.OK, "a-3"), // 4 s after the first that failed
		operation("b", 2, model.Query, 6.1, 6.2, model.OK, "a-3"),
		operation("b", 3, model.Query, 6.3, 6.4, model.OK, "a-2"), // the past
		operation("b", 4, model.Query, 7, 8.5, model.OK, "a-3"),   // slow
		operation("c", 1, model.Query, 9, 9.1, model.OK, "a-2"),   // another client's reads do not count
	} {
		history.Records = append(history.Records, records...)
	}
	folder := run.Folder(t.TempDir())
	var text strings.Builder
	require.NoError(t, model.WriteHistory(&text, history))
	require.NoError(t, folder.WriteJSON(run.RunFile, run.Run{Format: run.Format}))
	require.NoError(t, folder.WriteJSON(run.PlanFile, run.Plan{Format: run.Format}))
	require.NoError(t, os.WriteFile(folder.Path(run.HistoryFile), []byte(text.String()), 0o600))
	require.NoError(t, checker.WriteVerdicts(folder, []verdict.Verdict{
		{Property: verdict.Durable, Outcome: verdict.Holds},
	}))
	dead := verdict.Impact{Name: "dead_listed", Value: 17_000, Unit: "ms"}
	in, _, err := checker.ReadInput(folder)
	require.NoError(t, err)
	figures := checker.Measure(in)
	figures.Impacts = []verdict.Impact{dead}
	figures.Account.Harms = []account.Harm{{Kind: "missing", Count: 2, Length: 3100 * time.Millisecond}}
	require.NoError(t, checker.WriteFigures(folder, figures))
	outage, err := Measure(folder)
	require.NoError(t, err)
	require.Equal(t, Outage{
		Registering: []time.Duration{4 * time.Second}, Reading: []time.Duration{0, 1500 * time.Millisecond},
		Dead: dead, Missing: 2, MissingTime: 3100 * time.Millisecond,
		Lost: verdict.Holds, Back: 1, Reads: 5,
	}, outage)

	var page strings.Builder
	require.NoError(t, Write(&page, []Row{
		{Scenario: "leader-killed", Registry: "etcd 3.6.16", Command: "muster live leader-killed --seed 1",
			Outages: []Outage{outage}, Loads: []string{"3.5 on 2 processors"}},
		{Scenario: "leader-killed", Registry: "silent", Outages: []Outage{{}}},
		{Scenario: "leader-killed", Registry: "not measured"},
	}))
	require.Contains(t, page.String(),
		"| etcd 3.6.16 | 4.0 s, at worst 4.0 s | 0.0 s, at worst 1.5 s | "+
			"17.0 s | 2 for 3.1 s | nothing | 1 of 5 | 1 | "+
			"`muster live leader-killed --seed 1` |")
	require.Contains(t, page.String(), "| silent | – | – | – | none | – |")
	require.NotContains(t, page.String(), "not measured")
	require.Contains(t, page.String(), "3.5 to 3.5, on 2 processors")
}

// A page keeps the rows of what was not measured again, and where they stood.
func TestUpdate(t *testing.T) {
	row := func(scenario, registry, load string, back int) Row {
		return Row{Scenario: scenario, Registry: registry, Command: "muster live " + scenario,
			Outages: []Outage{{Back: back, Reads: 9}}, Loads: []string{load + " on 2 processors"}}
	}
	write := func(rows ...Row) string {
		var text strings.Builder
		require.NoError(t, Write(&text, rows))
		return text.String()
	}
	etcd, zookeeper := row("leader-killed", "etcd 3.6.15", "3.0", 1), row("leader-killed", "zookeeper 3.9.5", "4.0", 2)
	silent := row("silent-clients", "etcd 3.6.15", "5.0", 3)
	again, consul := row("leader-killed", "etcd 3.6.16", "1.0", 4), row("leader-killed", "consul 1.12.9", "2.0", 5)
	page := write(etcd, zookeeper, silent)
	require.Equal(t, page, Update(page, nil))
	require.Equal(t, page, Update("", []Row{etcd, zookeeper, silent}))
	updated := Update(page, []Row{consul, again})
	require.Equal(t, write(again, zookeeper, consul, silent), updated)
	require.Contains(t, Update(write(etcd), []Row{again}), "1.0 to 1.0", "nothing is left of what was measured earlier")

	older, simulated := again, again
	older.Registry, simulated.Registry = "etcd 3.5.1", "etcd 3.6.16, simulated"
	require.Equal(t, write(again, older, simulated), Update(write(again), []Row{older, simulated}))
}

// One bad run of several does not vanish in the median.
func TestCellsShowTheRange(t *testing.T) {
	cells := Row{Outages: []Outage{
		{Registering: []time.Duration{time.Second}},
		{Registering: []time.Duration{9 * time.Second}, Missing: 2, MissingTime: 4 * time.Second},
		{Registering: []time.Duration{2 * time.Second}},
	}}.Cells()
	require.Equal(t, "2.0 s, at worst 2.0 s (1.0–9.0)", cells[0])
	require.Equal(t, "none (up to 2 for 4.0 s)", cells[3])
}

func TestCellsFlagOverloadedRuns(t *testing.T) {
	quiet := run.HostLoad{Processors: 2, Others: run.Usage{Peak: 0.3}}
	busy := run.HostLoad{Processors: 2, Others: run.Usage{Peak: 1.5}, Overloaded: "other processes"}
	for want, hosts := range map[string][]run.HostLoad{
		"2":                                 nil,
		"2 (other load 15 %)":               {quiet, quiet},
		"2, 1 OVERLOADED (other load 75 %)": {busy, quiet},
	} {
		cells := Row{Outages: make([]Outage, 2), Hosts: hosts}.Cells()
		require.Equal(t, want, cells[len(cells)-1])
	}
}

// What the table asks is in the catalog.
func TestQuestions(t *testing.T) {
	for _, question := range Questions() {
		_, err := scenarios.Find(question.Scenario)
		require.NoError(t, err)
	}
}

func TestAnOutageThatNeverEndedHasNoLength(t *testing.T) {
	measured := func(neverRecovered bool) Outage {
		waits := account.Waits{Longest: []time.Duration{2 * time.Second, 5 * time.Second}}
		if neverRecovered {
			waits = account.Waits{Longest: waits.Longest[:1], Stuck: 1}
		}
		return Outage{Registering: longestWaits(waits)}
	}
	for want, outages := range map[string][]Outage{
		"2.0 s, at worst 5.0 s":                          {measured(false)},
		"2.0 s, at worst never recovered":                {measured(true)},
		"2.0 s, at worst never recovered in 1 of 3 runs": {measured(true), measured(false), measured(false)},
		"never recovered":                                {{Registering: []time.Duration{never}}},
	} {
		require.Equal(t, want, Row{Outages: outages}.Cells()[0])
	}
}

// A registry that never drops the dead does not look like one that does.
func TestTheDeadThatStay(t *testing.T) {
	stays := Outage{Dead: verdict.Impact{Value: 4000, AtLeast: true}}
	require.Equal(t, "at least 4.0 s", Row{Outages: []Outage{stays}}.Cells()[2])
}
