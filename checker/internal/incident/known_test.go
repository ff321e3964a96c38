package incident_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker/history"
	"muster/checker/internal/incident"
	"muster/checker/verdict"
	"muster/model/run"
)

// rejoin returns an incident of durable after a cut.
func rejoin(kind verdict.IncidentKind, lasted time.Duration) verdict.Incident {
	return verdict.Incident{
		Kind: kind, Properties: []verdict.Property{verdict.Durable}, Duration: lasted,
		Evidence: verdict.Evidence{T: lasted, Text: string(kind)},
		Before:   verdict.Before{Faults: []run.Kind{run.KindIsolate, run.KindSlowDisk}},
	}
}

func violation(property verdict.Property, incidents ...verdict.Incident) verdict.Verdict {
	return verdict.Verdict{Property: property, Outcome: verdict.Violated, Expected: verdict.Holds, Incidents: incidents}
}

func TestOnlyTheDescribedIncidentIsKnown(t *testing.T) {
	r := run.Run{Known: run.Known{Failures: []run.KnownFailure{{
		Name: "slow-rejoin", Kind: "late", Properties: []string{"durable"}, AtMost: time.Minute,
		After: []run.Kind{run.KindPartition, run.KindIsolate},
	}}}}
	late := rejoin(verdict.Late, time.Minute)
	afterCrash, withSubject := late, late
	afterCrash.Before.Faults, withSubject.Subject = []run.Kind{run.KindCrash}, "a rule"
	for name, c := range map[string]struct {
		verdict.Verdict
		known bool
	}{
		"as described":         {violation(verdict.Durable, late), true},
		"twice":                {violation(verdict.Durable, late, rejoin(verdict.Late, time.Second)), true},
		"longer":               {violation(verdict.Durable, rejoin(verdict.Late, time.Minute+1)), false},
		"stuck":                {violation(verdict.Durable, rejoin(verdict.Stuck, time.Second)), false},
		"wrong":                {violation(verdict.Durable, rejoin(verdict.Wrong, 0)), false},
		"another property":     {violation(verdict.NoLoss, late), false},
		"another fault":        {violation(verdict.Durable, afterCrash), false},
		"another subject":      {violation(verdict.Durable, withSubject), false},
		"beside a new one":     {violation(verdict.Durable, late, afterCrash), false},
		"without any incident": {violation(verdict.Durable), false},
	} {
		verdicts := []verdict.Verdict{c.Verdict}
		incident.MarkKnown(history.Input{Run: r}, verdicts)
		assert.Equal(t, c.known, verdicts[0].AsExpected(), name)
		assert.Equal(t, verdict.Violated, verdicts[0].Outcome, name)
	}
}

func TestAPartlyKnownVerdictIsAboutItsNewIncident(t *testing.T) {
	failed := func(subject string) verdict.Incident {
		return incident.About(subject, verdict.Wrong, verdict.Evidence{T: time.Second, Node: "n1", Text: subject})
	}
	verdicts := []verdict.Verdict{incident.Complete(violation(verdict.Asserted, failed("old"), failed("new")))}
	incident.MarkKnown(history.Input{Run: run.Run{Known: run.Known{Failures: []run.KnownFailure{
		{Name: "old", Kind: "wrong", Properties: []string{"asserted"}, Subject: "old"},
	}}}}, verdicts)
	v := verdicts[0]
	require.False(t, v.Known)
	require.Equal(t, []string{"new", "new", "", "old"},
		[]string{v.Subject, v.Evidence[0].Text, v.Incidents[0].Known, v.Incidents[1].Known})
}

func TestEvidenceBeyondTheLimitHasItsIncident(t *testing.T) {
	v := violation(verdict.Steady)
	v.Evidence = append(slices.Repeat([]verdict.Evidence{{T: time.Second}}, 20), verdict.Evidence{T: time.Minute})
	require.Len(t, incident.Complete(v).Incidents, 2)
}

func TestOnlyAKnownExitExcusesAnEarlyEnd(t *testing.T) {
	for machine, want := range map[string]bool{"n1": true, "clients": false} {
		r := run.Run{Lasted: time.Second, Interrupted: "an exit", End: run.End{Kind: run.Exited, Machine: machine}}
		r.Known.Failures = []run.KnownFailure{
			{Name: "tea", Kind: "wrong", Properties: []string{"running"}, Subject: "tea"},
		}
		verdicts := []verdict.Verdict{
			violation(verdict.Running, incident.About("tea", verdict.Wrong, verdict.Evidence{T: r.Lasted, Node: "n1"})),
			{Property: verdict.Durable, Outcome: verdict.Undecided, Expected: verdict.Holds},
		}
		incident.MarkKnown(history.Input{Run: r}, verdicts)
		assert.Equal(t, want, verdict.EndedByKnown(r, verdicts), machine)
	}
}

func TestAKnownOutageExcusesOnlyTheListsThatItWithheld(t *testing.T) {
	isExcused := func(accepted, met verdict.IncidentKind, cause verdict.Cause) bool {
		var r run.Run
		r.Known.Failures = []run.KnownFailure{{Name: "tea", Kind: string(accepted), Properties: []string{"available"}}}
		verdicts := []verdict.Verdict{
			{Property: verdict.Durable, Outcome: verdict.Undecided, Expected: verdict.Holds, Cause: cause},
			violation(verdict.Available, rejoin(met, time.Minute)),
		}
		incident.MarkKnown(history.Input{Run: r}, verdicts)
		return verdicts[0].Known
	}
	assert.True(t, isExcused(verdict.Stuck, verdict.Stuck, verdict.CauseUnobserved))
	assert.False(t, isExcused(verdict.Late, verdict.Stuck, verdict.CauseUnobserved), "the outage is not known")
	assert.False(t, isExcused(verdict.Late, verdict.Late, verdict.CauseUnobserved), "the node answered again")
	assert.False(t, isExcused(verdict.Stuck, verdict.Stuck, verdict.CauseTooShort))
}

