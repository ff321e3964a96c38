package checker

import (
	"testing"

	"github.com/stretchr/testify/assert"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

var leaderModes = []model.ReadMode{model.ReadLinearizable, model.ReadLeader}

// looksUp adds a look-up at n1 in each second. Those in the period of the outage fail.
func (s *sketch) looksUp(mode model.ReadMode, from, to float64, outage ...float64) *sketch {
	for t := from; t <= to; t++ {
		phase := model.OK
		if len(outage) > 0 && outage[0] <= t && t < outage[1] {
			phase = model.Fail
		}
		s.does("c-"+string(mode), model.Query, "n1", t, t+0.1, phase, func(invoked, _ *model.Record) {
			invoked.Read = mode
		})
	}
	return s
}

func TestAnEphemeralLookUpThroughTheLeaderNeedsAMajority(t *testing.T) {
	without := func(killed ...string) *sketch {
		return ephemeralSketch(150).fault(run.KindKill, 30, 90).on(killed...).observes("n1", 0, 150)
	}
	const outage = "no query request succeeded at n1"
	for _, mode := range leaderModes {
		checkExamples(t, Available, []example{
			{"without a majority", without("n2", "n3").looksUp(mode, 1, 149, 30, 91), Holds, ""},
			{"with one", without("n3").looksUp(mode, 1, 149, 30, 91), Violated, outage},
			{"after its return", without("n2", "n3").looksUp(mode, 1, 149, 30, 140), Violated, outage},
		})
	}
	checkExamples(t, Available, []example{
		{"a local one needs none", without("n2", "n3").looksUp(model.ReadLocal, 1, 149, 30, 91), Violated, outage},
	})
}

func TestLocalLookUpsHideNoOutageOfOthers(t *testing.T) {
	for _, mode := range leaderModes {
		s := ephemeralSketch(100).looksUp(model.ReadLocal, 1, 99).looksUp(mode, 1, 99, 30, 90)
		assert.Equal(t, "60.1 s", s.impacts()["read_outage"], mode)
	}
}

func TestTheLeadersListsDoNotShortenTheLapseOfANode(t *testing.T) {
	a := instance(1, "1")
	b := instance(2, "1")
	for _, mode := range leaderModes {
		s := provides(60, a, b).deregisters("c2", b, 20, 20.1).observes("n1", 2, 50, a, b).observes("n1", 50, 60, a)
		alone := s.impacts()["dead_listed"]
		for t := 21.2; t < 60; t += 3 {
			s.reads("c3", "n1", mode, t, t+0.1, s.ofKind([]model.Instance{a})...)
		}
		assert.NotEmpty(t, alone)
		assert.Equal(t, alone, s.impacts()["dead_listed"], mode)
	}
}

func TestAnEphemeralLookUpThroughTheLeaderMustListLiveInstances(t *testing.T) {
	a := instance(1, "1")
	for _, mode := range leaderModes {
		empty := func() *sketch { return provides(60, a).reads("c3", "n1", mode, 30, 30.1) }
		checkExamples(t, NoLoss, []example{
			{"observed", empty().allObserve(2, 60, a), Violated, "does not list"},
			{"without observers", empty(), Violated, "does not list"},
		})
	}
}
