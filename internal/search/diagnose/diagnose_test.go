package diagnose

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/runnertest"
	"muster/internal/search"
	"muster/internal/search/cases"
	"muster/model"
	"muster/model/explanation"
	"muster/model/run"
	"muster/scenarios"
)

const second = time.Second

type scenarioCase = cases.Case[cases.Setup]

func caseOf(plan ...scenarios.Step) scenarioCase {
	return cases.Of(scenarios.Scenario{Plan: plan, Lasts: 10 * second}, 1)
}

// timeout is a subject whose answers are known: it fails with every seed once a cut has lasted 2 s, and shows that at
// 9 s. Forks alone would find it certain from the start.
type timeout struct {
	always, never bool
	// flaky makes every third seed pass.
	flaky bool
}

func (timeout) code() *Code {
	return &Code{Paths: [][]int{{0}, {1}, {2, 3, 6}, {4, 5}}, Sites: []Site{
		{File: "a.go", Function: "serve", Statements: 9},
		{File: "a.go", Function: "retry", Statements: 3},
		{File: "a.go", Function: "logIt"},
		{File: "a.go", Function: "giveUp", Statements: 3},
		{File: "a.go", Function: "cleanUp", Statements: 30},
		{Text: "panic"},
		{Text: "giving up"},
	}}
}

func (timeout) Shrink(context.Context, func(Run) bool) (scenarioCase, error) {
	return caseOf(scenarios.At(second, scenarios.Pause("node:2")),
		scenarios.At(3*second, scenarios.Isolate("node:1")), scenarios.At(8*second, scenarios.Heal())), nil
}

func (s timeout) Run(_ context.Context, c scenarioCase, _ time.Duration, seed uint64) (Run, error) {
	r, fails := Run{Outcome: Passes, Lasted: c.End(), Steps: []Step{{0, "n1", 0}}}, s.always
	r.Faults = []run.Injection{
		{Kind: run.KindPause, Text: "pause node:2", At: second, Losses: "of a fault that is not needed"},
		{Kind: run.KindIsolate, Text: "isolate node:1", At: 3 * second, Losses: "on n1, /log vanished"},
	}
	var cut time.Duration
	for _, f := range c.Faults() {
		if f.Kind == run.KindIsolate {
			cut, r.Steps = f.At, append(r.Steps, Step{f.At, "n1", 1})
		}
		fails = fails || f.Kind == run.KindHeal && f.At-cut >= 2*second
	}
	if fails && !s.never && (!s.flaky || seed%3 != 0) {
		r.Outcome, r.Symptom.T = Fails, 9*second
		r.Steps = append(r.Steps, Step{cut + 2*second, "n1", 2}, Step{10 * second, "n1", 3})
	}
	return r, nil
}

func (timeout) Controls(scenarioCase) []Control[cases.Setup] { return nil }

func (s timeout) Checks(reduced scenarioCase) []Check {
	check := func(name string, c scenarioCase) Check {
		return Check{Case: name, Command: strconv.Itoa, Run: func(ctx context.Context, seed uint64) (Run, error) {
			return s.Run(ctx, c, 0, seed)
		}}
	}
	return []Check{check("calm", caseOf()), check("cut", reduced)}
}

// explain returns the result and what was printed.
func (s timeout) explain(ctx context.Context, budget time.Duration, jobs int) (Result[cases.Setup], string, error) {
	var out strings.Builder
	original := caseOf(scenarios.At(second, scenarios.Pause("node:2")),
		scenarios.At(3*second, scenarios.Isolate("node:1")), scenarios.At(9*second, scenarios.Heal()))
	failed, _ := s.Run(ctx, original, 0, original.Seed)
	q, err := Begin(ctx, s, "kept", original, failed, Options{Code: s.code(), Jobs: jobs, Out: &out})
	if err == nil {
		err = cmp.Or(q.Shrink(budget), q.Examine())
	}
	q.Printer.End(q.Explanation)
	return q.Result, out.String(), err
}

// guesses returns the rows that an explanation has on its reduced run and its lines.
func guesses(e explanation.Explanation) string {
	var out strings.Builder
	p := explanation.Printer{Out: &out}
	p.Reduced(e)
	p.Guesses(e)
	return out.String()
}

