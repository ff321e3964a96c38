package checker

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"muster/checker/account"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// stopsAt20 has persistent writes succeed until 20 s, and fail at the given nodes from then to the end.
func stopsAt20(nodes ...string) *sketch {
	s := persistentSketch().leadsTerm("n1", 0.5, 2).allObserve(1, 99).acceptsWrites("n1", 1, 20)
	for _, node := range nodes {
		s.failsWrites(node, 20, 99)
	}
	return s
}

// losingLeaders slows all links from 20 s on. Then no leader stays in office for a second.
func (s *sketch) losingLeaders(delay time.Duration) *sketch {
	s.onLinks(run.KindSlowLink, 20, 0, "n1", "n2", "n3").with(delayed(delay)).becomes(20.5, "n1", "follower")
	for t := 23.0; t < 99; t += 3 {
		s.leadsTerm("n2", t, t).becomes(t+0.5, "n2", "follower")
	}
	return s
}

// electingWithin gives the system the traits of muster's node, and has its nodes log an election timeout.
func (s *sketch) electingWithin(milliseconds float64) *sketch {
	for _, e := range s.in.Events {
		e.Attributes["election_timeout_ms"] = milliseconds
	}
	return s.promising()
}

func TestAPathThatStopsForGoodNeverPasses(t *testing.T) {
	const ms = time.Millisecond
	all := func() *sketch { return stopsAt20("n1", "n2", "n3") }
	searched := all()
	searched.in.Run.Scenario = "explored"
	for name, c := range map[string]struct {
		sketch *sketch
		want   Outcome
	}{
		"a leader is promised":     {all().losingLeaders(350 * ms).electingWithin(1000), Violated},
		"the links are too slow":   {all().losingLeaders(400 * ms).electingWithin(1000), Undecided},
		"the timeout is too short": {all().losingLeaders(300 * ms).electingWithin(500), Undecided},
		"no leader is promised":    {all().losingLeaders(260 * ms), Undecided},
		"the links are impaired":   {all().losingLeaders(5000 * ms), Undecided},
		"one link is cut":          {all().onLinks(run.KindPartition, 20, 0, "n1", "n2"), Undecided},
		"all disks are full":       {all().fault(run.KindFullDisk, 20, 0).on("n1", "n2", "n3"), Undecided},
		"the clients are cut off":  {all().onLinks(run.KindIsolate, 20, 0, "clients", "n1", "n2", "n3"), Undecided},
		"a search leaves it out":   {searched, Undecided},
		"the node is unknown":      {stopsAt20("").losingLeaders(260 * ms), Undecided},
		"a tolerance excuses them": {all().losingLeaders(1000 * ms).tolerating(PeerTimeout), Undecided},
	} {
		verdicts, figures := c.sketch.accounted(t, OneLeader)
		v := verdictOn(t, verdicts, Available)
		assert.Equal(t, c.want, v.Outcome, "%s: %s", name, v)
		assert.False(t, v.AsExpected(), name)
		for _, o := range callLapses(figures) {
			assert.NotContains(t, []account.Standing{account.ByDesign, account.WithinBound}, o.Standing, name)
		}
	}
}

func TestAnOutageWithoutAMajorityIsByDesign(t *testing.T) {
	for name, s := range map[string]*sketch{
		"two nodes are down": stopsAt20("n1", "n2", "n3").fault(run.KindKill, 20, 0).on("n2", "n3"),
		"each node is alone": stopsAt20("n1", "n2", "n3").onLinks(run.KindPartition, 20, 0, "n1", "n2", "n3").
			onLinks(run.KindPartition, 20, 0, "n2", "n3"),
		"only a dead node is asked": stopsAt20("n3").fault(run.KindKill, 20, 0).on("n3"),
	} {
		verdicts, figures := s.accounted(t, OneLeader)
		assert.False(t, slices.ContainsFunc(verdicts, func(v Verdict) bool { return v.Property == Available }), name)
		assert.NotEmpty(t, callLapses(figures), name)
		for _, o := range callLapses(figures) {
			assert.Equal(t, account.ByDesign, o.Standing, name)
		}
	}
}

func TestALeaderThatNeverTakesOverEndsNoVacancy(t *testing.T) {
	impacts := stopsAt20("n1").losingLeaders(time.Second).impacts()
	assert.Contains(t, impacts["leaderless"], "79.5 s")
	assert.Equal(t, "26", impacts["elections"])

	served := stopsAt20().losingLeaders(time.Second).acceptsWrites("n2", 20, 99).impacts()
	assert.Contains(t, served["leaderless"], "2.5 s")
}

func TestAClientMustOutwaitALostOwner(t *testing.T) {
	timesOut := func(timeout, seconds float64, period time.Duration) *sketch {
		s := oneLinkCut(ephemeralSketch(250)).with(func(s *run.Injection) { s.Period = period }).
			allObserve(0, 250).promising()
		s.in.Run.Details = fmt.Appendf(nil, `{"load": {"timeout_ns": %d}}`, at(timeout))
		for t := 50.0; t < 70; t += 2 {
			s.does("c2", model.Register, "n2", t, t+seconds, model.Unknown, func(r, _ *model.Record) {
				r.Instance = new(instance(2, "1"))
			})
		}
		return s.accepts("c2", "n2", model.Register, 72)
	}
	checkExamples(t, Available, []example{
		{"it gives up first", timesOut(1, 1, 4*time.Second), Holds, "with a load.timeout of only 1 s"},
		{"it waits for long enough", timesOut(1.5, 1.5, 4*time.Second), Violated, "at n2"},
		{"it fails before its timeout", timesOut(1, 0.5, 4*time.Second), Violated, "at n2"},
		{"the node has noticed the cut", timesOut(1, 1, 0), Violated, "at n2"},
	})
}

func TestCallsBeforeTheFirstStartAreInNoFigure(t *testing.T) {
	s := persistentSketch().logs(3, "n1", run.EventNodeReady, nil).failsWrites("n1", 1, 3).acceptsWrites("n1", 3, 20)
	assert.Equal(t, "0", s.impacts()["failed_calls"])
	assert.Equal(t, "2", s.failsWrites("n1", 20, 21).impacts()["failed_calls"])
}
