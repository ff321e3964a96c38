package checker

import (
	"testing"

	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
	"muster/model/run"
)

// The loads in which s1 is a script.
const (
	connectedScript = `{"scripted": [{"name": "s1", "node": 1, "protocol": "grpc"}]}`
	pollingScript   = `{"scripted": [{"name": "s1", "node": 1}]}`
)

func (s *sketch) underLoad(load string) *sketch {
	s.in.Run.Details = []byte(`{"load": ` + load + `}`)
	return s
}

// stopsClients stops one of two machines for a while, or for good if to is 0. s1 and the watcher run on clients-1.
func (s *sketch) stopsClients(kind run.Kind, machine string, from, to float64) *sketch {
	s.in.Run.Machines = []run.Machine{{Name: "clients-1", Role: "workload"}, {Name: "clients-2", Role: "workload"}}
	s.in.Run.Clients = map[string][]string{"clients-1": {"s1", "watcher"}, "clients-2": {"e1", "c1"}}
	s.fault(kind, from, to).on(machine)
	switch {
	case to > 0 && kind == run.KindPause:
		s.step(run.KindResume, to, machine)
	case to > 0:
		s.step(run.KindRestart, to, machine)
	}
	return s
}

// sendsSubscription has s1 send a SubscribeServiceRequest in full.
func (s *sketch) sendsSubscription(when float64, service, subscribe string, phase model.Phase) *sketch {
	return s.does("s1", model.Send, "n1", when, when+0.1, phase, func(invoked, _ *model.Record) {
		invoked.Names = []string{"SubscribeServiceRequest", `{"namespace": "", "groupName": "DEFAULT_GROUP", ` +
			`"serviceName": "` + service + `", "subscribe": ` + subscribe + `}`}
	})
}

// replacedAt has the nodes list subject, and from a moment on bystander instead. The run lasts 200 s.
func replacedAt(when float64) *sketch {
	return ephemeralSketch(200).speaking(model.GRPC, "nacos2").
		registers("e1", subject, 1, 1.1).heartbeats("e1", subject, 5, when-1).
		deregisters("e1", subject, when, when+0.1).
		registers("c1", bystander, when, when+0.1).heartbeats("c1", bystander, when+5, 200).
		allObserve(2, when, subject).allObserve(when+0.5, 200, bystander)
}

// missesChangeAt has s1 get a list at 2 s, and miss the change at a moment.
func missesChangeAt(when float64) *sketch { return replacedAt(when).pushed("s1", 2, subject) }

func TestASubscriberThatHasLeftIsOwedNothing(t *testing.T) {
	const here, elsewhere = "clients-1", "clients-2"
	silent := func(load string) *sketch {
		return missesChangeAt(100).underLoad(load).event("s1", model.ClientSilent, 30)
	}
	script := func() *sketch { return missesChangeAt(100).underLoad(connectedScript) }
	restarted := func(load string) *sketch {
		return missesChangeAt(100).underLoad(load).stopsClients(run.KindKill, here, 30, 40)
	}
	unnamed := restarted(connectedScript)
	unnamed.in.Run.Clients = nil
	examples := []example{
		{"it hangs up", silent(connectedScript), Holds, ""},
		{"it stops polling", silent(pollingScript), Holds, ""},
		{"a push was under way", silent(connectedScript).pushed("s1", 30.001, subject), Holds, ""},
		{"it unsubscribes by a request", script().sendsSubscription(30, "ephemeral-1", "false", model.OK).
			pushed("s1", 30.05, subject), Holds, ""},
		{"its script is killed", restarted(connectedScript), Holds, ""},
		{"its script comes back", restarted(connectedScript).pushed("s1", 150, bystander), Holds, ""},
		{"it comes back and follows", silent(pollingScript).pushed("s1", 150, bystander), Holds, ""},
		{"it leaves before the bound", script().event("s1", model.ClientSilent, 102), Holds, ""},

		{"it stays", script(), Violated, "s1"},
		{"it leaves after the bound", script().event("s1", model.ClientSilent, 115), Violated, "s1"},
		{"it is killed after the bound", script().stopsClients(run.KindKill, here, 115, 120), Violated, "s1"},
		{"another client leaves", script().event("s2", model.ClientSilent, 30), Violated, "s1"},
		{"it only ends its operations", script().event("s1", model.ClientStopped, 30), Violated, "s1"},
		{"it polls again", silent(pollingScript).pushed("s1", 50, subject), Violated, "s1"},
		{"it resumes", silent(connectedScript).event("s1", model.ClientResumed, 50).pushed("s1", 51, subject),
			Violated, "s1"},
		{"it falls silent before a restart", silent(connectedScript).stopsClients(run.KindKill, here, 35, 40).
			pushed("s1", 50, subject), Violated, "s1"},
		{"it is paused for a while", script().stopsClients(run.KindPause, here, 30, 40), Violated, "s1"},
		{"another machine is killed", script().stopsClients(run.KindKill, elsewhere, 30, 40), Violated, "s1"},
		{"the run does not name its machine", unnamed, Violated, "s1"},
		{"its node is killed", script().fault(run.KindKill, 30, 40).step(run.KindRestart, 40, "n1"), Violated, "s1"},
		{"a fault closes its connection", script().onLinks(run.KindReset, 30, 30, "clients", "n1").
			event("s1", model.ClientUnserved, 30), Violated, "s1"},
		{"it unsubscribes from another service", script().sendsSubscription(30, "other", "false", model.OK),
			Violated, "s1"},
		{"it fails to unsubscribe", script().sendsSubscription(30, "ephemeral-1", "false", model.Fail), Violated, "s1"},
		{"its request subscribes", script().sendsSubscription(30, "ephemeral-1", "true", model.OK), Violated, "s1"},
	}
	for _, property := range []Property{Pushed, Converged, NoLoss, NoGhost} {
		t.Run(string(property), func(t *testing.T) { checkExamples(t, property, examples) })
	}
}

