package reports

import (
	"encoding/xml"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"muster/checker"
	"muster/checker/account"
	"muster/checker/regression"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
)

func resultsOf(t *testing.T, fixtures ...fixture) []Result {
	t.Helper()
	results, err := ReadResults(writeFolders(t, t.TempDir(), fixtures...))
	require.NoError(t, err)
	return results
}

// asExpected returns a fixture all of whose verdicts are the ones expected.
func asExpected(seed uint64) fixture {
	f := newFixture(seed)
	f.scenario = "calm"
	f.verdicts = f.verdicts[:3]
	f.change = func(r *run.Run) {
		r.Expect = map[string]string{
			"linearizable": "holds", "local-reads-linearizable": "violated", "durable": "holds",
		}
	}
	return f
}

func TestTheWidestTablesFitATerminal(t *testing.T) {
	for _, outcome := range []verdict.Outcome{verdict.Holds, verdict.Violated, verdict.Undecided} {
		f := newFixture(999999)
		f.scenario, f.verdicts = "connections-rolling-restarts", nil
		for _, property := range checker.Properties {
			f.verdicts = append(f.verdicts, verdict.Verdict{Property: property, Outcome: outcome})
		}
		results := resultsOf(t, f, asExpected(1))
		results[0].Folder = "" // paths are never wrapped
		shown := tabulateVerdicts(groups(results), false) + results[0].firstScreen(false)
		for line := range strings.SplitSeq(shown, "\n") {
			require.LessOrEqual(t, utf8.RuneCountInString(line), words.Width, line)
		}
	}
}

func TestAPassShowsOnlyWhatTheUserAskedFor(t *testing.T) {
	r := resultsOf(t, asExpected(7))[0]
	r.Omitted = []run.Omission{
		{Kind: run.NotChecked, What: "no-ghost", Why: "no promise", OfDefault: true},
		{Kind: run.NotApplied, What: "cluster.disk", Why: "no disks"},
	}
	screen := strings.Join(strings.Fields(r.firstScreen(false)), " ")
	require.Regexp(t, `^calm seed 7: passed faults n1, the leader, was cut off`, screen)
	require.Contains(t, screen, "violated, as expected: local-reads-linearizable")
	require.Contains(t, screen, "1 other check does not apply here")
	require.Contains(t, screen, "cluster.disk")
	require.NotRegexp(t, "no-ghost|durable", screen)

	var verbose strings.Builder
	require.NoError(t, Details(&verbose, []Result{r}))
	require.Regexp(t, "(?s)durable “.*”: ✓ holds.*not checked: no-ghost", verbose.String())
}

func TestTheIndexListsAnIncidentOnce(t *testing.T) {
	r := Result{Judged: true}
	for _, property := range []verdict.Property{verdict.Durable, verdict.AsWritten} {
		evidence := verdict.Evidence{T: time.Second, Node: "n3", Text: "n3 breaks " + string(property)}
		r.Verdicts = append(r.Verdicts, verdict.Verdict{
			Property: property, Outcome: verdict.Violated, Expected: verdict.Holds, Cause: verdict.CauseStale,
			Evidence: []verdict.Evidence{evidence}, Incidents: []verdict.Incident{{
				Kind: verdict.Stuck, Properties: []verdict.Property{property}, Viewers: []string{"n3"},
				From: time.Second, To: time.Minute, What: "served old persistent instances", Evidence: evidence,
			}},
		})
	}
	var failures Failures
	failures.Add(r)
	require.Len(t, failures.List(), 2)
	shown := showFailures(failures.List(), func(Result) string { return "" })
	require.Len(t, shown, 1)
	require.Regexp(t, "Violates durable “.*” and as-written “", shown[0].Says)
}

