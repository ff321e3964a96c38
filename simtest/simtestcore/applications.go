package simtestcore

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// Applications is what a test has recorded of the providers and consumers of its services.
type Applications struct {
	// Events are in the order of time.
	Events []model.Record
	// Blockage is set if the test has ended while a provider or a consumer was out of date.
	Blockage *run.Blockage
}

// addedTo returns a run with the events, and with the roles that they show. A machine with both roles is a provider.
func (a Applications) addedTo(in checker.Input) checker.Input {
	if len(a.Events) == 0 {
		return in
	}
	roles := map[string]string{}
	for _, e := range a.Events {
		switch e.Call {
		case model.ProviderStarted:
			roles[e.Client] = run.RoleProvider
		case model.ConsumerStarted:
			roles[e.Client] = cmp.Or(roles[e.Client], run.RoleConsumer)
		}
	}
	in.Run.Machines = slices.Clone(in.Run.Machines)
	for i, m := range in.Run.Machines {
		in.Run.Machines[i].Role = cmp.Or(roles[m.Name], m.Role)
	}
	records := slices.Concat(in.History.Records, a.Events)
	slices.SortStableFunc(records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	in.History.Records, in.History.Header.Nodes = records, in.Run.Nodes()
	in.Run.HistoryRecords, in.Run.ApplicationBlockage = len(records), a.Blockage
	return in
}

// JudgeRecovery returns the verdicts on verdict.Listed and verdict.Pushed. The applications must be those of one
// service, with the polls of one call of Recovers. limit is that call's duration, and test is the test's name.
func (r Result) JudgeRecovery(ctx context.Context, test string, limit time.Duration) []verdict.Verdict {
	in := r.Applications.addedTo(r.input(test, ""))
	in.Bounds.Recover = limit
	expected := map[verdict.Property]verdict.Outcome{verdict.Listed: verdict.Holds, verdict.Pushed: verdict.Holds}
	return slices.DeleteFunc(checker.Judge(ctx, in, expected), func(v verdict.Verdict) bool {
		return expected[v.Property] == ""
	})
}

// DiscoveryFigures returns a line with the figures dead_listed and live_missing, as the test's run folder has them.
func (r Result) DiscoveryFigures(test string) string {
	impacts := checker.Measure(r.Applications.addedTo(r.input(test, ""))).Impacts
	var figures []string
	for _, name := range []verdict.Property{"dead_listed", "live_missing"} {
		value := "not measured"
		if at := slices.IndexFunc(impacts, func(i verdict.Impact) bool { return i.Name == name }); at >= 0 {
			value = impacts[at].String()
		}
		figures = append(figures, string(name)+" "+value)
	}
	return "discovery: " + strings.Join(figures, ", ")
}