func TestAKnownFailureCanNeedADiskAndAnEarlierFault(t *testing.T) {
	r := run.Run{Details: []byte(`{"cluster": {"disk": "strict"}}`)}
	plan := run.Plan{Injections: []run.Injection{
		{Kind: run.KindIsolate, At: time.Second, Until: 31 * time.Second}, {Kind: run.KindCrash, At: 2 * time.Hour},
	}}
	for _, test := range []struct {
		disk    string
		fault   run.Kind
		atLeast time.Duration
		want    bool
	}{
		{"strict", run.KindIsolate, 30 * time.Second, true},
		{"ext4", run.KindIsolate, 0, false},
		{"", run.KindIsolate, 31 * time.Second, false},
		{"", run.KindCrash, 0, false},
		{"", run.KindPause, 0, false},
	} {
		r.Known.Failures = []run.KnownFailure{{
			Name: "a", Kind: "wrong", Properties: []string{"durable"}, Disk: test.disk,
			Since: run.EarlierFault{Faults: []run.Kind{test.fault}, AtLeast: test.atLeast},
		}}
		verdicts := []verdict.Verdict{
			violation(verdict.Durable, incident.Of(verdict.Wrong, verdict.Evidence{T: time.Hour})),
		}
		incident.MarkKnown(history.Input{Run: r, Plan: plan}, verdicts)
		assert.Equal(t, test.want, verdicts[0].Known, "%+v", test)
	}
}

func TestAKnownFailureCanLimitItsNodes(t *testing.T) {
	r := run.Run{Machines: []run.Machine{{Name: "n1", Role: "node"}}}
	r.Known.Failures = []run.KnownFailure{{Name: "a", Kind: "stuck", Properties: []string{"no-loss"}, MaxNodes: new(0)}}
	for viewer, want := range map[string]bool{"watcher-1": true, "n1": false} {
		verdicts := []verdict.Verdict{
			violation(verdict.NoLoss, incident.Of(verdict.Stuck, verdict.Evidence{Node: viewer})),
		}
		incident.MarkKnown(history.Input{Run: r}, verdicts)
		assert.Equal(t, want, verdicts[0].Known, viewer)
	}
}

func TestAKnownFailureCanNeedALineOfALog(t *testing.T) {
	in := history.Input{Logs: map[string][]run.LogLine{"n1": {{T: time.Minute, Text: "info: applying snapshot 7"}}}}
	in.Run.Machines = []run.Machine{{Name: "n1", Role: "node"}, {Name: "n2", Role: "node"}}
	for _, test := range []struct {
		text, viewer string
		at           time.Duration
		want         bool
	}{
		{"applying snapshot", "n1", time.Hour, true},
		{"applying snapshot", "watcher-1", time.Hour, true},
		{"applying snapshot", "n2", time.Hour, false},
		{"applying snapshot", "n1", time.Second, false},
		{"sending snapshot", "n1", time.Hour, false},
	} {
		in.Run.Known.Failures = []run.KnownFailure{
			{Name: "a", Kind: "wrong", Properties: []string{"durable"}, Logged: test.text},
		}
		verdicts := []verdict.Verdict{
			violation(verdict.Durable, incident.Of(verdict.Wrong, verdict.Evidence{T: test.at, Node: test.viewer})),
		}
		incident.MarkKnown(in, verdicts)
		assert.Equal(t, test.want, verdicts[0].Known, "%+v", test)
	}
}

// The joined incident describes the delay that exceeds its bound by more, which is the shorter one here.
func TestAtMostLimitsEachDelayOfAJoinedIncident(t *testing.T) {
	late := func(lasted, limit time.Duration) verdict.Incident {
		return verdict.Incident{
			Kind: verdict.Late, Viewers: []string{"n1"}, To: time.Minute, Duration: lasted,
			Bound: &verdict.Bound{Limit: limit},
		}
	}
	for atMost, want := range map[time.Duration]bool{15 * time.Second: false, 25 * time.Second: true} {
		r := run.Run{Known: run.Known{Failures: []run.KnownFailure{
			{Name: "a", Kind: "late", Properties: []string{"durable"}, AtMost: atMost},
		}}}
		verdicts := []verdict.Verdict{incident.Complete(violation(verdict.Durable,
			late(25*time.Second, 20*time.Second), late(10*time.Second, 2*time.Second)))}
		require.Len(t, verdicts[0].Incidents, 1)
		incident.MarkKnown(history.Input{Run: r}, verdicts)
		assert.Equal(t, want, verdicts[0].Known, atMost)
		unlike := verdicts[0].Incidents[0].Unlike
		if want {
			assert.Empty(t, unlike)
		} else {
			assert.Equal(t, "It is not the known failure a, whose at_most of 15 s is less than its 25.0 s.", unlike)
		}
	}
}

func TestASubjectMayEndInAStar(t *testing.T) {
	for subject, want := range map[string]bool{"no log: *": true, "no log: ": false, "no disk: *": false, "*": false} {
		r := run.Run{Known: run.Known{Failures: []run.KnownFailure{
			{Name: "a", Kind: "wrong", Properties: []string{"running"}, Subject: subject},
		}}}
		verdicts := []verdict.Verdict{
			violation(verdict.Running, incident.About("no log: bad sum", verdict.Wrong, verdict.Evidence{})),
		}
		incident.MarkKnown(history.Input{Run: r}, verdicts)
		assert.Equal(t, want, verdicts[0].Known, subject)
	}
}
