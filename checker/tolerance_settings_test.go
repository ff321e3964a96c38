package checker

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// ofDesigns returns all tolerances but those of settings, which apply without any fault.
func ofDesigns() []Tolerance {
	return slices.DeleteFunc(Tolerances(), func(name Tolerance) bool {
		return slices.Contains([]Tolerance{NoExpiry, SuspendedExpiry, KeptServices, ColdStart}, name)
	})
}

// keepsSilent has all nodes list the subject to the end, although its client dies at once. Another is deregistered.
func keepsSilent() *sketch {
	return ephemeralSketch(100).registers("c1", subject, 1, 1.1).registers("c2", bystander, 1, 1.1).
		deregisters("c2", bystander, 5, 5.1).allObserve(90, 91, sick(subject))
}

func (s *sketch) withMaxLease(limit time.Duration) *sketch {
	s.in.Bounds.MaxLease = limit
	return s
}

// keepsEmpty has a service listed long after it was created, although it never had an instance.
func keepsEmpty() *sketch {
	return ephemeralSketch(300).sets(model.CreateService, 1, 0.5).listsServices(8, "ephemeral-1").
		listsServices(200, "ephemeral-1")
}

// startsAlone has n3 restart while it is cut off, from 20 s to 80 s.
func (s *sketch) startsAlone() *sketch {
	return s.onLinks(run.KindIsolate, 20, 80, "n3", "n1", "n2").fault(run.KindKill, 29, 30).on("n3")
}

func TestANodeStaysColdIfItsPeersDieSoonAfterACommonStart(t *testing.T) {
	losesPeers := func(at float64) *sketch {
		return refusing("n1", 100).fault(run.KindCrash, 15, 16).on("n1", "n2", "n3").
			fault(run.KindKill, at, 0).on("n2", "n3").tolerating(ColdStart)
	}
	require.Contains(t, losesPeers(19).judged(t, Available).Reason, "allowed: cold-start")
	require.Equal(t, Violated, losesPeers(40).judged(t, Available).Outcome)
}

func TestAnExceptedPropertyIsJudgedWithoutTheGrantedTolerances(t *testing.T) {
	s := under(`{"granted": {"tolerances": ["no-expiry"], "except": ["expiry"]}}`, keepsSilent()).tolerating(NoExpiry)
	require.Equal(t, Violated, s.judged(t, Expiry).Outcome)
	require.Contains(t, s.judged(t, NoGhost).Reason, "allowed: no-expiry")
}

func TestAToleranceThatTheScenarioListsHasNoException(t *testing.T) {
	const scenario = `{"tolerances": ["no-expiry"], "granted": {"tolerances": ["no-expiry"], "except": ["no-ghost"]}}`
	require.Contains(t, under(scenario, keepsSilent()).tolerating(NoExpiry).judged(t, NoGhost).Reason,
		"allowed: no-expiry")
}

func TestNoExpiryMovesOnlyTheDeadline(t *testing.T) {
	removed := func(when float64) *sketch {
		return ephemeralSketch(100).registers("c1", subject, 1, 1.1).allObserve(2, 15, subject).allObserve(when, 91).
			tolerating(NoExpiry)
	}
	checkExamples(t, Expiry, []example{
		{"after the lease", removed(60), Holds, ""},
		{"before its end", removed(20), Violated, "rules that out until 30"},
	})
}
