package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func TestSteady(t *testing.T) {
	const hasty = `{"load": {"timeout_ns": 250000000}}`
	leads := map[string]any{"state": "leader", "term": 2.0}
	calm := func() *sketch {
		return ephemeralSketch(100).allObserve(90, 99).
			logs(0, "n1", run.EventNodeStart, map[string]any{"node": "a:1"}).logs(1, "n1", run.EventRaftState, leads)
	}
	answers := func(call model.Call, status int, after float64) *sketch {
		return calm().does("c1", call, "n2", 60, 60+after, model.Fail, func(request, answer *model.Record) {
			request.Instance, answer.Status = new(instance(1, "a")), status
			if status == 500 {
				answer.Phase = model.Unknown
			}
		})
	}
	elects := func() *sketch { return calm().logs(60, "n2", run.EventRaftState, leads) }
	marks := func(state string) *sketch {
		return calm().logs(60, "n2", run.EventMemberState, map[string]any{"member": "a:1", "state": state})
	}
	fails := func() *sketch { return answers(model.Register, 500, 0.1) }
	checkExamples(t, Steady, []example{
		{"nothing fails", calm(), Holds, ""},
		{"nothing is asked", ephemeralSketch(100), Undecided, ""},
		{"one error", fails(), Violated, "n2 failed a valid register request"},
		{"during the start", calm().does("c1", model.Query, "n2", 1, 4, model.Fail, func(_, _ *model.Record) {}),
			Holds, ""},
		{"long after a fault", fails().fault(run.KindIsolate, 10, 20), Violated, ""},
		{"long after a death", fails().fault(run.KindKill, 10, 0), Violated, ""},
		{"soon after a fault", fails().fault(run.KindKill, 30, 45), Holds, ""},
		{"under delays", fails().fault(run.KindPreempt, 10, 62), Holds, ""},
		{"a refused registration", answers(model.Register, 400, 0.1), Violated, ""},
		{"a refused update", answers(model.Update, 404, 0.1), Holds, ""},
		{"a failed update", answers(model.Update, 500, 0.1), Violated, ""},
		{"an unknown instance", answers(model.Heartbeat, 200, 0.1), Holds, ""},
		{"a request that hangs", answers(model.Query, 0, 3), Violated, ""},
		{"a short timeout", under(hasty, answers(model.Query, 0, 0.25)), Holds, ""},
		{"a reset", under(hasty, answers(model.Query, 0, 0.01)), Violated, ""},
		{"a list that breaks off", answers(model.Query, 200, 0.01), Violated, ""},
		{"an election", elects(), Violated, "n2 won an election"},
		{"a failover", elects().fault(run.KindKill, 59, 62), Holds, ""},
		{"a transfer", elects().does("m", model.TransferLeader, "n1", 59, 59.5, model.OK, func(_, _ *model.Record) {}),
			Holds, ""},
		{"a suspicion", marks("SUSPICIOUS"), Violated, "n2 marked n1 as SUSPICIOUS"},
		{"of a dead member", marks("DOWN").fault(run.KindKill, 10, 0), Holds, ""},
		{"its end", marks("UP"), Holds, ""},
	})
}