func TestAnObjectiveIsListedWithItsLimitAndFigure(t *testing.T) {
	for want, figure := range map[string]*verdict.Impact{
		"(limit 2.0 s)":                           nil,
		"3.0 s (limit 2.0 s)":                     {Value: 3000, Unit: "ms", AtSubscribers: new(2990.0)},
		"3.0 s (limit 2.0 s; 0 s at subscribers)": {Value: 3000, Unit: "ms", AtSubscribers: new(0.0)},
	} {
		objective := &verdict.Objective{Limit: 2000, Unit: "ms", Measured: figure}
		require.Equal(t, want, againstLimit(verdict.Verdict{Objective: objective}))
	}
}

func TestTable(t *testing.T) {
	results := resultsOf(t, newFixture(12), newFixture(7), asExpected(7))
	var text strings.Builder
	require.NoError(t, Table(&text, results, false))
	require.NotContains(t, text.String(), "\x1b")
	for line := range strings.Lines(text.String()) {
		if !strings.Contains(line, string(filepath.Separator)) {
			require.LessOrEqualf(t, utf8.RuneCountInString(strings.TrimRight(line, "\n")), 120, "%s", line)
		}
	}
	require.Contains(t, text.String(), `
calm                7  ✗ local-reads-linearizable: violated, as expected
                       ✓ 2 hold
leader-isolated     7  ✗ local-reads-linearizable: violated, as expected
                       ✗ converged: violated
                       ? no-loss: undecided
                       ? expiry: undecided, not required
                       ✓ 2 hold
                   12  ✗ local-reads`)
	require.Contains(t, text.String(), "\n"+verdict.Converged.Described()+"\n")
	require.Contains(t, text.String(),
		"leader-isolated seed 7: FAILED\n\n  violated  n3 lacked 2 instances until the end. At 55.0 s: n3 lists 8 of "+
			"10. ")
	require.Contains(t, text.String(), "undecided: no-loss")
	require.Contains(t, text.String(), "1 more run that did not pass is not described here.")
	require.Regexp(t, "^2 of 3 runs not as expected\n\nleader-isolated seed 7: FAILED\n", text.String(),
		"the verdict comes first, and then its cause")

	var colourful strings.Builder
	require.NoError(t, Table(&colourful, []Result{results[2], results[2]}, true))
	require.Contains(t, colourful.String(), "\x1b[32m✓")
	require.Contains(t, colourful.String(), "2 runs, every verdict as expected\n")
}

func TestTableBreaksLongNamesBetweenWords(t *testing.T) {
	for name, want := range map[string][]string{
		"connections-rolling-restart":  {"connections-rolling-", "restart"},
		"calm consensus/ackBeforeRead": {"calm", "consensus/ackBeforeRead"},
		"abcdefghijklmnopqrstuvwxyz":   {"abcdefghijklmnopqrstuvwx", "yz"},
	} {
		var text strings.Builder
		require.NoError(t, Table(&text, slices.Repeat([]Result{{Run: run.Run{Scenario: name}}}, 2), false))
		_, rows, _ := strings.Cut(text.String(), "─\n")
		for i, line := range strings.Split(rows, "\n")[:2] {
			require.Equal(t, want[i], strings.TrimSpace(line[:min(len(line), 24)]), name)
		}
	}
}

func TestTableOfARunThatNobodyJudged(t *testing.T) {
	folder := newFixture(5).write(t, run.Folder(t.TempDir()))
	require.NoError(t, os.Remove(folder.Path(run.VerdictsFile)))
	results, err := ReadResults([]run.Folder{folder})
	require.NoError(t, err)
	require.False(t, results[0].AsExpected())
	var text strings.Builder
	require.NoError(t, Table(&text, results, false))
	require.Contains(t, text.String(), "this run has not been checked yet.\n")
	require.Contains(t, text.String(), "leader-isolated seed 5: UNDECIDED")
}

func TestResultsNameEveryBrokenFolder(t *testing.T) {
	good := newFixture(1).write(t, run.Folder(t.TempDir()))
	_, err := ReadResults([]run.Folder{"nowhere/one", good, "nowhere/two"})
	require.ErrorContains(t, err, "nowhere/one is not a run folder")
	require.ErrorContains(t, err, "nowhere/two is not a run folder")
}