func TestASubscriptionAcrossADeparture(t *testing.T) {
	announced := func() *sketch {
		return replacedAt(100).announces(model.Subscribed, 2, "").pushed("s1", 2, subject)
	}
	restarted := func(s *sketch) *sketch { return s.stopsClients(run.KindKill, "clients-1", 30, 40) }
	warmsUp := func() *sketch { return restarted(missesChangeAt(100)).underLoad(`{"warm_up_ns": 70000000000}`) }
	checkExamples(t, Pushed, []example{
		{"the new process does not subscribe", restarted(announced()), Holds, ""},
		{"it does, and gets no list", restarted(announced()).announces(model.Subscribed, 50, ""), Violated,
			"has received no list"},
		{"it falls silent", announced().event("s1", model.ClientSilent, 30), Holds, ""},
		{"and subscribes again", announced().underLoad(connectedScript).event("s1", model.ClientSilent, 30).
			announces(model.Subscribed, 50, "").pushed("s1", 50, subject), Violated, "s1"},
		{"a lasting subscriber warms up again", warmsUp().pushed("s1", 110.1, bystander), Holds, ""},
		{"then it needs a list", warmsUp(), Violated, "has received no list"},
		{"and needs it in time", warmsUp().pushed("s1", 150, bystander), Violated, "has received no list"},
	})
}

func TestASubscriberHoldsNoListWhileItIsAway(t *testing.T) {
	// The instance is unhealthy from 50 s to 70 s.
	relapses := func() *sketch {
		return ephemeralSketch(120).allObserve(2, 50, subject).allObserve(50, 70, sick(subject)).
			allObserve(70, 120, subject).pushed("s1", 2, subject).event("s1", model.ClientSilent, 30)
	}
	for _, property := range []Property{Pushed, Converged} {
		checkExamples(t, property, []example{
			{"it misses a change and its end", relapses().pushed("s1", 80, subject), Holds, ""},
			{"it is back for them", relapses().pushed("s1", 40, subject), Violated, "s1"},
		})
	}
}

func TestAFirstListAfterADepartureIsNoRepetition(t *testing.T) {
	visits := func() *sketch {
		return ephemeralSketch(90).registers("c1", subject, 1, 1.1).pushed("s1", 2, subject).pushed("s1", 20, subject).
			event("s1", model.ClientSilent, 30).pushed("s1", 40, subject)
	}
	checkExamples(t, NoRepeat, []example{
		{"it comes back", visits(), Holds, ""},
		{"then it gets repetitions", visits().pushed("s1", 60, subject).pushed("s1", 70, subject), Violated, "70.000"},
	})
}

