package explore

import (
	"errors"
	"io"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner"
	"muster/internal/runner/runnertest"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/control"
	"muster/internal/search/explore"
	"muster/model/run"
	"muster/model/words"
	"muster/reports"
	"muster/reports/terminal"
)

func TestTenMinutesOfProgressTakeTwoLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		s := Search{Stdout: &out, Stderr: &out}
		p := explore.Progress{Known: []map[string]int{{"a": 1, "b": 2, "c": 1}}}
		for _, name := range []string{"a", "b", "c", "fixed"} {
			s.Spec.Known.Failures = append(s.Spec.Known.Failures, run.KnownFailure{Name: name})
		}
		r := newReport(s, &open.System{}, "runs/explore", p)
		r.begin(7, []string{"--profile", "--snapshot-every", "--members-file", "--sync-bytes"})
		for range 600 {
			time.Sleep(time.Second)
			p.Runs++
			r.showProgress(p)
		}

		v := verdict.Verdict{Property: verdict.Durable, Outcome: verdict.Violated, Expected: verdict.Holds}
		for _, kind := range []verdict.IncidentKind{verdict.Wrong, verdict.Stuck, verdict.Late} {
			text := strings.Repeat(string(kind)+" list ", 25)
			v.Incidents = append(v.Incidents, verdict.Incident{
				Kind: kind, Properties: []verdict.Property{v.Property}, Evidence: verdict.Evidence{Text: text},
				Before: verdict.Before{Events: []verdict.Event{{Text: text}}},
			})
		}
		found := reports.Result{Folder: "f", Judged: true, Run: run.Run{Replay: "n"}, Verdicts: []verdict.Verdict{v}}
		p.Findings = []explore.Finding{{Entry: explore.Entry{Failure: &explore.Failure{Property: v.Property}}}}
		r.saved = []savedFailure{{Result: found, note: "It passes elsewhere."}}
		r.conclude(p, "a run failed")
		r.showFailures()
		require.Equal(t, 2, strings.Count(out.String(), "new per run"))
		require.Contains(t, out.String(), "a 1, b 1, c 1; known failures that matched nothing: fixed")
		require.Regexp(t, `(?s)  wrong  .*  stuck  .*  late  .*It passes elsewhere.*  next  `, out.String())
	})
}

func TestTheCountsFitTheWidthOfATerminal(t *testing.T) {
	p := explore.Progress{Held: map[verdict.Property]int{}, Excused: map[verdict.Tolerance]int{}}
	for _, property := range checker.Properties {
		p.Held[property] = 200
	}
	for _, tolerance := range verdict.Tolerances() {
		p.Excused[tolerance] = 1
	}
	var out strings.Builder
	newReport(Search{Stdout: &out}, &open.System{}, "runs/explore", p).showCounts(p)
	require.Equal(t, len(checker.Properties), strings.Count(out.String(), "200"))
	for line := range strings.SplitSeq(out.String(), "\n") {
		require.LessOrEqual(t, len(line), words.Width, line)
	}
}

func TestAnErrorOfTheControlIsANote(t *testing.T) {
	broken := runnertest.System(func() *runnertest.Stage { return &runnertest.Stage{CloseFails: errors.New("no tea")} })
	r := &report{status: terminal.NewStatus(io.Discard)}
	r.saved = make([]savedFailure, 1)
	r.control = &control.Control{System: broken, Name: "the base"}
	finding := explore.Finding{Entry: explore.Entry{Failure: &explore.Failure{}}}
	note := r.controlNote(t.Context(), finding, runner.Result{Job: runnertest.Jobs(t.TempDir(), 1)[0]})
	require.Regexp(t, "^There is no control: repeating the run on the base: .*no tea$", note)
}

// summaryOf returns the summary of a search, on one line.
func summaryOf(t *testing.T, spec source.Spec, p explore.Progress) string {
	resolved, err := spec.Resolve()
	require.NoError(t, err)
	var out strings.Builder
	on := &open.System{}
	on.Description = resolved.Description
	newReport(Search{Spec: resolved.Spec, Stdout: &out, Stderr: &out}, on, "runs/explore", p).conclude(p, "enough")
	return strings.Join(strings.Fields(out.String()), " ")
}

func TestTheSummaryCountsRunsWithAVoidPromise(t *testing.T) {
	nats := source.Spec{Registry: "nats"}
	p := explore.Progress{Held: map[verdict.Property]int{verdict.Kept: 1}}
	require.NotContains(t, summaryOf(t, nats, p), "runs not checked")
	p.Unpromised = map[verdict.Property]int{verdict.Spread: 2, verdict.Kept: 7}
	require.Contains(t, summaryOf(t, nats, p),
		"runs not checked, since their faults void the promise: kept 7, spread 2")
}

func TestTheSummaryNamesTheTriggersOfKnownBugs(t *testing.T) {
	var passed explore.Progress
	failed := explore.Progress{Findings: []explore.Finding{{Entry: explore.Entry{Failure: &explore.Failure{}}}}}
	avoiding := source.Spec{Registry: "etcd"}
	drawing := source.Spec{Registry: "etcd", KnownTriggers: true}
	require.Regexp(t, `left out, .*strict.* \(etcd#.*; --known-triggers adds them`, summaryOf(t, avoiding, passed))
	require.Regexp(t, `a failure may be a known bug, .*strict.* \(etcd#`, summaryOf(t, drawing, failed))
	require.NotContains(t, summaryOf(t, avoiding, failed), "known bug")
	require.NotContains(t, summaryOf(t, source.Spec{}, passed), "known bug")
}
