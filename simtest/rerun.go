package simtest

import (
	"context"
	"strings"
	"testing"

	"muster/internal/runner/rerun"
	"muster/sim/guest"
	"muster/simtest/simtestcore"
)

// recordFile returns where the record of a saved seed or case is: 7.rerun for the seed 7, and 7.json.rerun for 7.json.
func recordFile(saved string) string { return saved + ".rerun" }

// saveRecord saves what repeats a failure on an edited program, beside its saved seed or case. The record and
// the seed's file together have at most limit bytes.
func (a *attempt) saveRecord(t testing.TB, saved string, failed simtestcore.Result, limit int) {
	t.Helper()
	if !failed.Closed || len(failed.Built) == 0 {
		return
	}
	var sites []string
	for _, f := range failed.Actual.Faults() {
		sites = append(sites, f.Sites()...)
	}
	record := failed.Record(t.Context())
	record.SetDelays(failed.Delays)
	limit -= len(a.command() + "\n")
	if note, err := record.Save(recordFile(saved), limit, sites, failed.Dependencies); err != nil {
		t.Logf("saving the record of the run: %v", err)
	} else if note != "" {
		t.Log(note)
	}
}

// adapt prepares a recorded case for the present programs, which may have been edited. It updates the lines that the
// case's faults name, and returns a sentence for each that has moved. record may be nil.
func adapt(ctx context.Context, record *rerun.Record, c *simtestcore.Case) (plan rerun.Plan, moved []string) {
	if record == nil {
		return plan, nil
	}
	var present []guest.Program
	for _, name := range record.Names {
		if strings.Contains(name, "@") {
			continue // a release cannot be edited
		}
		if loaded, err := load(ctx, name); err == nil { // otherwise the test reports it, if it still boots that program
			present = append(present, loaded.Guest())
		}
	}
	plan = record.Plan(ctx, present)
	for _, phase := range c.Phases {
		for i := range phase.Faults {
			moved = append(moved, plan.Aim(&phase.Faults[i].Fault)...)
		}
	}
	return plan, moved
}

// executeSaved is like executeSeed, for a case that may have a record beside the file saved. It logs whether the run
// has stayed the same.
func (s *session) executeSaved(
	t *testing.T, a *attempt, c simtestcore.Case, saved string,
) (r simtestcore.Result, first bool) {
	t.Helper()
	record, err := rerun.Read(recordFile(saved))
	if err != nil {
		a.blameless = true
		s.explain()
		t.Fatal(err)
	}
	plan, moved := adapt(t.Context(), record, &c)
	for _, sentence := range moved {
		t.Log(sentence)
	}
	if r, first = s.executeSeed(t, a, c, plan.Follow); record != nil && r.Closed {
		sentence, _ := record.Compare(r.Fingerprint)
		t.Log("compared with the saved failure, " + sentence)
	}
	return r, first
}
