package checker

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

const provider1, provider2, consumer1 = "provider1", "provider2", "consumer1"

// applicationSketch returns a run of 400 s. Its first provider and its consumer are ready at 2 s, and its second
// provider starts at 100 s.
func applicationSketch() *sketch {
	s := newSketch("shop", true, 400)
	s.in.Run.Machines = []run.Machine{
		{Name: "n1", Role: "node"}, {Name: "n2", Role: "node"}, {Name: "n3", Role: "node"},
		{Name: provider1, Role: run.RoleProvider}, {Name: provider2, Role: run.RoleProvider},
		{Name: consumer1, Role: run.RoleConsumer},
	}
	return s.program(provider1, model.ProviderStarted, 0).program(consumer1, model.ConsumerStarted, 1).
		allOffer(1, 101, provider1).program(consumer1, model.ConsumerListed, 2, provider1).
		program(provider2, model.ProviderStarted, 100)
}

// program adds an event of an application.
func (s *sketch) program(name string, call model.Call, t float64, providers ...string) *sketch {
	s.records = append(s.records, model.Record{
		T: at(t), Client: name, Phase: model.Event, Call: call, Service: s.service, Names: providers,
	})
	return s
}

// offers adds a poll of a node for each second. An error makes the polls fail.
func (s *sketch) offers(node string, from, to float64, err string, providers ...string) *sketch {
	for t := from; t < to; t++ {
		s.program("observer-"+node, model.NodeListed, t, providers...)
		s.records[len(s.records)-1].Node, s.records[len(s.records)-1].Error = node, err
	}
	return s
}

func (s *sketch) allOffer(from, to float64, providers ...string) *sketch {
	for _, node := range s.in.History.Header.Nodes {
		s.offers(node, from, to, "", providers...)
	}
	return s
}

// withServices names the service in the completions too, as the workload does.
func (s *sketch) withServices() *sketch {
	for i, r := range s.records {
		if r.Call == model.Observe {
			s.records[i].Service, s.records[i].Ephemeral = s.service, true
		}
	}
	return s
}

// running adds the scenario of the run.
func (s *sketch) running(provider string) *sketch {
	s.in.Run.Details = []byte(`{"applications": {"service": "shop", "provider": "` + provider + `"}}`)
	return s
}

