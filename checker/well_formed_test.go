package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestWellFormed(t *testing.T) {
	answers := func(status int, malformed bool) *sketch {
		return ephemeralSketch(100).does("c1", model.Query, "n1", 20, 21, model.Fail, func(_, answer *model.Record) {
			answer.Status, answer.Malformed, answer.Error = status, malformed, "no hosts"
		})
	}
	checkExamples(t, WellFormed, []example{
		{"a fault is no excuse", answers(200, true).fault(run.KindIsolate, 15, 30), Violated, "status 200: no hosts"},
		{"an answer that broke off", answers(200, false), Undecided, ""},
		{"a success", ephemeralSketch(9).does("c1", model.Query, "n1", 1, 2, model.OK, func(_, answer *model.Record) {
			answer.Status = 200
		}), Holds, "1 answer"},
		{"only errors", answers(500, false), Undecided, ""},
	})
}
