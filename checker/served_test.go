package checker

import (
	"bytes"
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

const provider3 = "provider3"

// during is a period in seconds.
type during struct{ from, to float64 }

func (d during) has(t float64) bool { return d.from <= t && t < d.to }

func anyHas(periods []during, t float64) bool {
	return slices.ContainsFunc(periods, func(d during) bool { return d.has(t) })
}

// shopEntry is an address of a provider in a shop, with the periods in which it is not listed, and not open.
type shopEntry struct {
	provider         string
	port             int
	unlisted, closed []during
}

// shop builds a run with requests. Unless it is changed, two providers and a consumer start at once, and nothing
// happens until muster hands the traffic over to a third provider at 500 s. That one is killed at 540 s.
type shop struct {
	*sketch
	entries []*shopEntry
	// failing holds the periods in which every other request fails, and silent those in which no node answers.
	failing, silent []during
	// ownUnlisted holds those in which the registry lacks muster's own client.
	ownUnlisted []during
}

const shopCloses, shopEnds = 500, 544

func newShop() *shop {
	s := &shop{sketch: newSketch("shop", true, shopEnds)}
	s.in.Run.Machines = []run.Machine{
		{Name: "n1", Role: "node"}, {Name: "n2", Role: "node"}, {Name: "n3", Role: "node"},
		{Name: "w1", Role: "workload"},
	}
	for _, name := range []string{provider1, provider2, provider3} {
		s.in.Run.Machines = append(s.in.Run.Machines, run.Machine{Name: name, Role: run.RoleProvider})
		s.entries = append(s.entries, &shopEntry{provider: name, port: 9000})
	}
	s.in.Run.Machines = append(s.in.Run.Machines, run.Machine{Name: consumer1, Role: run.RoleConsumer})
	s.in.Run.Details = []byte(`{"applications": {"service": "shop", "provider": "p", "consumer": "c",
		"request": {"url": ":8080/order"}}, "load": {"observe_interval_ns": 1000000000, "timeout_ns": 3000000000}}`)
	s.in.Run.ApplicationsReady = at(8)
	s.in.Run.ClosingBegan = at(shopCloses)
	s.program(provider1, model.ProviderStarted, 0.1).program(provider2, model.ProviderStarted, 0.1).
		program(consumer1, model.ConsumerStarted, 2).program(provider3, model.ProviderStarted, shopCloses)
	s.unlists(provider3, 0, shopCloses+1).closes(provider3, 0, shopCloses+0.5).fails(2, 3)
	for _, name := range []string{provider1, provider2} {
		s.stops(name, run.KindTerminate, 505, 508).unlists(name, 505, math.Inf(1)).closes(name, 508, math.Inf(1))
	}
	return s.stops(provider3, run.KindKill, 540, 540).closes(provider3, 540, math.Inf(1)).fails(540, shopEnds)
}

func (s *shop) entry(provider string) *shopEntry {
	return s.entries[slices.IndexFunc(s.entries, func(e *shopEntry) bool { return e.provider == provider })]
}

func (s *shop) unlists(provider string, from, to float64) *shop {
	s.entry(provider).unlisted = append(s.entry(provider).unlisted, during{from, to})
	return s
}

func (s *shop) unlistsAll(from, to float64) *shop {
	return s.unlists(provider1, from, to).unlists(provider2, from, to)
}

func (s *shop) closes(provider string, from, to float64) *shop {
	s.entry(provider).closed = append(s.entry(provider).closed, during{from, to})
	return s
}

func (s *shop) fails(from, to float64) *shop {
	s.failing = append(s.failing, during{from, to})
	return s
}

func (s *shop) stops(name string, cause run.Kind, t, exited float64) *shop {
	s.program(name, model.ProgramStopped, t, string(cause)).program(name, model.ProgramExited, exited)
	return s
}

// step adds a fault of the plan.
func (s *shop) step(kind run.Kind, from, to float64, machines ...string) *shop {
	s.in.Plan.Injections = append(s.in.Plan.Injections,
		run.Injection{At: at(from), Until: at(to), Kind: kind, Text: string(kind), Machines: machines, HadEffect: true})
	return s
}

// away stops provider1 at a moment, and starts it again at another. It listens half a second after that.
func (s *shop) away(kind run.Kind, from, exited, to float64) *shop {
	s.program(provider1, model.ProviderStarted, to)
	return s.step(kind, from, to, provider1).stops(provider1, kind, from, exited).closes(provider1, exited, to+0.5)
}

// rollsOut is a graceful restart of provider1 from 100 s to 150 s. It serves for 3 s after it has deregistered.
func (s *shop) rollsOut() *shop {
	return s.away(run.KindTerminate, 100, 103, 150).unlists(provider1, 100, 151)
}

// loses kills provider1 at 100 s, until 450 s. The registry drops it at a moment.
func (s *shop) loses(dropped float64) *shop {
	return s.away(run.KindKill, 100, 100, 450).unlists(provider1, dropped, 451)
}

func (s *shop) outage(from, to float64) *shop {
	s.silent = append(s.silent, during{from, to})
	return s.step(run.KindKill, from, to, "n1", "n2", "n3")
}

func (s *shop) cuts(machine string, from, to float64, others ...string) *shop {
	s.step(run.KindPartition, from, to, machine)
	s.in.Plan.Injections[len(s.in.Plan.Injections)-1].Links = map[string][]string{machine: others}
	return s
}

func (s *shop) restartsConsumer(cause run.Kind, from, to float64) *shop {
	s.stops(consumer1, cause, from, from).program(consumer1, model.ConsumerStarted, to)
	return s
}

// took says that the stage began to inject the last step at a moment, before it recorded the step's effect.
func (s *shop) took(began float64) *shop {
	s.in.Plan.Injections[len(s.in.Plan.Injections)-1].Began = at(began)
	return s
}

// cutsProviders cuts both providers off from the registry from 100 s to 160 s. It lacks them from 110 s to a moment.
func (s *shop) cutsProviders(listed float64) *shop {
	return s.cuts(provider1, 100, 160, "n1", "n2", "n3").cuts(provider2, 100, 160, "n1", "n2", "n3").
		unlistsAll(110, listed)
}

func (s *shop) startsWithin(seconds float64) *shop {
	s.in.Run.Details = bytes.Replace(s.in.Run.Details, []byte(`"service"`),
		fmt.Appendf(nil, `"starts_within_ns": %d, "service"`, at(seconds)), 1)
	return s
}

// built adds the polls, the probes and the requests.
func (s *shop) built() *sketch {
	add := func(t float64, r model.Record) {
		r.T = at(t)
		r.Phase = model.Event
		r.Service = s.service
		s.records = append(s.records, r)
	}
	probed := map[*shopEntry]string{}
	for tick := 4; at(float64(tick)/4) < s.in.Run.Lasted; tick++ {
		t := float64(tick) / 4
		poll := model.Record{Client: "observer", Call: model.NodeListed, Node: "n1"}
		for _, e := range s.entries {
			entry, state := model.Entry{Provider: e.provider, Ports: []int{e.port}}, "open"
			if !anyHas(e.unlisted, t) {
				poll.Names = append(poll.Names, e.provider)
				poll.Entries = append(poll.Entries, entry)
			} else if probed[e] == "" {
				continue
			}
			probe := model.Record{Client: "prober", Call: model.ProviderProbed, Entries: []model.Entry{entry}}
			if anyHas(e.closed, t) {
				state = "closed"
				probe.Error = "connection refused"
			}
			if probed[e] != state {
				probed[e] = state
				add(t+0.01, probe)
			}
		}
		switch {
		case tick%4 != 0:
		case anyHas(s.silent, t):
			add(t, model.Record{Client: "observer", Call: model.NodeListed, Node: "n1", Error: "timeout"})
		case anyHas(s.ownUnlisted, t):
			add(t, poll)
			s.allObserve(t, t+0.5)
		default:
			add(t, poll)
			s.allObserve(t, t+0.5, instance(1, "1"))
		}
	}
	for n := 10; at(float64(n)/5+0.02) < s.in.Run.Lasted; n++ {
		request := model.Record{Client: consumer1, Call: model.Requested, Status: 200, Took: at(0.01)}
		if n%2 == 0 && anyHas(s.failing, float64(n)/5) {
			request.Status = 502
			request.Error = "status 502"
		}
		add(float64(n)/5+0.02, request)
	}
	return s.withServices()
}

func TestRequestsThatMayFail(t *testing.T) {
	nodes := []string{"n1", "n2", "n3"}
	for _, c := range []struct {
		name   string
		shop   *shop
		exempt string
	}{
		{"nothing happens", newShop(), ""},
		{"a graceful rollout", newShop().rollsOut(), ""},
		{"an outage of the registry", newShop().outage(100, 160), ""},
		{"a kill", newShop().loses(110).fails(100, 145), "provider-killed"},
		{"a kill during an outage", newShop().outage(90, 330).loses(340).fails(100, 341), "provider-killed"},
		{"a paused provider", newShop().step(run.KindPause, 100, 160, provider1).unlists(provider1, 110, 161).
			fails(100, 112), "path-impaired"},
		{"a consumer that muster cannot reach", newShop().cuts(consumer1, 100, 160, "w1").fails(100, 162),
			"path-impaired"},
		{"a kill that is recorded late", newShop().loses(101).took(99.5).fails(99.5, 101), "provider-killed"},
		{"a consumer's kill that is recorded late", newShop().step(run.KindKill, 100, 100, consumer1).took(99.5).
			restartsConsumer(run.KindKill, 100, 100).fails(99.5, 100.3), ""},
		{"a pause that is recorded late", newShop().step(run.KindPause, 100, 105, consumer1).took(99.5).
			fails(99.5, 105), "path-impaired"},
		{"a consumer keeps its list when all leases end", newShop().cutsProviders(165), ""},
		{"a consumer restarts when all leases have ended", newShop().cutsProviders(300).
			restartsConsumer(run.KindKill, 130, 130).fails(130, 301), "no-provider"},
		{"a provider is killed when all leases have ended", newShop().cutsProviders(165).
			away(run.KindKill, 130, 130, 140).fails(130, 166), "no-provider"},
		{"a rollout that the consumer cannot hear of", newShop().cuts(consumer1, 90, 130, nodes...).rollsOut().
			fails(103, 140), "change-unheard"},
		{"a rollout while the consumer backs off", newShop().outage(30, 90).rollsOut().fails(103, 125),
			"change-unheard"},
		{"a consumer restarts", newShop().restartsConsumer(run.KindKill, 100, 100).fails(100, 100.3), ""},
		{"a restart that is slower than the first start", newShop().restartsConsumer(run.KindKill, 100, 100).
			fails(100, 115), "consumer-starts"},
		{"a restart within the scenario's limit", newShop().startsWithin(60).restartsConsumer(run.KindKill, 100, 100).
			fails(100, 159), "consumer-starts"},
		{"a consumer restarts during an outage", newShop().outage(90, 200).restartsConsumer(run.KindKill, 100, 100).
			fails(100, 205), "start-disturbed"},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := c.shop.built().judged(t, Served)
			require.Equal(t, Holds, v.Outcome, "%v %v", v, v.Incidents)
			assert.Contains(t, fmt.Sprint(v.Exempt), c.exempt)
			assert.Greater(t, v.Coverage.Judged, 500)
		})
	}
}

