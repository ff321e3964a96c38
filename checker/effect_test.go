package checker

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// commanded returns a sketch of a run on a target, with a pause that took effect and that a call met.
func commanded(s *sketch) *sketch {
	s.in.Run.Stage = "live"
	s.in.Run.Options = map[string]string{run.OptionCommands: "staging.yaml"}
	for _, node := range s.in.History.Header.Nodes {
		s.in.Run.Machines = append(s.in.Run.Machines, run.Machine{Name: node, Role: "node"})
	}
	return s.command(run.KindPause, 1, 2, nil).lists("c9", 1, 2.5)
}

// command adds a fault of n1 whose commands succeed after a second, and the remedy that begins at to.
func (s *sketch) command(kind run.Kind, from, to float64, links map[string][]string) *sketch {
	remedy := run.Injection{At: at(to + 0.5), Began: at(to), Kind: kind.UndoneBy()[0], HadEffect: true}
	if remedy.Kind != run.KindHeal {
		remedy.Machines = []string{"n1"}
	}
	s.in.Plan.Injections = append(s.in.Plan.Injections, run.Injection{
		At: at(from), Began: at(from), Completed: at(from + 1), Until: remedy.At, Kind: kind, Links: links,
		HadEffect: true,
		Text:      string(kind) + " n1", Machines: []string{"n1"}, Evidence: "the commands succeeded",
	}, remedy)
	return s
}

// examined returns the fault that a test has added after those of commanded.
func (s *sketch) examined() *run.Injection { return &s.in.Plan.Injections[2] }

func (s *sketch) sends(node string, call model.Call, i model.Instance, t float64, phase model.Phase) *sketch {
	i.Ephemeral = s.ephemeral
	return s.does("at-"+node, call, node, t, t+0.01, phase, func(invoked, _ *model.Record) { invoked.Instance = &i })
}

// spreads registers a new instance at a node, which some nodes list a second later.
func (s *sketch) spreads(from string, t float64, to ...string) *sketch {
	i := instance(int(t), fmt.Sprint(from, t))
	s.sends(from, model.Register, i, t, model.OK)
	for _, node := range to {
		s.observes(node, t+1, t+1.1, i)
	}
	return s
}

func (s *sketch) led(t float64, node string) *sketch {
	return s.logs(t, node, run.EventRaftState, map[string]any{"state": "leader", "term": t})
}

func (s *sketch) changed(change func(*run.Injection)) *sketch {
	change(s.examined())
	return s
}

var (
	aroundN1 = map[string][]string{"n1": {"n2", "n3"}, "n2": {"n1"}, "n3": {"n1"}}
	fromN1   = map[string][]string{"n1": {"n2", "n3"}}
	n1ToN2   = map[string][]string{"n1": {"n2"}}
)

