package checker

import (
	"math"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// pushed adds a push of the service's instances to a subscriber.
func (s *sketch) pushed(client string, when float64, listed ...model.Instance) *sketch {
	s.records = append(s.records,
		model.Record{T: at(when), Client: client, Phase: model.Event, Call: model.Pushed, Node: "n1",
			Service: s.service, Ephemeral: true, Instances: s.ofKind(listed)})
	return s
}

// What a subscriber believes counts as what a node shows.
func TestPushesAreJudged(t *testing.T) {
	one := instance(1, "v1")
	registered := func() *sketch {
		s := ephemeralSketch(60).registers("e1", one, 1, 1.1)
		for beat := 5.0; beat < 60; beat += 5 {
			s.writes("e1", model.Heartbeat, one, beat, beat+0.1, model.OK)
		}
		return s.allObserve(3, 60, one)
	}
	for _, test := range []struct {
		name     string
		sketch   *sketch
		property Property
		want     Outcome
		says     string
	}{
		{"in time", registered().pushed("s1", 0.5).pushed("s1", 2, one), NoLoss, Holds, ""},
		{"lost", registered().pushed("s1", 0.5), NoLoss, Violated, "s1 does not list"},
		{"lost, and so not converged", registered().pushed("s1", 0.5), Converged, Violated, "s1 does not list"},
		{"late", registered().pushed("s1", 0.5).pushed("s1", 30, one), Converged, Violated, "from 3.010 s to 30.000 s"},
		{"of one that nobody registered", registered().pushed("s1", 2, one, instance(2, "v1")), NoGhost, Violated,
			"s1 lists 10.0.0.2:80#DEFAULT"},
	} {
		t.Run(test.name, func(t *testing.T) {
			verdict := test.sketch.judged(t, test.property)
			require.Equal(t, test.want, verdict.Outcome, "%+v", verdict)
			if test.says != "" {
				require.Contains(t, verdict.Evidence[0].Text, test.says)
			}
		})
	}
}

func TestASubscriberOfYears(t *testing.T) {
	for _, end := range []time.Duration{10_000 * time.Hour, math.MaxInt64} {
		s := ephemeralSketch(60).pushed("s1", 1, instance(1, "v1"))
		s.in.History.Header.End = end
		views := history.Input{History: s.input().History}.Indexed().Record(true).Views
		require.InDelta(t, 10_000, len(views), 2)
		require.Equal(t, end-1, views[len(views)-1].Asked, "what it believed in the end is looked at")
	}
}

// With both limits the same, removal is all that can be seen.
func TestExpiryOfConnections(t *testing.T) {
	one := instance(1, "v1")
	for _, test := range []struct {
		name  string
		until float64
		want  Outcome
	}{{"in time", 28, Holds}, {"early", 15, Violated}, {"late", 50, Violated}} {
		t.Run(test.name, func(t *testing.T) {
			s := ephemeralSketch(60).registers("e1", one, 1, 1.1).allObserve(3, test.until, one).
				allObserve(test.until, 60)
			s.in.Bounds.UnhealthyAfter, s.in.Bounds.RemovedAfter, s.in.Bounds.ExpirySlack = at(20), at(20), at(13)
			verdict := s.judged(t, Expiry)
			require.Equal(t, test.want, verdict.Outcome, "%+v", verdict)
		})
	}
}

// announces records the beginning or the end of a subscription of s1.
func (s *sketch) announces(event model.Call, when float64, clusters string) *sketch {
	s.records = append(s.records, model.Record{
		T: at(when), Client: "s1", Phase: model.Event, Call: event, Service: s.service, Ephemeral: true,
		Filter: model.Filter{Clusters: clusters},
	})
	return s
}

func TestPushed(t *testing.T) {
	a, east := with(instance(1, "1")), with(instance(2, "1"), inTheEast)
	// grows has the nodes list a, and from 20 s on east too. s1 subscribes at 5 s.
	grows := func(clusters string) *sketch {
		return ephemeralSketch(90).allObserve(0, 20, a).allObserve(20, 90, a, east).
			announces(model.Subscribed, 5, clusters)
	}
	turnsSick := func() *sketch {
		return ephemeralSketch(50).allObserve(0, 20, a).allObserve(20, 50, sick(a)).
			announces(model.Subscribed, 10, "").pushed("s1", 10, a)
	}
	// pushedAfterCut has a threshold set while a node is cut off. n1 pushes a list without it just after the heal.
	pushedAfterCut := func(node string, others ...string) *sketch {
		return ephemeralSketch(70).speaking(model.GRPC, "nacos2").onLinks("isolate", 5, 60, node, others...).
			sets(model.UpdateService, 50, 1).allObserve(62, 70, a).pushed("s1", 61, sick(a))
	}
	// flickers has no polls from 20 s to 24 s.
	flickers := func(until float64) *sketch {
		return ephemeralSketch(50).allObserve(0, 20, a).allObserve(24, 50, a).announces(model.Subscribed, 10, "").
			pushed("s1", 10, a).pushed("s1", 20.5, sick(a)).pushed("s1", until, a)
	}
	// visits has an instance that comes and goes while n1 is not polled, from 20 s to 25 s.
	visits := func(until float64) *sketch {
		return ephemeralSketch(50).allObserve(0, 20, a).observes("n2", 22, 25, a).allObserve(25, 50, a).
			registers("c1", east, 20, 20.1).deregisters("c1", east, 21, 21.1).announces(model.Subscribed, 10, "").
			pushed("s1", 10, a).pushed("s1", 21, a, east).pushed("s1", until, a)
	}
	// outlives has n1 paused for good at 10 s. The others list east from 70 s on.
	outlives := func() *sketch {
		s := ephemeralSketch(90).fault("pause", 10, 0).observes("n1", 0, 10, a).announces(model.Subscribed, 5, "")
		for _, node := range []string{"n2", "n3"} {
			s.observes(node, 0, 70, a).observes(node, 70, 90, a, east)
		}
		return s.pushed("s1", 5, a)
	}
	checkExamples(t, Pushed, []example{
		{"a node stays paused", outlives().pushed("s1", 71, a, east), Holds, "1 subscription of 1"},
		{"the others must push all the same", outlives(), Violated, "10.0.0.2:80#east"},
		{"its node may have been as late", visits(24.5), Holds, "1 subscription differed only between polls"},
		{"its node was not that late", visits(28), Violated, "10.0.0.2:80#east"},
		{"a state between two polls", flickers(23.5), Holds, "1 subscription differed only between polls"},
		{"another node does not know", flickers(23.5).observes("n2", 20, 24, a), Holds, ""},
		{"it may have lasted until the next poll", flickers(24.5), Holds, "differed only between polls"},
		{"a poll contradicts it", flickers(27), Violated, "unhealthy"},
		{"in time", grows("").pushed("s1", 5, a).pushed("s1", 22, a, east), Holds, "1 subscription of 1"},
		{"late", grows("").pushed("s1", 5, a).pushed("s1", 23, a, east), Violated, "but s1 does not list it"},
		{"no list at all", grows(""), Violated, "has received no list"},
		{"an old list comes last", grows("").pushed("s1", 5, a).pushed("s1", 21, a, east).pushed("s1", 21.1, a),
			Violated, "from 21.500 s"},
		{"it has left by then", grows("").pushed("s1", 5, a).announces(model.Unsubscribed, 21, ""), Holds, ""},
		{"it did not ask for that cluster", grows("DEFAULT").pushed("s1", 5, a), Holds, ""},
		{"it asked for that cluster", grows("east").pushed("s1", 5), Violated, "10.0.0.2:80#east"},
		{"a cut of the subscriber excuses it",
			grows("").onLinks("isolate", 15, 30, "clients", "n1").pushed("s1", 5, a).pushed("s1", 52, a, east),
			Holds, ""},
		{"but not to the end", grows("").onLinks("isolate", 15, 30, "clients", "n1").pushed("s1", 5, a),
			Violated, "from 50.000 s"},
		{"a cut between nodes that agree does not",
			grows("").fault("isolate", 15, 30).pushed("s1", 5, a).pushed("s1", 52, a, east), Violated, "from 20.010 s"},
		{"health is pushed", turnsSick(), Violated, "unhealthy"},
		{"a new threshold is not", turnsSick().sets(model.UpdateService, 19, 0), Holds,
			"not checked: health in 1 subscription"},
		{"its node had missed the threshold", pushedAfterCut("n1", "n2", "n3"), Holds, ""},
		{"only another node had", pushedAfterCut("n3", "n1", "n2"), Violated, "unhealthy"},
		{"only the subscriber was cut off", ephemeralSketch(60).onLinks("isolate", 15, 25, "clients", "n1").
			sets(model.UpdateService, 12, 1).allObserve(0, 60, a).announces(model.Subscribed, 2, "").
			pushed("s1", 2, a).pushed("s1", 26, sick(a)), Violated, "unhealthy"},
		{"the nodes disagree", ephemeralSketch(50).observes("n1", 0, 50, a).observes("n2", 0, 50, a).
			observes("n3", 0, 50).announces(model.Subscribed, 5, "").pushed("s1", 5), Undecided,
			"none of 1 subscription"},
	})
}

func TestASubscriberHasUntilItsNextPollOnlyAfterALongPause(t *testing.T) {
	a, east := with(instance(1, "1")), with(instance(2, "1"), inTheEast)
	// n1 returns at 60 s, and pushes its old list.
	paused := func() *sketch { return ephemeralSketch(90).fault("pause", 10, 60) }
	relisted := ephemeralSketch(90).step(run.KindUnlistNode, 10, "n1").step(run.KindRelistNode, 60, "n1")
	unlisted := ephemeralSketch(90).step(run.KindUnlistNode, 5, "n1").fault("pause", 10, 60)
	corrected := func(s *sketch, by float64) *sketch {
		s.allObserve(0, 10, a).allObserve(61, 90, a, east).
			announces(model.Subscribed, 5, "").pushed("s1", 5, a).pushed("s1", 59, a, east).pushed("s1", 60.1, a).
			pushed("s1", by, a, east)
		s.in.Bounds.Converge = 5 * time.Second
		return s
	}
	checkExamples(t, Pushed, []example{
		{"by the next poll", corrected(paused(), 70), Holds, ""},
		{"long after it", corrected(paused(), 85), Violated, "10.0.0.2:80#east"},
		{"without a pause", corrected(relisted, 70), Violated, "10.0.0.2:80#east"},
		{"a former member needs a tolerance", corrected(unlisted, 70), Holds, "1 flawed list allowed: former-member"},
	})
}

func TestAPollThatWaitedInAPausedNodeProvesNoNewOne(t *testing.T) {
	// The poll fails at 35 s. n1 resumes at 46 s, and pushes for 10 s. A second instance comes at 68 s.
	learns := func(when float64) *sketch {
		s := ephemeralSketch(120).speaking(model.HTTP, "nacos1").fault(run.KindPause, 28, 46).
			allObserve(0, 28, subject).allObserve(47, 68, subject).allObserve(68, 120, subject, bystander).
			announces(model.Subscribed, 5, "").pushed("s1", 5, subject).announces(model.ClientUnserved, 35, "")
		return s.pushed("s1", 54, subject).pushed("s1", when, subject, bystander).tolerating(ClientTimeout)
	}
	checkExamples(t, Pushed, []example{
		{"it polls after its backoff", learns(75), Holds, "allowed: client-timeout"},
		{"it takes longer", learns(100), Violated, "s1"},
		{"without the tolerance", learns(75).tolerating(), Violated, "s1"},
	})
}

func TestAListFromOneSideOfACutMayLastUntilTheNextPoll(t *testing.T) {
	a, east := with(instance(1, "1")), with(instance(2, "1"), inTheEast)
	// Only n1 lists east, from 35 s to 40 s. The subscriber holds it until some time.
	holds := func(s *sketch, until float64, listed ...model.Instance) *sketch {
		s.observes("n1", 0, 35, a).observes("n1", 35, 40, a, east).observes("n1", 40, 120, a).
			observes("n2", 0, 120, listed...).observes("n3", 0, 120, listed...).pushed("s1", 2, a)
		if len(listed) == 0 {
			s.pushed("s1", 32)
		}
		return s.pushed("s1", 36, a, east).pushed("s1", until, a)
	}
	cut := func() *sketch { return ephemeralSketch(120).fault("isolate", 10, 90) }
	checkExamples(t, Pushed, []example{
		{"until the next poll", holds(cut(), 46, a), Holds, ""},
		{"longer", holds(cut(), 58, a), Violated, "10.0.0.2:80#east"},
		{"after an empty list", holds(cut(), 52), Holds, ""},
		{"longer than its backoff", holds(cut(), 75), Violated, "10.0.0.2:80#east"},
		{"without a cut", holds(ephemeralSketch(120), 46, a), Violated, "10.0.0.2:80#east"},
		{"over a connection", holds(cut().speaking(model.GRPC, "nacos2"), 46, a), Violated, "10.0.0.2:80#east"},
		{"polling one node", holds(cut().announces(model.Subscribed, 1, ""), 46, a), Violated, "10.0.0.2:80#east"},
	})
}
