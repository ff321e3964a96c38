package checker

import (
	"net/http"
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// failsEvery has a node get a request every second, and fail every nth.
func (s *sketch) failsEvery(n int, node string, call model.Call, from, to float64) *sketch {
	for i := 0; from+float64(i) <= to; i++ {
		if t := from + float64(i); i%n == 0 {
			s.failsEach(node, call, t, t)
		} else {
			s.accepts("c1", node, call, t)
		}
	}
	return s.accepts("c1", node, call, to+1)
}

func TestCallsThatKeepFailingNowAndThen(t *testing.T) {
	const write = model.Register
	calm := func() *sketch { return persistentSketch().allObserve(0, 100) }
	cut := func() *sketch { return calm().fault(run.KindIsolate, 10, 0) }
	losesOne := func(s *sketch, times ...float64) *sketch {
		for _, t := range times {
			s.recovers("n2", write, t, t)
		}
		return s
	}
	refusedTwice := func(s *sketch) *sketch {
		for _, t := range []float64{20, 40} {
			s.does("c9", write, "n2", t, t+0.1, model.Fail, func(invoked, completed *model.Record) {
				invoked.Instance = new(subject)
				completed.Status = 400
			}).does("c9", write, "n2", t+1, t+1.1, model.OK, func(r, _ *model.Record) { r.Instance = new(subject) })
		}
		return s
	}
	checkExamples(t, Available, []example{
		{"every second write", calm().failsEvery(2, "n2", write, 20, 60), Violated,
			"4 of 7 persistent writes and updates failed at n2 from 20.000 s to 26.100 s"},
		{"every fifth", calm().failsEvery(5, "n2", write, 20, 60), Violated, "at n2"},
		{"every twentieth", calm().failsEvery(20, "n2", write, 20, 90), Violated, "at n2"},
		{"it recovers in between", calm().failsEvery(21, "n2", write, 20, 90), Holds, "4 calls failed"},
		{"reads", calm().failsEvery(5, "n2", model.Query, 20, 60), Violated, "local reads failed at n2"},
		{"in the majority during a fault", cut().failsEvery(5, "n2", write, 40, 90), Violated, "at n2"},
		{"in the minority", cut().failsEvery(5, "n1", write, 40, 90), Holds, ""},
		{"one burst", calm().failsEvery(2, "n2", write, 20, 25), Holds, "3 calls failed"},
		{"two losses", losesOne(calm(), 20, 40), Violated, "2 of 3"},
		{"over a minute apart", losesOne(calm(), 20, 85), Holds, ""},
		{"registrations of the wrong kind", refusedTwice(calm()), Holds, ""},
		{"a fault lies between them", losesOne(calm().fault(run.KindClockOffset, 50, 0), 40, 60), Holds, ""},
		{"each at another node", calm().recovers("n1", write, 20, 20).recovers("n2", write, 40, 40).
			recovers("n3", write, 60, 60), Holds, ""},
		{"different writes", losesOne(calm(), 20).recovers("n2", model.Update, 40, 40), Violated, "at n2"},
		{"reads in a minority", cut().failsEvery(5, "n1", model.Query, 40, 90), Violated, "at n1"},
		{"if reads need a majority", cut().failsEvery(5, "n1", model.Query, 40, 90).tolerating(NeedsMajority), Holds,
			"allowed: needs-majority"},
	})
}

func TestUpdatesAndWritesOfServicesMustBeServed(t *testing.T) {
	calm := func() *sketch { return persistentSketch().allObserve(0, 100) }
	cut := func() *sketch { return calm().fault(run.KindIsolate, 10, 0) }
	registered := func() *sketch { return calm().registers("c1", subject, 1, 1.1) }
	refuses := func(s *sketch, call model.Call, status int) *sketch {
		for t := 40.0; t < 60; t++ {
			s.does("c1", call, "n2", t, t+0.1, model.Fail, func(invoked, completed *model.Record) {
				if call == model.Update {
					invoked.Instance = new(subject)
				}
				completed.Status = status
			})
		}
		return s
	}
	const update, invalid = model.Update, http.StatusBadRequest
	const outage = "no update request succeeded at n2"
	checkExamples(t, Available, []example{
		{"updates never recover", cut().failsEach("n2", update, 10, 90), Violated, outage},
		{"they recover in time", cut().recovers("n2", update, 10, 38), Holds, ""},
		{"they need a majority", cut().failsEach("n1", update, 10, 90).accepts("c2", "n2", update, 95), Holds, ""},
		{"the instance was never registered", refuses(calm(), update, invalid), Holds, ""},
		{"it is deregistered", refuses(registered().deregisters("c1", subject, 20, 20.1), update, invalid), Holds, ""},
		{"it may be", refuses(registered().mayDeregister("c1", subject, 20), update, invalid), Holds, ""},
		{"the node must have it", refuses(registered(), update, invalid), Violated, outage},
		{"valid credentials are refused", refuses(calm(), update, http.StatusForbidden), Violated, outage},
		{"creations fail", calm().failsEach("n2", model.CreateService, 40, 50), Violated, "no create-service request"},
		{"deletions fail", calm().failsEach("n2", model.DeleteService, 40, 50), Violated, "no delete-service request"},
		{"a service may exist already", refuses(calm(), model.CreateService, invalid), Holds, ""},
		{"it may have expired", refuses(calm(), model.UpdateService, invalid), Holds, ""},
		{"not with an instance", refuses(registered(), model.UpdateService, invalid), Violated, "no update-service"},
	})
}