func TestEffectOfCommands(t *testing.T) {
	const effective, assumed, refuted, short = "effective", "assumed", "refuted", "short"
	cut := func(links map[string][]string) *sketch {
		return commanded(persistentSketch()).command(run.KindCut, 10, 60, links)
	}
	ephemeral := func(links map[string][]string) *sketch {
		return commanded(ephemeralSketch(100)).command(run.KindCut, 10, 60, links)
	}
	fault := func(kind run.Kind) *sketch { return commanded(persistentSketch()).command(kind, 10, 60, nil) }
	withheld := func(s *sketch, from string, to ...string) *sketch {
		return s.spreads(from, 20, to...).spreads(from, 30, to...).spreads(from, 40, to...)
	}
	unseen := func(f *run.Injection) { f.HadEffect = false }
	clock := func(s *sketch, t float64, offset time.Duration) *sketch {
		return s.logs(t, "n1", run.EventClockRead, map[string]any{"offset_ms": float64(offset.Milliseconds())})
	}
	moves := func(t float64, by time.Duration) *sketch {
		planned := fault(run.KindClockOffset).changed(func(f *run.Injection) { f.Offset = time.Hour })
		return clock(clock(planned, 1, 0), t, by)
	}
	ahead := func() *sketch { return moves(10.5, time.Hour) }
	delayed := func(until float64) *sketch {
		s := fault(run.KindSlowLink).changed(func(f *run.Injection) { f.Delay = 100 * time.Millisecond })
		for t := 3.0; t < 60; t++ {
			took := 0.01
			if 10 < t && t < until {
				took = 0.11
			}
			s.reads("c1", "n1", model.ReadLocal, t, t+took)
		}
		return s
	}
	a := instance(1, "1")
	for name, c := range map[string]struct {
		sketch *sketch
		effect string
	}{
		"a write leaves":            {cut(aroundN1).spreads("n1", 20, "n1", "n2"), refuted},
		"a write enters":            {cut(aroundN1).spreads("n3", 20, "n1"), refuted},
		"a request is forwarded":    {ephemeral(aroundN1).spreads("n1", 20, "n3"), refuted},
		"one kind of write crosses": {withheld(cut(aroundN1), "n2", "n2").spreads("n1", 50, "n2"), short},
		"writes are withheld":       {withheld(cut(aroundN1), "n2", "n2", "n3"), effective},
		"a split brain":             {withheld(withheld(cut(aroundN1), "n1", "n1"), "n2", "n2"), effective},
		"a split brain that the polls do not see": {
			withheld(cut(aroundN1), "n1", "n1").changed(unseen), effective,
		},
		"nobody writes":             {cut(aroundN1), assumed},
		"a shorter fault is undone": {cut(aroundN1).spreads("n1", 20, "n2").healsAnother(12), refuted},
		"a write before the cut":    {cut(aroundN1).spreads("n1", 9, "n2").observes("n3", 20, 21, a), assumed},
		"a rule that comes late":    {cut(aroundN1).spreads("n1", 14, "n2"), assumed},
		"slow commands": {
			cut(aroundN1).spreads("n1", 30, "n2").changed(func(f *run.Injection) { f.Completed = at(40) }), assumed,
		},
		"an older run, early":      {cut(aroundN1).spreads("n1", 30, "n2").changed(olderRun), assumed},
		"an older run, late":       {cut(aroundN1).spreads("n1", 50, "n2").changed(olderRun), refuted},
		"a list during the undo":   {cut(aroundN1).spreads("n1", 59.2, "n2"), assumed},
		"a cut that flaps":         {cut(aroundN1).spreads("n1", 20, "n2").changed(flaps), assumed},
		"the open direction":       {cut(fromN1).spreads("n2", 20, "n1"), assumed},
		"the closed direction":     {cut(fromN1).spreads("n1", 20, "n2"), refuted},
		"a detour":                 {ephemeral(n1ToN2).led(0.5, "n1").spreads("n1", 20, "n2"), assumed},
		"a link of the leader":     {cut(n1ToN2).led(0.5, "n1").spreads("n3", 20, "n2"), refuted},
		"a link to the leader":     {cut(n1ToN2).led(0.5, "n2").spreads("n1", 20, "n3"), refuted},
		"a link between followers": {cut(n1ToN2).led(0.5, "n3").spreads("n1", 20, "n2"), assumed},
		"a new leader":             {cut(n1ToN2).led(0.5, "n1").led(12, "n3").spreads("n1", 20, "n2"), assumed},
		"a client retries on the other side": {
			cut(aroundN1).sends("n2", model.Register, a, 20, model.Unknown).
				sends("n1", model.Register, a, 21, model.OK).observes("n3", 22, 23, a).observes("n1", 22, 23, a),
			assumed,
		},
		"a heartbeat carries the instance": {
			ephemeral(aroundN1).sends("n1", model.Register, a, 20, model.OK).
				sends("n2", model.Heartbeat, instance(1, ""), 25, model.Fail).observes("n3", 26, 27, a),
			assumed,
		},
		"a paused node is silent":  {fault(run.KindPause).observes("n1", 0, 10).observes("n1", 60, 70), effective},
		"a paused node answers":    {fault(run.KindPause).observes("n1", 30, 31), refuted},
		"a killed node never left": {fault(run.KindKill).observes("n1", 0, 70), refuted},
		"a supervisor restarts a killed node": {
			fault(run.KindKill).logs(13, "n1", run.EventNodeReady, nil).observes("n1", 13, 70), short,
		},
		"a node returns just before its undo": {fault(run.KindKill).misses("n1", 11).observes("n1", 57, 70), effective},
		"a node returns halfway":              {fault(run.KindKill).misses("n1", 11).observes("n1", 35, 70), short},
		"a node leaves halfway":               {fault(run.KindKill).observes("n1", 0, 35).misses("n1", 36), short},
		"a node shuts down in steps": {
			fault(run.KindTerminate).misses("n1", 10.5).observes("n1", 11, 12).misses("n1", 13), effective,
		},
		"a pause ends halfway": {fault(run.KindPause).misses("n1", 11).observes("n1", 35, 70), short},
		"a cut ends early":     {withheld(cut(aroundN1), "n2", "n2").spreads("n2", 50, "n1"), short},
		"a cut ends just before its undo": {
			withheld(cut(aroundN1), "n2", "n2").spreads("n2", 56, "n1"), effective,
		},
		"a cut that flaps deposes a leader": {cut(aroundN1).changed(flaps).led(15, "n2"), effective},
		"a clock that is not read":          {fault(run.KindClockOffset), assumed},
		"a clock that stays right":          {clock(fault(run.KindClockOffset), 1, 0), assumed},
		"a clock moves":                     {ahead(), effective},
		"a time server corrects a clock":    {clock(ahead(), 20, 0), short},
		"and it moves again":                {clock(clock(ahead(), 20, 0), 50, time.Hour), short},
		"a clock moves too little":          {moves(10.5, 4*time.Second), assumed},
		"a clock moves backwards":           {moves(10.5, -time.Hour), assumed},
		"a clock moves late":                {moves(55, time.Hour), short},
		"another fault deposes the leader": {
			cut(aroundN1).changed(flaps).command(run.KindPause, 14, 16, nil).led(15, "n2"), assumed,
		},
		"calls are delayed":               {delayed(60), effective},
		"calls are delayed only at first": {delayed(30), assumed},
		"a disk":                          {fault(run.KindFullDisk), assumed},
	} {
		t.Run(name, func(t *testing.T) {
			in := c.sketch.input()
			got := in.indexed().Plan.Injections[2]
			require.Equal(t, c.effect == refuted, got.Refuted, got.Evidence)
			require.Equal(t, c.effect == assumed, got.Assumed, got.Evidence)
			require.Equal(t, c.effect != refuted, got.HadEffect)
			in.Plan = in.indexed().Plan
			require.Equal(t, got, in.indexed().Plan.Injections[2], "a verified plan stays as it is")
			named := slices.Contains(Measure(in).Account.Assumed, string(got.Kind)+" of n1")
			require.Equal(t, c.effect == assumed, named)

			verdicts := Judge(t.Context(), in, nil) // the other fault's effect is not enough
			require.Equal(t, c.effect != effective, verdicts[0].Outcome == Undecided, verdicts[0].Reason)
			faults := faultsOf(in)
			require.Equal(t, c.effect == refuted, strings.Contains(faults, "did not take effect"), faults)
			require.Equal(t, c.effect == assumed, strings.Contains(faults, "(assumed)"), faults)
		})
	}
}