func TestRequestsThatMustNotFail(t *testing.T) {
	nodes, forever := []string{"n1", "n2", "n3"}, math.Inf(1)
	wrongPort := newShop().closes(provider1, 0, forever).fails(0, forever)
	registryLosesAll := newShop().unlistsAll(100, 200).fails(100, 200)
	registryLosesAll.ownUnlisted = []during{{100, 200}}
	for _, c := range []struct {
		name    string
		shop    *shop
		subject string
		kind    IncidentKind
		says    string
		certain bool
	}{
		{"listed before it listens", newShop().rollsOut().closes(provider1, 150, 159).fails(151, 159),
			"provider: listed-early", Wrong, "provider1 was listed 8.0 s before it listened", true},
		{"no deregistration", newShop().away(run.KindTerminate, 100, 100, 150).unlists(provider1, 110, 151).
			fails(100, 111), "provider: no-deregistration", Wrong, "it stayed listed for 9.0 s", true},
		{"no deregistration before a quick restart", newShop().away(run.KindTerminate, 100, 100, 100.1).
			fails(100, 100.3), "provider: no-deregistration", Wrong, "until it had started again", true},
		{"no drain", newShop().away(run.KindTerminate, 100.5, 100.5, 150).unlists(provider1, 100.5, 151).
			fails(100.5, 101.5), "provider: no-drain", Wrong, "as soon as it had deregistered", false},
		{"no lease", newShop().loses(449).fails(100, 449), "provider: no-lease", Late, "has no lease", false},
		{"a wrong port", wrongPort, "provider: wrong-port", Stuck, "port 9000, at which nothing listened", true},
		{"errors during the shutdown", newShop().rollsOut().fails(100, 101), "provider: shutdown", Wrong, "", false},
		{"errors after the start", newShop().rollsOut().fails(151, 158), "provider: not-ready", Wrong, "", false},
		{"entries lapse in calm times", newShop().unlistsAll(100, 120).fails(100, 120),
			"provider: not-listed", Wrong, "ran without being listed for 20.0 s", false},
		{"a provider exits", newShop().stops(provider1, model.StoppedByExit, 100, 100).closes(provider1, 100, forever).
			unlists(provider1, 110, forever).fails(100, 111), "provider: exit", Wrong, "exited unexpectedly", true},
		{"a cache", newShop().rollsOut().fails(103, 133), "consumer: old-list", Wrong,
			"requests failed for 33.0 s after the registry had dropped provider1", true},
		{"a cache after a late deregistration", newShop().away(run.KindTerminate, 100, 100, 150).
			unlists(provider1, 102, 151).fails(100, 130), "consumer: old-list", Wrong, "for 27.8 s after", true},
		{"a short cache", newShop().rollsOut().fails(103, 104), "consumer: old-list", Wrong, "", false},
		{"a frozen list after a kill", newShop().loses(110).fails(100, 400), "consumer: old-list", Late, "", true},
		{"a frozen list at the handover", newShop().fails(508, forever), "consumer: old-list", Wrong, "", true},
		{"a cache, long after an outage", newShop().outage(20, 40).rollsOut().fails(103, 133),
			"consumer: old-list", Wrong, "", true},
		{"a list dropped in an outage", newShop().outage(100, 160).fails(102, 161),
			"consumer: dropped-list", Wrong, "did not keep using its last list", true},
		{"a list dropped in a short outage", newShop().outage(100, 104).fails(102, 104),
			"consumer: dropped-list", Wrong, "", true},
		{"a list dropped in a cut", newShop().cuts(consumer1, 100, 160, nodes...).fails(120, 121),
			"consumer: dropped-list", Wrong, "", true},
		{"a list dropped after a kill is over", newShop().loses(110).fails(100, 111).outage(115, 160).fails(117, 161),
			"consumer: dropped-list", Wrong, "", true},
		{"a consumer exits in an outage", newShop().outage(100, 160).restartsConsumer(model.StoppedByExit, 110, 111).
			fails(111, 160), "consumer: exit", Wrong, "", true},
		{"a slow restart", newShop().restartsConsumer(run.KindKill, 100, 100).fails(100, 117),
			"consumer: slow-restart", Wrong, "its first start took 0.2 s", false},
		{"a restart beyond the scenario's limit", newShop().startsWithin(3).restartsConsumer(run.KindKill, 100, 100).
			fails(100, 105), "consumer: slow-restart", Wrong, "the 3.0 s that muster allowed", false},
		{"failures soon after a restart", newShop().restartsConsumer(run.KindKill, 100, 100).fails(100, 101).
			fails(106, 108), "consumer: unexplained", Wrong, "", false},
		{"failures before a kill began", newShop().loses(101).took(99.5).fails(98, 101), "consumer: unexplained", Wrong,
			"", false},
		{"a restart that outlasts a short outage", newShop().outage(98, 102).restartsConsumer(run.KindKill, 100, 100).
			fails(100, 170), "consumer: slow-restart", Wrong, "", false},
		{"a consumer stays down after its exit", newShop().outage(100, 160).
			restartsConsumer(model.StoppedByExit, 110, 140).fails(110, 140), "consumer: exit", Wrong, "", true},
		{"a consumer exits after a kill", newShop().loses(110).restartsConsumer(model.StoppedByExit, 105, 106).
			fails(100, 111), "consumer: exit", Wrong, "", true},
		{"a list dropped when all leases end", newShop().cutsProviders(165).fails(109.5, 166),
			"consumer: dropped-list", Wrong, "although provider1 and provider2 still ran", true},
		{"a list dropped after an outage", newShop().outage(100, 160).unlistsAll(160, 170).fails(160, 172),
			"consumer: dropped-list", Wrong, "a fault had emptied the registry's", true},
		{"a list dropped between two polls", newShop().outage(100, 160).fails(162, 163),
			"consumer: dropped-list", Wrong, "", true},
		{"a list dropped before a restart", newShop().cutsProviders(165).restartsConsumer(run.KindKill, 130, 130).
			fails(110, 166), "consumer: dropped-list", Wrong, "", true},
		{"a provider stops listening without its lease", newShop().cutsProviders(165).closes(provider1, 110, 164).
			fails(110, 166), "provider: not-listening", Wrong, "when its lease had ended", true},
		{"one failure in calm times", newShop().fails(200, 200.1), "consumer: unexplained", Wrong, "", false},
		{"one provider is cut off from the registry", newShop().cuts(provider1, 100, 160, nodes...).
			unlists(provider1, 110, 161).fails(110, 140), "consumer: unexplained", Wrong, "", false},
		{"the registry loses everybody", registryLosesAll, "registry: wrong-list", Wrong, "own clients", true},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := c.shop.built().judged(t, Served)
			require.Equal(t, Violated, v.Outcome, v.String())
			require.Len(t, v.Incidents, 1)
			i := v.Incidents[0]
			assert.Equal(t, c.subject, v.Subject, i.String())
			assert.Equal(t, c.kind, i.Kind)
			assert.Contains(t, i.Blame(), c.says)
			assert.Equal(t, c.certain, i.Doubt == "", i.Blame())
		})
	}
}

