package story_test

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/checker"
	"muster/checker/story"
	"muster/checker/story/claim"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/run"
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

// told returns the verdict on pushed, and the story with a sentence on each line.
func (s *shop) told(t *testing.T) (verdict.Verdict, string) {
	slices.SortStableFunc(s.History.Records, func(a, b model.Record) int { return cmp.Compare(a.T, b.T) })
	verdicts := checker.Judge(t.Context(), s.Input, map[verdict.Property]verdict.Outcome{verdict.Pushed: verdict.Holds})
	var lines []string
	for _, sentence := range checker.Tell(s.Input, verdicts) {
		lines = append(lines, sentence.Text)
	}
	at := slices.IndexFunc(verdicts, func(v verdict.Verdict) bool { return v.Property == verdict.Pushed })
	return verdicts[at], strings.Join(lines, "\n")
}

func TestAStoryNamesProvidersAndConsumers(t *testing.T) {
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
	call := model.Record{T: 5 * time.Second, Client: "e1", Op: 1, Phase: model.Invoke, Call: model.Query, Node: "n1"}
	failure := call
	failure.Phase, failure.Error = model.Fail, "refused"
	s.History.Records = append(s.History.Records, call, failure)
	expiry := func(second time.Duration, service, instance string) run.NodeEvent {
		return run.NodeEvent{T: second * time.Second, Machine: "n1", Name: run.EventInstanceExpired,
			Attributes: map[string]any{"service": service, "instance": instance}}
	}
	s.Events = []run.NodeEvent{expiry(25, shopService.String(), "10.0.0.4:80"), expiry(26, "other", "10.1.0.1:80")}

	_, text := s.told(t)
	for _, want := range []string{
		"consumer1 and n1 lacked provider1.",
		"provider1 was cut off from the nodes from 10.0 s to 40.0 s.",
		"consumer1 showed an empty list at 25.0 s.",
		"The instance of provider1 expired at 25.0 s on n1. It was back by 42.0 s.",
		"provider2 stayed listed for 15.0 s after it was stopped (55.0 s to 70.0 s).",
		"muster started provider2 at 50.0 s and killed it at 55.0 s.",
		"Among muster's own clients, 1 instance expired at 26.0 s on n1.",
		"Among muster's own clients, 0 of 1 call succeeded.",
		"Among muster's own clients, 1 call failed at 5.0 s",
	} {
		assert.Contains(t, text, want)
	}
	assert.NotRegexp(t, `subscriber|[tT]he client`, text)
}

func TestAStorySaysWhoIsAtFault(t *testing.T) {
	s := newShop("consumer1")
	s.polls(2, 4, "provider1")
	s.polls(298, 300, "provider1")
	_, text := s.told(t)
	assert.True(t, strings.HasPrefix(text, "From 3.0 s until the end, consumer1 showed no list. At fault: the "+
		"consumer's library, because the nodes listed providers meanwhile.\n"), text)
	assert.NotRegexp(t, `empty list|muster started`, text)

	s = newShop("consumer1")
	s.add(4, "consumer1", model.ConsumerListed, "provider1")
	s.add(50, "provider2", model.ProviderStarted)
	s.polls(2, 4, "provider1")
	s.polls(51, 53, "provider1", "provider2")
	v, text := s.told(t)
	require.Len(t, v.Incidents, 1)
	assert.Equal(t, "consumer1 was cut off from the nodes from 10.0 s to 40.0 s.", v.Incidents[0].Before.Events[0].Text)
	assert.Contains(t, text, "muster started provider2 at 50.0 s.")
}

func TestAFaultNamesItsApplications(t *testing.T) {
	for want, machines := range map[string][]string{
		"provider1 was killed":                           {"provider1"},
		"provider1 and consumer1 were killed":            {"provider1", "consumer1"},
		"muster's own clients were killed":               {"clients"},
		"consumer1 and muster's own clients were killed": {"clients", "consumer1"},
	} {
		step := run.Injection{At: time.Second, Kind: run.KindKill, Machines: machines, HadEffect: true}
		assert.Equal(t, want+" at 1.0 s and stayed down.", claim.Fault{Run: &withApplications, Step: step}.String())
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