func TestOnlyAnOptionalFaultMayBeUnseen(t *testing.T) {
	for _, isOptional := range []bool{false, true} {
		for _, pollsSawIt := range []bool{false, true} {
			s := commanded(persistentSketch()).command(run.KindIsolate, 10, 11, aroundN1)
			s.examined().HadEffect = pollsSawIt
			s.in.Run.Details = fmt.Appendf(nil,
				`{"file": "my.yaml", "plan": [{}, {}, {"fault": {"optional": %t}}, {}]}`, isOptional)
			v := verdictOn(t, Judge(t.Context(), s.input(), nil), Exercised)
			require.Equal(t, isOptional, v.Outcome == Holds, v.Reason)
		}
	}
}

// misses adds a list that a node's observer does not get.
func (s *sketch) misses(node string, t float64) *sketch {
	return s.does("observer-"+node, model.Observe, node, t, t+0.01, model.Fail, func(_, _ *model.Record) {})
}

func TestSupervisorEndsAKill(t *testing.T) {
	s := commanded(persistentSketch()).command(run.KindKill, 10, 60, nil)
	s.examined().Machines = []string{"n1", "n2", "n3"}
	s.in.Plan.Injections[3].Machines = []string{"n1", "n2", "n3"}
	s.misses("n1", 11).misses("n2", 11).misses("n3", 11).observes("n1", 13, 70).observes("n2", 30, 70)
	s.in.Objectives.FailedCalls = new(1000)
	in := s.input()
	restarts := map[string]time.Duration{}
	for _, step := range in.indexed().Plan.Injections[3:] {
		restarts[strings.Join(step.Machines, " ")] = step.At.Truncate(time.Second)
	}
	require.Equal(t, map[string]time.Duration{"n1": at(13), "n2": at(30), "n3": at(60)}, restarts)
	verdicts := Judge(t.Context(), in, nil)
	for _, v := range []Verdict{verdicts[0], verdicts[len(verdicts)-1]} {
		require.Equal(t, Undecided, v.Outcome, v.Property)
		require.Contains(t, v.Reason, "too early: n1 answered again at 13.")
	}
	require.NotNil(t, verdicts[len(verdicts)-1].Objective)
}