func TestAnOutageMayHaveTwoPartiesAtFault(t *testing.T) {
	s := newShop().away(run.KindTerminate, 100, 100, 150).unlists(provider1, 110, 151).fails(100, 140)
	incidents := s.built().judged(t, Served).Incidents
	require.Len(t, incidents, 2)
	assert.Equal(t, "provider: no-deregistration", incidents[0].Subject)
	assert.Equal(t, "consumer: old-list", incidents[1].Subject)
}

func TestADroppedListHidesNoProviderThatStaysUnlisted(t *testing.T) {
	var subjects []string
	for _, i := range newShop().cutsProviders(480).fails(110, 480).built().judged(t, Served).Incidents {
		subjects = append(subjects, i.Subject)
	}
	assert.ElementsMatch(t, []string{"consumer: dropped-list", "provider: not-listed"}, subjects)
}

func TestExcusesCountTheRequestsOfThePlanApart(t *testing.T) {
	assert.Equal(t, []Exemption{
		{Name: "consumer-starts", Count: 3, OutsidePlan: 3}, {Name: "provider-killed", Count: 30},
		{Name: "no-provider", Count: 10, OutsidePlan: 10},
	}, newShop().loses(110).fails(100, 112).built().judged(t, Served).Exempt)
}

func TestRequestsThatNeverBeginToSucceed(t *testing.T) {
	for subject, s := range map[string]*shop{
		"provider: wrong-port":  newShop().closes(provider2, 0, math.Inf(1)),
		"provider: not-listed":  newShop().unlistsAll(0, math.Inf(1)),
		"consumer: unexplained": newShop(),
	} {
		s.in.Run = run.Run{Lasted: at(92), Machines: s.in.Run.Machines, Details: s.in.Run.Details}
		s.records = slices.DeleteFunc(s.records, func(r model.Record) bool { return r.T > s.in.Run.Lasted })
		v := s.fails(0, 92).built().judged(t, Served)
		require.Equal(t, subject, v.Subject, v.String())
		assert.Equal(t, Stuck, v.Incidents[0].Kind)
	}
}

