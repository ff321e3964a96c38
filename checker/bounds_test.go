package checker

import (
	"testing"
	"time"

	"muster/checker/history"
	. "muster/checker/verdict"
	"muster/model"
)

// Each history misses a default deadline. It must pass under a bound that allows for it, but not under a shorter one.
func TestDeadlinesFollowTheBounds(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	lateScript := func() *sketch {
		s := ephemeralSketch(90).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).
			event("c1", model.ClientSilent, 20.5).allObserve(2, 75, a).allObserve(75, 90)
		s.in.Run.Protocol = string(model.GRPC)
		s.in.Run.Details = []byte(`{"load": {"protocol": "grpc", "scripted": [{"name": "c1", "ephemeral": true}]}}`)
		return s
	}
	for _, c := range []struct {
		name        string
		property    Property
		history     func() *sketch
		bound       func(*history.Bounds) *time.Duration
		short, long float64
	}{
		{"a late push", Pushed, func() *sketch {
			return ephemeralSketch(60).allObserve(0, 20, a).allObserve(20, 60, a, b).
				announces(model.Subscribed, 5, "").pushed("s1", 5, a).pushed("s1", 30, a, b)
		}, func(b *history.Bounds) *time.Duration { return &b.Push }, 9, 11},
		{"an empty service", Services, func() *sketch {
			return ephemeralSketch(300).sets(model.CreateService, 1, 0.5).listsServices(8, "ephemeral-1").
				listsServices(200, "ephemeral-1")
		}, func(b *history.Bounds) *time.Duration { return &b.EmptyService }, 190, 200},
		{"an unused override", AsWritten, func() *sketch {
			return ephemeralSketch(200).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 15).
				overrides(with(a, weighing(5)), 8).deregisters("c1", a, 20, 20.1).registers("c1", a, 120, 120.1).
				heartbeats("c1", a, 125, 200).observes("n1", 130, 200, with(a, weighing(5)))
		}, func(b *history.Bounds) *time.Duration { return &b.UnusedOverride }, 95, 105},
		{"the expiry of a connection among HTTP clients", Expiry, func() *sketch {
			s := ephemeralSketch(90).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 20).
				event("c1", model.ClientSilent, 20.5).allObserve(2, 60, a).allObserve(60, 90)
			s.in.Run.Details = []byte(`{"load": {"variety": {"grpc_share": 1}}}`)
			return s
		}, func(b *history.Bounds) *time.Duration { return &b.Sync }, 9, 13},
		{"the expiry of a script among connections", Expiry, lateScript,
			func(b *history.Bounds) *time.Duration { return &b.Sync }, 15, 30},
		{"the slack of a script among connections", Expiry, lateScript,
			func(b *history.Bounds) *time.Duration { return &b.ExpirySlack }, 23, 38},
	} {
		under := func(seconds float64) *sketch {
			s := c.history()
			*c.bound(&s.in.Bounds) = at(seconds)
			return s
		}
		checkExamples(t, c.property, []example{
			{c.name + " by default", under(0), Violated, ""},
			{c.name + " under a short bound", under(c.short), Violated, ""},
			{c.name + " under a long bound", under(c.long), Holds, ""},
		})
	}
}