func TestJUnit(t *testing.T) {
	folders := writeFolders(t, t.TempDir(), newFixture(7), newFixture(8), asExpected(7))
	var text strings.Builder
	require.NoError(t, WriteJUnit(&text, folders))

	var parsed struct {
		Tests    int `xml:"tests,attr"`
		Failures int `xml:"failures,attr"`
		Errors   int `xml:"errors,attr"`
		Suites   []struct {
			Skipped    int    `xml:"skipped,attr"`
			Name       string `xml:"name,attr"`
			Tests      int    `xml:"tests,attr"`
			Properties []struct {
				Name  string `xml:"name,attr"`
				Value string `xml:"value,attr"`
			} `xml:"properties>property"`
			Cases []struct {
				Name      string `xml:"name,attr"`
				Classname string `xml:"classname,attr"`
				Time      string `xml:"time,attr"`
				Output    string `xml:"system-out"`
				Failure   *struct {
					Message string `xml:"message,attr"`
					Text    string `xml:",chardata"`
				} `xml:"failure"`
				Error   *struct{} `xml:"error"`
				Skipped *struct{} `xml:"skipped"`
			} `xml:"testcase"`
		} `xml:"testsuite"`
	}
	require.NoError(t, xml.Unmarshal([]byte(text.String()), &parsed))
	require.Len(t, parsed.Suites, 3)
	require.NotNil(t, parsed.Suites[2].Cases[0].Skipped, "the fault that was not injected")
	require.Equal(t, []int{16, 2, 2, 2}, []int{parsed.Tests, parsed.Failures, parsed.Errors, parsed.Suites[1].Skipped})
	calm, leader := parsed.Suites[0], parsed.Suites[1]
	require.Equal(t, "calm", calm.Name)
	require.Equal(t, 3, calm.Tests)
	require.Equal(t, "leader-isolated", leader.Name)
	require.Contains(t, fmt.Sprint(leader.Properties), "{seeds 7, 8}")

	passed, failed, undecided, skipped := leader.Cases[1], leader.Cases[3], leader.Cases[4], leader.Cases[5]
	require.Equal(t, "local-reads-linearizable (seed 7)", passed.Name)
	require.True(t, passed.Failure == nil && passed.Error == nil && passed.Skipped == nil,
		"an expected violation passes")
	require.Equal(t, "0.667", passed.Time)
	require.Equal(t, "muster.leader-isolated", passed.Classname)
	require.Contains(t, passed.Output, "seed: 7\n")
	require.Equal(t, "violated, expected holds: n3 lacked 2 instances until the end.", failed.Failure.Message)
	require.Contains(t, failed.Failure.Text, "At 55.0 s: n3 lists 8 of 10")
	require.Contains(t, failed.Output, "replay: make simulate SCENARIO=leader-isolated SEED=7")
	require.NotNil(t, undecided.Error)
	require.NotNil(t, skipped.Skipped)
}

func TestIndex(t *testing.T) {
	out := t.TempDir()
	interrupted := newFixture(3)
	interrupted.change = func(r *run.Run) { r.Interrupted = "the clients' machine stopped" }
	folders := writeFolders(t, filepath.Join(out, "runs"), newFixture(2), newFixture(1), interrupted, asExpected(1))
	require.NoError(t, WriteIndex(out, folders))
	text, root := parsePage(t, filepath.Join(out, IndexFile))
	requireSelfContained(t, root)

	require.Regexp(t, `The median of 3 runs.* writes all succeeded none succeeded back within [\d.]+ s`,
		textOf(byID(t, root, "leader-isolated")))
	require.Contains(t, textOf(byID(t, root, "failures")), "ended early: the clients' machine stopped")
	require.Regexp(t, "leader-isolated 3 of 3 .* calm 0 of 1", textOf(byID(t, root, "matrix")))
	seeds := elements(byID(t, root, "leader-isolated"), func(n *html.Node) bool {
		return n.Data == "a" && attribute(n, "class") != "lapse"
	})
	require.Len(t, seeds, 3)
	require.Equal(t, "runs/leader-isolated-1/report.html", attribute(seeds[0], "href"))
	require.NotContains(t, text, "<svg", "its only times are those of the runs' tables")
	require.NoDirExists(t, filepath.Join(out, run.PlotsFolder))

	require.NoError(t, WriteIndex(out, []run.Folder{folders[3], folders[1], folders[0], folders[2]}))
	again, err := os.ReadFile(filepath.Join(out, IndexFile))
	require.NoError(t, err)
	require.Equal(t, text, string(again), "whatever the order of the folders")
}