func TestAPassOfRequestsNeedsWitnesses(t *testing.T) {
	noHandover := newShop()
	noHandover.in.Run = noHandover.in.Run.Upgraded(model.History{}) // so that nothing derives the field again
	noHandover.in.Run.ClosingBegan = 0
	needsNoProvider := newShop()
	needsNoProvider.failing = nil
	checkExamples(t, Served, []example{
		{"no request", applicationSketch(), Undecided, "--request"},
		{"no handover", noHandover.built(), Undecided, "handed over"},
		{"the request needs no provider", needsNoProvider.built(), Undecided, "no provider was alive"},
		{"no recovery before the end", newShop().outage(440, 490).fails(508, shopEnds).built(), Undecided,
			"not recovered"},
		{"an outage that a kill hides", newShop().loses(170).outage(110, 160).fails(100, 171).built(), Holds,
			"not checked: the kill at 110.0 s"},
	})
}

func TestIncidentsQuoteTheProgramAtFault(t *testing.T) {
	s := newShop().rollsOut().fails(103, 133).built()
	s.in.Logs = map[string][]run.LogLine{
		provider1: {{T: at(103), Text: "error of the provider"}},
		consumer1: {
			{T: at(20), Text: "an error long ago"}, {T: at(103), Text: "hello"}, {T: at(104), Text: "call 1 failed"},
			{T: at(104), Text: "\tat a frame that failed"}, {T: at(105), Text: "call 2 failed"},
			{T: at(133), Text: "new endpoints"},
		},
	}
	assert.Equal(t,
		[]string{"consumer1 printed at 104.0 s: call 1 failed", "consumer1 printed at 133.0 s: new endpoints"},
		s.judged(t, Served).Incidents[0].Output)
}