func TestApplicationsAndWhoIsAtFault(t *testing.T) {
	own, newer := instance(1, "1"), instance(1, "2")
	shows := func(s *sketch, t float64, providers ...string) *sketch {
		return s.program(consumer1, model.ConsumerListed, t, providers...)
	}
	unlisted := func() *sketch { return applicationSketch().allOffer(101, 400, provider1) }
	listed := func() *sketch { return applicationSketch().allOffer(101, 400, provider1, provider2) }
	twoNodes := func() *sketch {
		return applicationSketch().offers("n1", 101, 400, "", provider1, provider2).
			offers("n2", 101, 400, "", provider1, provider2)
	}
	// The second provider is listed until 130 s, and dead from 110 s.
	dies := func() *sketch {
		return shows(applicationSketch().allOffer(101, 130, provider1, provider2), 102, provider1, provider2).
			program(provider2, model.ProgramStopped, 110).allOffer(130, 400, provider1)
	}
	for _, c := range []struct {
		name     string
		sketch   *sketch
		property Property
		want     Outcome
		atFault  Party
		kind     IncidentKind
	}{
		{"listed at once", listed(), Listed, Holds, "", ""},
		{"never listed", unlisted().allObserve(1, 400, own), Listed, Violated, ProviderLibrary, Stuck},
		{"muster's clients are not listed either", unlisted().allObserve(1, 400),
			Listed, Violated, Registry, Stuck},
		{"one node lacks it", twoNodes().offers("n3", 101, 400, "", provider1),
			Listed, Violated, Registry, Stuck},
		{"one node does not answer", twoNodes().offers("n3", 101, 400, "timeout"),
			Listed, Violated, Registry, Stuck},
		{"one node keeps a dead provider", twoNodes().offers("n3", 101, 400, "", provider1).
			program(provider2, model.ProgramStopped, 110), Listed, Violated, Registry, Stuck},
		{"its only node stays down", unlisted().fault(run.KindKill, 50, 0).running("./shop {server}"),
			Listed, Undecided, "", ""},
		{"one node is down", twoNodes().program("n3", model.ProgramStopped, 101), Listed, Holds, "", ""},
		{"a paused provider", unlisted().program(provider2, model.ProgramPaused, 101), Listed, Holds, "", ""},
		{"a fault in force", unlisted().fault(run.KindIsolate, 50, 0), Listed, Undecided, "", ""},
		{"too soon after a fault", unlisted().fault(run.KindIsolate, 50, 300), Listed, Undecided, "", ""},
		{"a dead minority excuses nothing", unlisted().fault(run.KindKill, 50, 0),
			Listed, Violated, ProviderLibrary, Stuck},

		{"follows in time", shows(listed(), 280, provider1, provider2), Pushed, Holds, "", ""},
		{"follows late", shows(listed(), 282, provider1, provider2),
			Pushed, Violated, ConsumerLibrary, Late},
		{"lacks a provider", listed(), Pushed, Violated, ConsumerLibrary, Stuck},
		{"muster's subscriber is behind too", listed().receives("s1", 2, own).allObserve(1, 90, own).
			allObserve(90, 400, newer), Pushed, Violated, Registry, Stuck},
		{"one poll fails just then", listed().offers("n1", 280.5, 281, "timeout"),
			Pushed, Violated, ConsumerLibrary, Stuck},
		{"no closing change", shows(listed(), 102, provider1, provider2).running("./shop"), Pushed, Undecided, "", ""},
		{"drops a dead provider", shows(dies(), 131, provider1).running("./shop"), Pushed, Holds, "", ""},
		{"keeps a dead provider", dies(), Pushed, Violated, ConsumerLibrary, Stuck},
		{"no list after a restart", shows(dies(), 131, provider1).program(consumer1, model.ConsumerStarted, 140),
			Pushed, Violated, ConsumerLibrary, Stuck},
		{"the registry's list is wrong", unlisted(), Pushed, Undecided, "", ""},
		{"the consumer stays down", listed().program(consumer1, model.ProgramStopped, 50), Pushed, Undecided, "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			v := c.sketch.withServices().judged(t, c.property)
			require.Equal(t, c.want, v.Outcome, v.String())
			require.Equal(t, c.want == Violated, len(v.Incidents) > 0)
			for _, i := range v.Incidents {
				assert.Equal(t, c.atFault, i.AtFault, i.Because)
				assert.Equal(t, c.kind, i.Kind)
			}
		})
	}
}

func TestFiguresDescribeTheApplications(t *testing.T) {
	// The nodes lose the first provider from 150 s to 170 s. The second dies at 110 s, and its last holder is the
	// consumer. muster's own client is never listed, which must not count.
	s := applicationSketch().allOffer(101, 130, provider1, provider2).allOffer(130, 150, provider1).
		allOffer(150, 170).allOffer(170, 400, provider1).
		program(consumer1, model.ConsumerListed, 102, provider1, provider2).
		program(provider2, model.ProgramStopped, 110).program(consumer1, model.ConsumerListed, 145, provider1).
		registers("e1", instance(1, "1"), 1, 1.1).heartbeats("e1", instance(1, "1"), 2, 399).allObserve(1, 400)
	impacts := s.impacts()
	assert.Equal(t, "35.0 s", impacts["dead_listed"])
	assert.Equal(t, "20.0 s", impacts["live_missing"])
	assert.NotContains(t, impacts, Property("listed_twice"), "the history cannot show it")
	assert.NotContains(t, impacts, Property("live_unhealthy"), "the history cannot show it")
}