func TestIndexOfNothing(t *testing.T) {
	out := t.TempDir()
	require.NoError(t, WriteIndex(out, nil))
	text, root := parsePage(t, filepath.Join(out, IndexFile))
	requireSelfContained(t, root)
	require.Contains(t, text, "There are no runs here.")
}

func TestEveryPropertyHasAMeaning(t *testing.T) {
	for _, property := range checker.Properties {
		require.NotEmpty(t, property.Phrase(), property)
	}
}

func TestIndexOfOneRunLeadsToItsReport(t *testing.T) {
	out := t.TempDir()
	require.NoError(t, WriteIndex(out, writeFolders(t, out, newFixture(1))))
	_, root := parsePage(t, filepath.Join(out, IndexFile))
	require.Equal(t, "leader-isolated-1/report.html", attribute(byID(t, root, "report"), "href"))
}

// overGRPC returns a fixture whose clients speak gRPC.
func overGRPC(seed uint64) fixture {
	f := asExpected(seed)
	change := f.change
	f.change = func(r *run.Run) { change(r); r.Protocol = "grpc" }
	return f
}

func TestRunsOverDifferentProtocolsStandApart(t *testing.T) {
	below := t.TempDir()
	folders := append(writeFolders(t, filepath.Join(below, "http"), asExpected(7)),
		writeFolders(t, filepath.Join(below, "grpc"), overGRPC(7))...)
	results, err := ReadResults(folders)
	require.NoError(t, err)
	var text strings.Builder
	require.NoError(t, Table(&text, results, false))
	require.Regexp(t, `(?m)^ *calm +7 `, text.String())
	require.Regexp(t, `(?m)^ *calm \[grpc\] +7 `, text.String())
	text.Reset()
	require.NoError(t, WriteJUnit(&text, folders))
	require.Contains(t, text.String(), `<testsuite name="calm" `)
	require.Contains(t, text.String(), `<testsuite name="calm [grpc]" `)
	require.Contains(t, text.String(), `<property name="protocol" value="grpc">`)
	require.Contains(t, text.String(), `classname="muster.calm"`)
	require.Contains(t, text.String(), `classname="muster.calm-grpc"`)

	// Compared, neither stands for the other, in a baseline file as in memory.
	file := filepath.Join(below, "baseline.json")
	require.NoError(t, WriteBaseline(file, folders[:1]))
	plain, err := os.ReadFile(file)
	require.NoError(t, err)
	require.NotContains(t, string(plain), "protocol",
		"a set over HTTP is written as it was before there were protocols")
	baseline, err := ReadBaseline(file)
	require.NoError(t, err)
	comparison := Compare(baseline, NewSet(results[1:]))
	require.Zero(t, comparison.Cases)
	require.Equal(t, []string{
		regression.OnlyInBase + ": scenario calm", regression.OnlyInChanged + ": scenario calm [grpc]",
	}, notCompared(comparison))
	require.NoError(t, WriteBaseline(file, folders))
	both, err := ReadBaseline(file)
	require.NoError(t, err)
	require.Equal(t, withoutRuns(NewSet(results)), both)
}

func TestRunPageNamesTheProtocol(t *testing.T) {
	folder := overGRPC(7).write(t, run.Folder(t.TempDir()))
	require.NoError(t, WriteRun(t.Context(), folder))
	page, err := os.ReadFile(folder.Path(run.ReportFile))
	require.NoError(t, err)
	require.Contains(t, string(page), "<title>calm over grpc, seed 7")
	require.Contains(t, string(page), "nacos2 · clients over grpc · seed 7")
}