func TestFiguresOfRequestsDescribeThePlan(t *testing.T) {
	impacts := newShop().built().impacts()
	assert.Equal(t, "0", impacts["failed_calls"], "the start and the closing steps do not count")
	assert.NotContains(t, impacts, Property("dead_listed"), "the plan stops no provider")
	assert.NotContains(t, impacts, Property("failed_heartbeats"), "those are muster's own")

	impacts = newShop().loses(110).fails(100, 112).built().impacts()
	assert.Equal(t, "30", impacts["failed_calls"])
	assert.Equal(t, "11.8 s", impacts["request_outage"])
	assert.Equal(t, "10 ms", impacts["request_latency"])
	assert.Equal(t, "10.0 s", impacts["dead_listed"])

	// The first start took 0.2 s.
	impacts = newShop().restartsConsumer(run.KindKill, 100, 100).fails(100, 104).built().impacts()
	assert.Equal(t, "9", impacts["failed_calls"])

	assert.NotContains(t, applicationSketch().impacts(), Property("failed_calls"), "no request was sent")
}

func TestARestartForgivesOnlyTheFirstStart(t *testing.T) {
	s := newShop().away(run.KindKill, 100, 100, 150).unlists(provider1, 110, 220).built()
	assert.Equal(t, "69.1 s", s.impacts()["live_missing"], "the first start took 0.9 s")
}

func TestInstancesAreToldApartByPort(t *testing.T) {
	s := newShop().away(run.KindKill, 100, 100, 101)
	s.entries = append(s.entries, &shopEntry{provider: provider1, port: 9001, unlisted: []during{{0, 102}, {505, 600}}})
	impacts := s.unlists(provider1, 300, math.Inf(1)).built().impacts()
	assert.Equal(t, "200.0 s", impacts["dead_listed"])
	assert.Equal(t, "0 s", impacts["live_missing"])
}