func TestTheFaultsAreTestedAndPrintedBeforeShrinking(t *testing.T) {
	begin := func(plan ...scenarios.Step) string {
		var out strings.Builder
		_, err := Begin(t.Context(), timeout{}, "kept", caseOf(plan...), Run{Outcome: Fails}, Options{Out: &out})
		require.NoError(t, err)
		return out.String()
	}
	plan := []scenarios.Step{
		scenarios.At(3*second, scenarios.Isolate("node:1")), scenarios.At(8*second, scenarios.Heal()),
	}
	require.Contains(t, begin(plan...), "  Faults   The original run does not fail without isolate node:1 at 3.0")
	for range maxFirstControls {
		plan = append(plan, scenarios.At(9*second, scenarios.Pause("node:2")))
	}
	require.Contains(t, begin(plan...), "does not fail without all its 5 faults of nodes and links.\n")
}

func TestExplain(t *testing.T) {
	r, printed, err := timeout{}.explain(t.Context(), time.Hour, 1)
	require.NoError(t, err)
	require.Len(t, r.Faults, 2)
	require.False(t, r.Faults[0].Needed(), "the pause")
	require.True(t, r.Faults[1].Needed(), "the cut")
	require.Less(t, r.Moment.Avoidable, 5*second)
	require.GreaterOrEqual(t, r.Moment.Certain, 5*second)
	require.LessOrEqual(t, r.Moment.Certain-r.Moment.Avoidable, precision)
	var order, damage []string
	for _, s := range slices.Concat(r.Lines, r.Logs) {
		if order = append(order, s.Function+s.Text); s.Damage {
			damage = append(damage, s.Function+s.Text)
		}
	}
	require.Equal(t, []string{"giveUp", "retry", "serve", "logIt", "cleanUp", "giving up", "panic"}, order)
	require.Equal(t, []string{"logIt", "cleanUp", "panic"}, damage)
	require.Equal(t, 5*second, r.Lines[0].At)
	require.Equal(t, "cut", r.Check.Case)
	require.Empty(t, r.Doubts)
	require.Equal(t, explanation.Narrow, r.Grade())
	r.Lines = append(r.Lines, r.Lines[0])
	require.Contains(t, guesses(r.Explanation),
		"Broad: failing and passing runs differ clearly at #1, and at 1 more line")
	require.Regexp(t, `Disk +At 3.0 s on n1, /log vanished.\n +Confirm`, printed)
	require.Contains(t, printed, "Runs with other seeds need the same faults.")
}

func TestTimingIsDoubtedOnlyIfNoOtherRunFails(t *testing.T) {
	e := explanation.Explanation{Moment: &explanation.Moment{}, Faults: []explanation.Fault{{Text: "cut"}}}
	require.Len(t, doubts(e, nil, true), 1)
	e.Check.Failed.Add(true)
	require.Empty(t, doubts(e, nil, true))
}

func TestJobsChangeNothing(t *testing.T) {
	var results []Result[cases.Setup]
	for _, jobs := range []int{1, 5} {
		r, _, err := timeout{flaky: true}.explain(t.Context(), time.Hour, jobs)
		require.NoError(t, err)
		results = append(results, r)
	}
	require.Equal(t, results[0], results[1])
}

func TestWeakEvidence(t *testing.T) {
	r, printed, err := timeout{always: true}.explain(t.Context(), time.Hour, 1)
	require.NoError(t, err)
	require.Zero(t, r.Moment.Certain)
	require.Contains(t, printed, "0 passing runs are too few")
	require.NotContains(t, printed, "0 of 0")
	require.Equal(t, explanation.Indirect, r.Grade())

	r, printed, err = timeout{}.explain(t.Context(), time.Nanosecond, 1)
	require.NoError(t, err)
	require.Equal(t, 3, r.Runs.Of, "one without each fault, and the reduced run")
	require.Empty(t, r.Lines)
	require.Regexp(t,
		"(?s)does not fail without isolate.*still fails without pause.*Unknown.*Not found.*The budget ran out",
		printed)
	require.NotContains(t, printed, "Not tested")

	_, _, err = timeout{never: true}.explain(t.Context(), time.Hour, 1)
	require.ErrorIs(t, err, ErrNotRepeated)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, _, err = timeout{}.explain(ctx, time.Hour, 1)
	require.ErrorIs(t, err, context.Canceled)
}