// A fork of seed 7 is not taken for an ordinary run with the same seed.
func TestForksDifferFromOrdinaryRuns(t *testing.T) {
	future := asExpected(8)
	set := future.change
	future.change = func(r *run.Run) {
		set(r)
		r.Fork = &run.Fork{Seed: 7, At: 20 * time.Second, Of: &run.Fork{Seed: 5, At: time.Second}}
	}
	results := resultsOf(t, future)
	var table strings.Builder
	require.NoError(t, Table(&table, results, false))
	require.Contains(t, table.String(), "5→7→8")
	page, err := indexOf(t.TempDir(), results, false)
	require.NoError(t, err)
	require.Equal(t, "5→7→8", page.Scenarios[0].Seeds[0].Symbol)
}

// Runs that were broken on purpose stand apart from healthy ones, and a comparison with them says so.
func TestRunsThatWereBrokenOnPurposeStandApart(t *testing.T) {
	broken := asExpected(7)
	set := broken.change
	broken.change = func(r *run.Run) {
		set(r)
		r.Options = map[string]string{run.OptionDefects: "distro/skipSync"}
	}
	below := t.TempDir()
	folders := append(writeFolders(t, filepath.Join(below, "healthy"), asExpected(7)),
		writeFolders(t, filepath.Join(below, "broken"), broken)...)
	results, err := ReadResults(folders)
	require.NoError(t, err)
	page, err := indexOf(below, results, false)
	require.NoError(t, err)
	require.Len(t, page.Scenarios, 2)
	require.Equal(t, "calm", page.Scenarios[0].Title)
	require.Equal(t, "calm [broken on purpose: distro/skipSync]", page.Scenarios[1].Title)

	var table strings.Builder
	require.NoError(t, Table(&table, results, false))
	require.Regexp(t, `(?m)^ *calm \[broken on purpose: +7 .*\n *distro/skipSync\] `, table.String(), "no word is cut")

	healthy, sick := NewSet(results[:1]), NewSet(results[1:])
	for _, c := range []struct {
		baseline, current Set
		want              []string
	}{
		{healthy, healthy, nil},
		{sick, sick, nil},
		{healthy, sick,
			[]string{"The nodes differ; base: muster's own without defects; " +
				"changed: broken on purpose: distro/skipSync."}},
		{sick, healthy,
			[]string{"The nodes differ; base: broken on purpose: distro/skipSync; " +
				"changed: muster's own without defects."}},
		{healthy, NewSet(results),
			[]string{regression.OnlyInChanged + ": scenario calm [broken on purpose: distro/skipSync]"}},
	} {
		comparison := Compare(c.baseline, c.current)
		require.Equal(t, c.want, append(comparison.Notes, notCompared(comparison)...))
		require.Equal(t, 1, comparison.Cases)
	}
}

// Verdicts that are undecided because a run ended early share one reason, which is printed once, with the full path of
// the log that it names.
func TestTableOfARunThatEndedEarly(t *testing.T) {
	v := func(property verdict.Property, outcome verdict.Outcome) verdict.Verdict {
		return verdict.Verdict{
			Property: property, Outcome: outcome, Expected: verdict.Holds, Reason: "of " + string(property),
		}
	}
	result := Result{Folder: "out/calm-seed1", Judged: true, Run: run.Run{
		Scenario: "calm", Seed: 1,
		Interrupted: "the program on n1 ended: exit status 3 (what it said is in logs/n1.jsonl)",
	}}
	const early = "The run ended early: the program on n1 ended: exit status 3 " +
		"(what it said is in out/calm-seed1/logs/n1.jsonl)."
	for name, test := range map[string]struct {
		verdicts []verdict.Verdict
		want     []string
		never    string
	}{
		"all undecided": {
			[]verdict.Verdict{v(verdict.Durable, verdict.Undecided), v(verdict.NoLoss, verdict.Undecided)},
			[]string{early, "calm seed 1: UNDECIDED", "undecided: durable “", "listed” (the run ended early)"},
			"of durable",
		},
		"one violated": {
			[]verdict.Verdict{v(verdict.Durable, verdict.Violated), v(verdict.NoLoss, verdict.Undecided)},
			[]string{early, "calm seed 1: FAILED", "of durable. Violates durable “", "undecided: no-loss"}, "UNDECIDED",
		},
		"none undecided": {[]verdict.Verdict{v(verdict.Durable, verdict.Holds)}, []string{early}, "undecided: "},
	} {
		result.Verdicts = test.verdicts
		var text strings.Builder
		require.NoError(t, Table(&text, []Result{result}, false), name)
		for _, want := range test.want {
			require.Contains(t, strings.Join(strings.Fields(text.String()), " "), want, name)
		}
		require.NotContains(t, text.String(), test.never, name)
	}
	require.Empty(t, Result{Folder: "out"}.EndedEarly())
}

