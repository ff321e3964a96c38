package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestOneRefusedWordingIsAViolation(t *testing.T) {
	const varied = `{"load": {"variety": {"omissions": true}}}`
	refused := func(details string, status int) *sketch {
		s := ephemeralSketch(100).allObserve(90, 100)
		s.does("c1", model.Query, "n1", 20, 20.1, model.Fail, func(_, answer *model.Record) { answer.Status = status })
		return under(details, s)
	}
	checkExamples(t, Available, []example{
		{"in a calm cluster", refused(varied, 400), Violated, "n1 refused a valid query request"},
		{"during a failover", refused(varied, 400).fault(run.KindKill, 15, 30).on("n2"), Holds, ""},
		{"another error", refused(varied, 503), Holds, ""},
		{"with one wording", refused(`{"load": {}}`, 400), Holds, ""},
	})
}
