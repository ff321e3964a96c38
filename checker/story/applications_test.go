package story_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/story"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
	"muster/reports/opening"
)

var withApplications = run.Run{Lasted: 300 * time.Second, Machines: []run.Machine{
	{Name: "n1", Role: "node"}, {Name: "provider1", Address: "10.0.0.4", Role: run.RoleProvider},
	{Name: "provider2", Address: "10.0.0.5", Role: run.RoleProvider}, {Name: "consumer1", Role: run.RoleConsumer},
	{Name: "clients", Role: "workload"},
}}

// shop builds the history of a run with applications.
type shop struct{ checker.Input }

var shopService = model.Applications{Service: "shop"}.Scoped()

// newShop starts provider1 and consumer1, and cuts a machine off from 10 s to 40 s.
func newShop(cutOff string) *shop {
	s := &shop{checker.Input{Run: withApplications}}
	s.History.Header.End = s.Run.Lasted
	s.Plan.Injections = []run.Injection{{
		At: 10 * time.Second, Until: 40 * time.Second, Kind: run.KindIsolate, Text: "isolate " + cutOff,
		Machines: []string{cutOff}, HadEffect: true,
	}}
	s.add(1, "provider1", model.ProviderStarted)
	s.add(3, "consumer1", model.ConsumerStarted)
	return s
}

func (s *shop) add(second time.Duration, machine string, call model.Call, names ...string) {
	r := model.Record{
		T: second * time.Second, Client: machine, Phase: model.Event, Call: call, Names: names, Service: shopService,
	}
	if call == model.NodeListed {
		r.Client, r.Node = "observer", machine
	}
	s.History.Records = append(s.History.Records, r)
}

// polls lets n1 list some providers at each second of a period.
func (s *shop) polls(from, until time.Duration, names ...string) {
	for second := from; second < until; second++ {
		s.add(second, "n1", model.NodeListed, names...)
	}
}

// judged returns the verdict on pushed, and a line for each fault and harm.
func (s *shop) judged(t *testing.T) (verdict.Verdict, string) {
	slices.SortStableFunc(s.History.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	verdicts := checker.Judge(t.Context(), s.Input, map[verdict.Property]verdict.Outcome{verdict.Pushed: verdict.Holds})
	figures := checker.Measure(s.Input)
	table := opening.Of(s.Run, figures.Paths, figures.Account, 8)
	at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Pushed })
	return verdicts[at], fmt.Sprint(table.Faults, table.Also)
}

func TestHarmsNameProvidersAndConsumers(t *testing.T) {
	s := newShop("provider1")
	s.polls(2, 25, "provider1")
	s.polls(25, 42)
	s.polls(42, 51, "provider1")
	s.polls(51, 70, "provider1", "provider2")
	s.polls(70, 72, "provider1")
	s.add(4, "consumer1", model.ConsumerListed, "provider1")
	s.add(25, "consumer1", model.ConsumerListed)
	s.add(42, "consumer1", model.ConsumerListed, "provider1")
	s.add(50, "provider2", model.ProviderStarted)
	s.add(51, "consumer1", model.ConsumerListed, "provider1", "provider2")
	s.add(55, "provider2", model.ProgramStopped)
	s.add(70, "consumer1", model.ConsumerListed, "provider1")

	_, text := s.judged(t)
	for _, want := range []string{
		"provider1 was cut off from the nodes from 10.0 s to 40.0 s.",
		"at consumer1, n1: 1 live instance was missing for up to 17 s, from 25.0 s to 42.0 s",
		"at consumer1, n1: 1 dead instance was still listed for up to 15 s, from 55.0 s to 70.0 s",
	} {
		assert.Contains(t, text, want)
	}
	assert.NotRegexp(t, `subscriber|[tT]he client`, text)
}

func TestAnIncidentSaysWhoIsAtFault(t *testing.T) {
	s := newShop("consumer1")
	s.polls(2, 4, "provider1")
	s.polls(298, 300, "provider1")
	v, _ := s.judged(t)
	assert.Equal(t, "At fault: the consumer's library, because the nodes listed providers meanwhile.",
		v.Incidents[0].Blame())

	s = newShop("consumer1")
	s.add(4, "consumer1", model.ConsumerListed, "provider1")
	s.add(50, "provider2", model.ProviderStarted)
	s.polls(2, 4, "provider1")
	s.polls(51, 53, "provider1", "provider2")
	v, _ = s.judged(t)
	require.Len(t, v.Incidents, 1)
	assert.Equal(t, "consumer1 was cut off from the nodes from 10.0 s to 40.0 s.", v.Incidents[0].Before.Events[0].Text)
}

func TestAFaultNamesItsApplications(t *testing.T) {
	for want, machines := range map[string][]string{
		"provider1 was killed":                           {"provider1"},
		"provider1 and consumer1 were killed":            {"provider1", "consumer1"},
		"muster's own clients were killed":               {"clients"},
		"consumer1 and muster's own clients were killed": {"clients", "consumer1"},
	} {
		step := run.Injection{At: time.Second, Kind: run.KindKill, Machines: machines, HadEffect: true}
		_, faults := story.Faults(story.Input{Run: withApplications, Plan: run.Plan{Injections: []run.Injection{step}}},
			facts.Span{})
		assert.Equal(t, want+" at 1.0 s and stayed down.", faults[0].Sentence)
	}
}

func TestAdviceOnApplicationsAsksForNeitherLoadNorTime(t *testing.T) {
	plan := run.Plan{Injections: []run.Injection{
		{At: time.Second, Kind: run.KindKill, Text: "kill consumer1", Machines: []string{"consumer1"}},
		{At: time.Second, Kind: run.KindPause, Text: "pause provider2", Machines: []string{"provider2"}},
	}}
	advice := func(property verdict.Property, cause verdict.Cause) string {
		return story.Adviser{Property: property, Cause: cause, Run: withApplications, Plan: plan}.Advise().String()
	}
	for _, property := range []verdict.Property{verdict.Listed, verdict.Pushed} {
		for _, cause := range []verdict.Cause{
			verdict.CauseNothingToJudge, verdict.CauseUnobserved, verdict.CauseTooShort, verdict.CauseFaultRemains,
		} {
			assert.NotRegexp(t, `load|lasts`, advice(property, cause), "%s, %s", property, cause)
		}
		assert.Contains(t, advice(property, verdict.CauseFaultRemains), `{kind: resume, on: ["provider:2"]}`)
	}
	assert.Contains(t, advice(verdict.Pushed, verdict.CauseNothingToJudge), `{kind: restart, on: ["consumer:1"]}`)
	assert.Equal(t, "; to decide it, add applications with a provider, or remove listed from expect",
		story.Adviser{Property: verdict.Listed}.Advise().String())
}