func TestAFullScreenKeepsItsCaveats(t *testing.T) {
	r := resultsOf(t, asExpected(7))[0]
	r.Verdicts[0].Excused = []verdict.Excuse{{Tolerance: verdict.MemoryOnly, Count: 2, Length: 12 * time.Second}}
	r.Figures.Account.Unobserved = []account.Unobserved{{Nodes: []string{"n3"}, From: time.Second, To: time.Minute}}
	for i := range 40 {
		r.Omitted = append(r.Omitted, run.Omission{Kind: run.NotApplied, What: fmt.Sprint("field", i), Why: "no means"})
	}
	screen := r.firstScreen(false)
	require.Regexp(t, `not checked: .* allowed: .* when all nodes died \(memory-only, 2 cases\) `+
		`not observed: .* 59\.0 s.* field39`,
		strings.Join(strings.Fields(screen), " "))
}

func TestExcusedRequestsAreNamed(t *testing.T) {
	r := resultsOf(t, asExpected(7))[0]
	r.Verdicts = append(r.Verdicts, verdict.Verdict{
		Property: verdict.Served, Outcome: verdict.Holds, Exempt: []verdict.Exemption{
			{Name: "provider-killed", Count: 33, OutsidePlan: 3}, {Name: "consumer-starts", Count: 1, OutsidePlan: 1},
		},
	})
	var table, summary strings.Builder
	require.NoError(t, Table(&table, []Result{r}, false))
	require.NoError(t, WriteMarkdown(&summary, []Result{r}, "", ""))
	for _, text := range []string{r.firstScreen(false), table.String(), summary.String()} {
		text = strings.Join(strings.Fields(text), " ")
		require.Contains(t, text, "allowed: 30 failed requests in the plan, by provider-killed (30)")
		require.Contains(t, text, "4 failed requests before and after the plan, by consumer-starts (1), provider")
	}
}

func TestAScreenLeavesOutOnlyTheLeastHarms(t *testing.T) {
	r := resultsOf(t, asExpected(7))[0]
	harm := func(kind account.Kind, length time.Duration) account.Harm {
		return account.Harm{
			Path: account.Distro, Kind: kind, Place: []string{"n1"}, Count: 1, To: length, Length: length,
		}
	}
	r.Figures.Account.Harms = nil
	for i := range time.Duration(20) {
		r.Figures.Account.Harms = append(r.Figures.Account.Harms, harm("missing", (90-i)*time.Second))
	}
	r.Figures.Account.Harms = append(r.Figures.Account.Harms, harm("dead", 3*time.Second), harm("stale", time.Second),
		harm("dead", time.Second))
	screen := strings.Join(strings.Fields(r.firstScreen(false)), " ")
	require.Equal(t, maxHarms, strings.Count(screen, "Distro at n1: 1 live instance was missing"))
	require.Contains(t, screen, "for up to 83 s, from 0.0 s to 83.0 s (allowed). "+
		"The report has 15 other events, among them: dead instances still listed in Distro for 3.0 s at n1; "+
		"instances stale in Distro for 1.0 s at n1.")
}