// A variation must share the run's past, and be valid.
func TestVariationsOfTheCatalog(t *testing.T) {
	for i, s := range scenarios.Catalog() {
		s, random := runnertest.Resolved(t, s, 1).Scenario(), search.Random(1, i)
		c := cases.Of(s, 1)
		at := time.Duration(random.Int64N(int64(s.Lasts)))
		past := func(c scenarioCase) (plan scenarios.Plan) {
			return append(plan, slices.DeleteFunc(cases.Scenario(c).Plan,
				func(s scenarios.Step) bool { return s.At >= at })...)
		}
		for _, varied := range []scenarioCase{calmFrom(c, at), movedFrom(c, at, random)} {
			require.Equal(t, past(c), past(varied), s.Name)
			assert.NoError(t, cases.Scenario(varied).Validate(), s.Name)
		}
		for _, step := range cases.Scenario(calmFrom(c, at)).Plan {
			require.True(t, step.At < at || step.At == at && step.Fault.Kind.Ends(), s.Name)
		}
	}
}

func TestGist(t *testing.T) {
	for body, want := range map[string]string{
		`{"healthy":"true","ip":"a","port":"80","metadata":"v=1"}`:       ` – a:80, metadata v=1`,
		`{"hosts":[{"ip":"b"},{"ip":"a","port":80,"metadata":{"v":2}}]}`: ` – a:80, metadata {"v":2}`,
		`{"hosts":[{"ip":"a","port":81}]}`:                               ` – a list without a:80`,
		`{"hosts":[`:                                                     ``,
		`null`:                                                           ``,
	} {
		require.Equal(t, want, gist(run.Message{Body: body}, verdict.Evidence{Instance: "a:80#DEFAULT"}), body)
	}
}

func TestTextAccountsForRunsAndNodes(t *testing.T) {
	some := explanation.Share{Count: 1, Of: 3}
	line := explanation.Suspect{Failing: some, Passing: some, Period: "from 1 s", LeftOut: "short runs"}
	e := explanation.Explanation{Reduced: "r", Nodes: some, Lines: []explanation.Suspect{line, line}}
	e.Runs.Of = 7
	require.Regexp(t, `(?s)from 3 nodes to 1.*Counts "from 1 s" leave out short runs`, guesses(e))
	require.Len(t, e.CountNotes(), 1)
	e.Runs.Of, e.Nodes.Count = 6, 3
	require.NotRegexp(t, "shrank|leave out", guesses(e))
}

func TestCleanSeeds(t *testing.T) {
	// After n of n failures, k seeds pass with the chance 1 / C(n+1+k, k). After none, it is (n+1) / (n+1+k).
	require.Equal(t, 4, cleanSeeds(explanation.Share{Count: 4, Of: 4}))
	require.Equal(t, 13, cleanSeeds(explanation.Share{Count: 1, Of: 1}))
	require.InDelta(t, 990, cleanSeeds(explanation.Share{Of: 9}), 1)
}

func TestLostWriteLeadsToTheWrongAnswer(t *testing.T) {
	const ms = time.Millisecond
	service, lost, kept := model.Service{Name: "orders"}, model.Instance{IP: "a"}, model.Instance{IP: "b"}
	var in checker.Input
	var all []run.Message
	for i, written := range []*model.Instance{&lost, &kept, nil} {
		at := time.Duration(i+1) * second
		r := model.Record{T: at, Client: "c", Op: int64(i + 1), Node: "n1", Service: service, Instance: written}
		r.Phase = model.Invoke
		done := r
		done.T, done.Phase, done.Instances = at+4*ms, model.OK, []model.Instance{kept}
		in.History.Records = append(in.History.Records, r, done)
		for j, way := range [][2]string{{"c", "n1"}, {"n1", "n2"}, {"n2", "n1"}, {"n1", "c"}} {
			sent := at + time.Duration(j)*ms
			all = append(all, run.Message{From: way[0], To: way[1], Sent: sent, Arrived: sent + ms, Exchange: 2 * i})
			if j == 1 || j == 2 {
				all[len(all)-1].Exchange++
			}
		}
	}
	failure := verdict.Verdict{Evidence: []verdict.Evidence{{T: 3 * second, Client: "c", Op: 3, Service: &service}}}
	r := Result[cases.Setup]{Reference: NewRun(in, Fails, failure)}
	r.Shown = r.Reference.Symptom.T
	r.Lead(all, []string{"n1", "n2"})
	require.Equal(t, slices.Concat(all[:4], all[8:]), r.Messages)
}
