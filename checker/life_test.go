package checker

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/checker/life"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// lifeOf returns the lines of the one instance with a name.
func lifeOf(t *testing.T, s *sketch, name string) (lines []string) {
	lives, faults := Lives(s.input())
	found, err := lives.Find(name)
	require.NoError(t, err)
	require.Len(t, found, 1)
	for _, e := range life.Folded(lives.Of(found[0], faults)) {
		lines = append(lines, fmt.Sprintf("%.1f %s", e.T.Seconds(), e))
	}
	return lines
}

func TestALifeHasEveryCallAndChange(t *testing.T) {
	first, second, other := instance(1, "1"), instance(1, "2"), instance(2, "1")
	s := ephemeralSketch(70).registers("e1", first, 1, 1.1).registers("e2", other, 1, 1.1)
	for _, sent := range []float64{5, 10, 15, 25, 30} {
		s.writes("e1", model.Heartbeat, first, sent, sent+0.1, model.OK)
	}
	s.writes("e1", model.Heartbeat, first, 20, 23, model.Unknown).writes("e1", model.Heartbeat, first, 35, 37, model.OK)
	s.fault(run.KindPause, 19, 24).event("e1", model.ClientSilent, 40).event("e1", model.ClientResumed, 50)
	s.event("e2", model.ClientSilent, 41).writes("e1", model.Register, second, 51, 51.1, model.Fail)
	s.writes("e1", model.Deregister, first, 60, 0, "")
	s.observes("n2", 0, 1).observes("n2", 2, 44, first, other).observes("n2", 45, 54, sick(first))
	s.observes("n2", 55, 69)
	want := []string{
		`1.0 e1's registration to n1 (weight 1 {version: "1"}) succeeded in 0.1 s`,
		`2.0 n2 lists it with weight 1 {version: "1"}`,
		"5.0 e1's 3 heartbeats to n1 succeeded, each within 0.1 s; the last was at 15.000 s",
		"19.0 n1 was paused from 19.0 s to 24.0 s",
		"20.0 e1's heartbeat to n1 ended with an unknown outcome after 3 s",
		"24.0 The fault “pause n1” ended",
		"25.0 e1's 2 heartbeats to n1 succeeded, each within 0.1 s; the last was at 30.000 s",
		"35.0 e1's heartbeat to n1 succeeded in 2 s",
		"40.0 e1 fell silent until 50.0 s",
		`45.0 n2 lists it with weight 1 {version: "1"} unhealthy`,
		"50.0 e1 resumed",
		`51.0 e1's registration to n1 (weight 1 {version: "2"}) failed after 0.1 s`,
		"55.0 n2 does not list it",
		"60.0 e1's deregistration to n1 ended with an unknown outcome after 10 s (no answer before the run ended)",
	}
	for _, name := range []string{"10.0.0.1:80", "10.0.0.1:80#DEFAULT", "10.0.0.1", "e1"} {
		require.Equal(t, want, lifeOf(t, s, name), name)
	}
}

func TestALifeHasTheRequestsOfScripts(t *testing.T) {
	s := ephemeralSketch(10).registers("e1", instance(1, "1"), 1, 1.1)
	for n, ip := range []string{"10.0.0.1", "10.0.0.11"} {
		s.does("script", model.Send, "n2", float64(2+n), 4, model.OK, func(invoked, _ *model.Record) {
			invoked.Names = []string{"DELETE /instance?port=80&ip=" + ip}
		})
	}
	require.Equal(t, []string{"2.0 script's request to n2 (DELETE /instance?port=80&ip=10.0.0.1) succeeded in 2 s"},
		lifeOf(t, s, "10.0.0.1:80")[1:])
}

func TestALifeHasTheHeartbeatsThatAClientSkipped(t *testing.T) {
	i := instance(1, "1")
	s := ephemeralSketch(48).underLoad(`{"variety": {"lapses": true}}`).registers("e1", i, 1, 1.1)
	s.writes("e1", model.Heartbeat, i, 5, 5.1, model.OK).writes("e1", model.Heartbeat, i, 45, 45.1, model.OK)
	require.Contains(t, lifeOf(t, s, "e1"), "5.1 e1 sent no heartbeat until 45.0 s")
}

func TestAnInstanceThatNobodyRegisteredHasALife(t *testing.T) {
	s := persistentSketch().observes("n3", 5, 9, instance(7, "1"))
	require.Equal(t, []string{`5.0 n3 lists it with weight 1 {version: "1"}`}, lifeOf(t, s, "10.0.0.7:80"))
}

func TestAnUnknownInstanceGetsTheNearestNames(t *testing.T) {
	s := persistentSketch()
	lives, _ := Lives(s.input())
	_, err := lives.Find("10.0.0.1:80")
	require.ErrorContains(t, err, "the run has no instances")
	for n := range 40 {
		s.registers("p1", instance(100+n, "1"), float64(n), float64(n)+0.5)
	}
	lives, _ = Lives(s.registers("p1", instance(254, "1"), 50, 51).input())
	_, err = lives.Find("10.0.0.254:8")
	require.Regexp(t, `^unknown instance "10.0.0.254:8"; the run has .*, 10.0.0.254:80 and 31 others$`, err.Error())
}

func TestAViolationNamesTheTroublesOfItsInstance(t *testing.T) {
	first, second, other := instance(1, "1"), instance(1, "2"), instance(2, "1")
	s := ephemeralSketch(80).registers("e1", first, 1, 1.1).registers("e2", other, 1, 1.1)
	s.event("e1", model.ClientSilent, 2).event("e1", model.ClientResumed, 4)
	s.writes("e1", model.Register, first, 4.2, 4.8, model.Unknown)
	for _, sent := range []float64{6, 7, 8} { // they must not crowd out the registration
		s.writes("e1", model.Heartbeat, first, sent, sent+0.5, model.Unknown)
	}
	s.writes("e1", model.Heartbeat, first, 9, 9.1, model.Fail)
	s.writes("e2", model.Heartbeat, other, 9, 9.5, model.Unknown)
	s.registers("e1", second, 11, 11.1).heartbeats("e1", second, 15, 80).heartbeats("e2", other, 5, 80)
	s.writes("e1", model.Heartbeat, second, 61, 62, model.Unknown) // after the violation
	s.allObserve(12, 39, second, other).allObserve(40, 79, instance(1, "never written"), other)

	verdicts := Judge(t.Context(), s.input(), map[verdict.Property]verdict.Outcome{verdict.AsWritten: verdict.Holds})
	before := Incidents(verdicts)[0].Before
	require.Equal(t, "10.0.0.1:80", before.Instance)
	require.Equal(t, []verdict.Event{
		{T: at(2), Text: "At 2.0 s, e1 fell silent until 4.0 s."},
		{T: at(4.2), Text: `At 4.2 s, e1's registration to n1 (weight 1 {version: "1"}) ended with an unknown ` +
			"outcome after 0.6 s."},
		{T: at(8), Text: "At 8.0 s, e1's heartbeat to n1 ended with an unknown outcome after 0.5 s."},
		{T: at(9), Text: "At 9.0 s, e1's heartbeat to n1 failed after 0.1 s."},
	}, before.Troubles)
}