// healsAnother adds a heal that undoes only another fault.
func (s *sketch) healsAnother(t float64) *sketch {
	s.in.Plan.Injections = append(s.in.Plan.Injections,
		run.Injection{At: at(t), Began: at(t), Kind: run.KindHeal, HadEffect: true, IsSelective: true})
	return s
}

// A leader that keeps its role in a cut changes nothing for the polls.
func TestABugCannotRefuteACut(t *testing.T) {
	s := commanded(persistentSketch()).command(run.KindIsolate, 10, 60, aroundN1)
	s.examined().HadEffect = false
	got := s.input().indexed().Plan.Injections[2]
	require.False(t, got.Refuted, "the nodes stay to blame for what goes wrong")
	verdicts := Judge(t.Context(), s.input(), map[Property]Outcome{Exercised: Holds})
	isUndecided := func(v Verdict) bool { return v.Property == Exercised && v.Outcome == Undecided }
	require.True(t, slices.ContainsFunc(verdicts, isUndecided), "the run cannot pass")
}

func olderRun(f *run.Injection) { f.Completed = 0 }
func flaps(f *run.Injection)    { f.Period = at(4) }

func TestMustersOwnCutIsNeverInDoubt(t *testing.T) {
	s := commanded(persistentSketch()).command(run.KindIsolate, 10, 60, aroundN1).spreads("n1", 20, "n1", "n2")
	s.in.Run.Options = nil
	require.Equal(t, s.in.Plan, s.input().indexed().Plan)
}

func TestMissingFaultHidesNoBrokenConsistency(t *testing.T) {
	a := instance(1, "1")
	for name, alsoListedBy := range map[string][]string{"a split brain": nil, "no cut": {"n2"}} {
		s := commanded(persistentSketch()).command(run.KindIsolate, 10, 60, aroundN1).
			spreads("n1", 50, alsoListedBy...).sends("n1", model.Register, a, 20, model.OK).
			reads("c1", "n1", model.ReadLinearizable, 21, 21.1, a).reads("c2", "n2", model.ReadLinearizable, 22, 22.1)
		verdicts := Judge(t.Context(), s.input(), map[Property]Outcome{Linearizable: Holds})
		require.Equal(t, Violated, verdicts[0].Outcome, name)
	}
}

// Commands that cut the wrong links make the nodes look wrong, but only while they are in force.
func TestNodesAreNotBlamedForTheWrongCut(t *testing.T) {
	a := instance(1, "1")
	missing := func(from, to float64, crosses bool) Verdict {
		s := commanded(ephemeralSketch(300)).command(run.KindIsolate, 10, 100, aroundN1).
			sends("n2", model.Register, a, 3, model.OK).observes("n1", 4, 300, a).observes("n2", 4, 300, a).
			observes("n3", 4, from, a).observes("n3", from, to).observes("n3", to, 300, a)
		for beat := 5.0; beat < 300; beat += 5 {
			s.sends("n2", model.Heartbeat, a, beat, model.OK)
		}
		if crosses {
			b := instance(2, "2")
			s.sends("n1", model.Register, b, 20, model.Unknown).reads("c1", "n2", model.ReadLocal, 21, 21.1, a, b)
		}
		return Judge(t.Context(), s.input(), map[Property]Outcome{NoLoss: Holds})[0]
	}
	require.Equal(t, Violated, missing(60, 90, false).Outcome, "under the right cut")
	doubted := missing(60, 90, true)
	require.Equal(t, Undecided, doubted.Outcome, "%+v", doubted.Incidents)
	require.Equal(t, CauseFaultIdle, doubted.Cause)
	require.Equal(t, Violated, missing(220, 250, true).Outcome, "long after the heal")
	require.Equal(t, Violated, missing(60, 300, true).Outcome, "to the end")
}