func TestANewProcessHasReadNothing(t *testing.T) {
	a, b := instance(1, "a"), instance(1, "b")
	stepsBack := func(kind run.Kind, machine string) *sketch {
		return persistentSketch().registers("c1", a, 1, 2).registers("c1", b, 3, 4).
			reads("s1", "n1", model.ReadLocal, 10, 10.1, b).stopsClients(kind, machine, 30, 40).
			reads("s1", "n2", model.ReadLocal, 50, 50.1, a)
	}
	checkExamples(t, MonotonicReads, []example{
		{"it was killed", stepsBack(run.KindKill, "clients-1"), Holds, ""},
		{"it was paused", stepsBack(run.KindPause, "clients-1"), Violated, "s1"},
		{"another was killed", stepsBack(run.KindKill, "clients-2"), Violated, "s1"},
	})
}

func TestNoNodeHasRefusedACallOnAClosedConnection(t *testing.T) {
	keepsWriting := func(load string, phase model.Phase) *sketch {
		s := replacedAt(100).underLoad(load)
		for when := 40.0; when < 90; when += 4 {
			s.writes("s1", model.Register, instance(9, "1"), when, when+3, phase)
		}
		return s
	}
	hungUp := func(s *sketch, when float64) *sketch { return s.event("s1", model.ClientSilent, when) }
	checkExamples(t, Available, []example{
		{"it has hung up", hungUp(keepsWriting(connectedScript, model.Fail), 30), Holds, ""},
		{"it stays", keepsWriting(connectedScript, model.Fail), Violated, ""},
		{"it hangs up afterwards", hungUp(keepsWriting(connectedScript, model.Fail), 95), Violated, ""},
		{"its calls were sent", hungUp(keepsWriting(connectedScript, model.Unknown), 30), Violated, ""},
		{"HTTP needs no lasting connection", hungUp(keepsWriting(pollingScript, model.Fail), 30), Violated, ""},
	})
}

func TestAWatchEndsWithItsProcess(t *testing.T) {
	missesWriteAt := func(when float64) *sketch {
		s := newSketch("orders", false, 200).watches(5, []uint64{5})
		s.records = append(s.records[:1], s.records[2:]...) // the watch never completes
		return s.does("c1", model.Put, "", when, when+1, model.OK, func(invoked, completed *model.Record) {
			invoked.Data = &kv.Data{Store: "orders", Key: "k", Value: "v"}
			completed.Data = &kv.Data{Revision: 6}
		})
	}
	const silent = "falls silent"
	checkExamples(t, Watched, []example{
		{"it was killed", missesWriteAt(100).stopsClients(run.KindKill, "clients-1", 30, 40), Holds, ""},
		{"too late", missesWriteAt(10).stopsClients(run.KindKill, "clients-1", 30, 40), Violated, silent},
		{"it was paused", missesWriteAt(100).stopsClients(run.KindPause, "clients-1", 30, 40), Violated, silent},
		{"another was killed", missesWriteAt(100).stopsClients(run.KindKill, "clients-2", 30, 40), Violated, silent},
	})
}

func TestFiguresCountASubscriberOnlyWhileItIsThere(t *testing.T) {
	script := func() *sketch { return missesChangeAt(100).underLoad(connectedScript) }
	stopped := func(kind run.Kind, from, to float64) *sketch {
		return script().stopsClients(kind, "clients-1", from, to)
	}
	for _, c := range []struct {
		name   string
		sketch *sketch
		// missing is for how many seconds s1 lacks bystander after the bound, and waits its longest push delay.
		missing, waits float64
		says           string
	}{
		{"it stays", script(), 95, 100, "to the end"},
		{"it hangs up", script().event("s1", model.ClientSilent, 30), 0, 0, ""},
		{"it is killed", stopped(run.KindKill, 30, 0), 0, 0, ""},
		{"it stays paused", stopped(run.KindPause, 30, 0), 0, 0, ""},
		{"it catches up after a pause", stopped(run.KindPause, 90, 150).pushed("s1", 150, bystander), 0, 0, ""},
		{"it does not", stopped(run.KindPause, 90, 150), 50, 0, "to the end"},
		{"a short pause", stopped(run.KindPause, 120, 124), 91, 20, "to the end"},
		{"it leaves behind", script().event("s1", model.ClientSilent, 120), 15, 20,
			"missing instance for up to 20 s at s1\n"},
		{"just before the end", script().event("s1", model.ClientSilent, 198), 93, 98,
			"missing instance for up to 98 s at s1\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			values := c.sketch.values()
			require.InDelta(t, c.missing, values["missing_instance_seconds"], 0.7)
			require.InDelta(t, c.waits, values["push_delay_max_ms"]/1000, 0.2)
			if table := tableOf(c.sketch); c.says == "" {
				require.NotContains(t, table, "subscriber")
			} else {
				require.Contains(t, table, c.says)
			}
		})
	}
}
