package checker

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/document"
	"muster/model/kv"
	"muster/model/run"
)

func TestALateOverwriteDoesNotHideALostWrite(t *testing.T) {
	third := instance(1, "3")
	s := rewritten().onLinks(run.KindIsolate, 5, 10, "n3", "n1", "n2").allObserve(21, 40, second).
		allObserve(40, 85, subject).registers("c1", third, 85, 85.1).allObserve(86, 100, third)
	worst := s.tolerating().readingAnyReplica().judged(t, Durable).Incidents[0]
	assert.Equal(t, Wrong, worst.Kind)
	assert.Equal(t, []Symptom{LostWrite}, worst.Symptoms)
}

func TestAServiceCanBeALostWrite(t *testing.T) {
	const name = "ephemeral-1"
	created := func() *sketch { return ephemeralSketch(100).sets(model.CreateService, 1, 0.5) }
	for _, c := range []struct {
		sketch *sketch
		kind   IncidentKind
		want   Symptom
	}{
		{created().listsServices(20, name).listsServices(30), Wrong, LostWrite},
		{created().listsServices(30), Stuck, LostWrite},
		{created().listsServices(20).listsServices(30, name), Late, StaleRead},
	} {
		i := c.sketch.judged(t, Services).Incidents[0]
		assert.Equal(t, c.kind, i.Kind)
		assert.Equal(t, []Symptom{c.want}, i.Symptoms, c.kind)
	}
}

// knowing gives a sketch the built-in entries of a file.
func (s *sketch) knowing(t *testing.T, file string) *sketch {
	d, err := document.ReadFile(file)
	require.NoError(t, err)
	require.NoError(t, d.Decode(&s.in.Run.Known.Failures))
	return s.withNodes()
}

// cutsOff isolates n3, as the only target.
func (s *sketch) cutsOff(from, to float64) *sketch {
	return s.onLinks(run.KindIsolate, from, to, "n3", "n1", "n2").on("n3")
}

// losesFiles has a power cut of a node with a strict disk from 30 s to 32 s.
func (s *sketch) losesFiles(node, losses string) *sketch {
	s.in.Run.Details = []byte(`{"cluster": {"disk": "strict"}}`)
	return s.fault(run.KindCrash, 30, 32).on(node).with(func(f *run.Injection) { f.Losses = losses })
}

func (s *sketch) printing(node string, when float64, text string) *sketch {
	s.in.Logs = map[string][]run.LogLine{node: {{T: at(when), Text: text}}}
	return s
}

// Each entry accepts its bug, and no case that differs from that in the node, the time, the sign or the harm.
func TestKnownFailuresRejectNearbyCases(t *testing.T) {
	const recorded, nats = "testdata/recorded-known.yaml", "./knownfile/released/nats@2.15.2.yaml"
	// lags has a node list the first version until 90 s.
	lags := func(behind string) *sketch {
		s := rewritten()
		for _, node := range s.in.History.Header.Nodes {
			if node == behind {
				s.observes(node, 20, 90, subject).observes(node, 90, 100, second)
			} else {
				s.observes(node, 21, 100, second)
			}
		}
		return s
	}
	// forgets has a node return to the first version for good.
	forgets := func(node string) *sketch {
		return rewritten().allObserve(21, 30, second).observes(node, 33, 100, subject)
	}
	// watches has a subscriber at a node that gets the second version at 90 s.
	watches := func(node string) *sketch {
		s := alive(100).registers("e1", second, 20, 20.1).allObserve(2, 20, subject).allObserve(21, 100, second).
			pushed("s1", 2, subject).pushed("s1", 90, second)
		s.records[len(s.records)-2].Node = node
		return s.cutsOff(12, 39)
	}
	// refuses has n1 fail writes for 96 s.
	refuses := func(from float64) *sketch {
		return ephemeralSketch(400).cutsOff(20, 46).recovers("n1", model.Register, from, from+96).allObserve(390, 400)
	}
	// silent has a subscriber that never gets a version which is written at a time.
	silent := func(from float64) *sketch {
		return alive(100).registers("e1", second, from, from+0.1).allObserve(2, from, subject).
			allObserve(from+1, 100, second).pushed("s1", 2, subject).cutsOff(12, 39)
	}
	// changes has a watch under preemption, which gets a new key at 2 s and then a change with each previous value. The
	// key's value is always v, and the changes are requested at a time.
	changes := func(requested float64, previous ...string) *sketch {
		s := persistentSketch().fault(run.KindPreempt, 1, 10).on("n1")
		answers := []kv.Data{{Entries: []kv.Entry{{Key: "k", Value: "v", Revision: 5, Created: true}}}}
		for i, value := range previous {
			e := kv.Entry{Key: "k", Value: "v", Revision: uint64(6 + i), Previous: value}
			answers = append(answers, kv.Data{Entries: []kv.Entry{e}})
			s.does("c1", model.Put, "", requested, 3, model.OK, func(invoked, completed *model.Record) {
				invoked.Data = &kv.Data{Store: "orders", Key: e.Key, Value: e.Value}
				completed.Data = &kv.Data{Revision: e.Revision}
			})
		}
		return s.hears(kv.Data{Revision: 5, Detailed: true}, answers...)
	}
	// drops has n3 lack a rewritten instance for a while after a cut.
	drops := func(until float64) *sketch {
		return rewritten().observes("n1", 21, 100, second).observes("n2", 21, 100, second).
			observes("n3", 21, 33, second).observes("n3", 33, until).observes("n3", until, 100, second).cutsOff(25, 30)
	}
	// skips has a subscriber that gets a later write, but that of 70 s only afterwards.
	skips := func() *sketch {
		other := instance(2, "1")
		return alive(100).registers("e1", second, 70, 70.1).registers("e2", other, 78, 78.1).
			allObserve(2, 70, subject).allObserve(71, 78, second).allObserve(79, 90, second, other).
			pushed("s1", 2, subject).pushed("s1", 79, subject, other).pushed("s1", 86, second, other).cutsOff(12, 39)
	}
	panics := func(text string) *sketch {
		s := persistentSketch()
		s.in.Run.Interrupted = "the program on n2 ended at 3s though no fault struck it: exit status 2, panic: " + text
		return s
	}
	// preserves has n3 list an instance that was deregistered during a cut, when it is last seen at a time.
	preserves := func(until float64) *sketch {
		return ephemeralSketch(until).registers("e1", subject, 1, 1.1).deregisters("e1", subject, 15, 15.1).
			cutsOff(12, 39).observes("n3", 60, 63, subject).observes("n3", until-3, until, subject).
			observes("n1", 16, 63).printing("n3", 50, "discovery is protected")
	}
	const discovery = "../examples/discovery/known.yaml"
	const stalled = "'$G > KV_muster' stalled"
	const etcd = "./knownfile/released/etcd.yaml"
	const cleanup = "not cleaned up, retrying"
	const catchUp = "Expected first catchup entry to be a snapshot"
	const raftLog = "on n3, /data/jetstream/$SYS/_js_/S-R3F-a1/msgs/2.blk vanished (9 bytes)"
	const stream = "on n3, /data/jetstream/$SYS/_js_/S-R3F-a1/tav.idx vanished (9 bytes) and " +
		"/data/jetstream/$G/streams/KV_a/msgs/2.blk vanished (9 bytes)"
	for name, c := range map[string]struct {
		file     string
		property Property
		sketch   *sketch
		want     string
	}{
		"the member that was cut off lags": {recorded, Durable, lags("n3").cutsOff(12, 39), "etcd#rejoin"},
		"another member lags":              {recorded, Durable, lags("n2").cutsOff(12, 39), ""},
		"the cut was short":                {recorded, Durable, lags("n3").cutsOff(29, 39), ""},
		"it loses a write":                 {recorded, Durable, forgets("n3").cutsOff(2, 28), ""},
		"its watcher lags":                 {recorded, AsWritten, watches("n3"), "etcd#rejoin"},
		"another member's watcher lags":    {recorded, AsWritten, watches("n2"), ""},
		"a watcher of no known member":     {recorded, AsWritten, watches(""), ""},

		"it is needed": {
			recorded, Available, refuses(74).fault(run.KindKill, 50, 0).on("n2"), "etcd#rejoin/majority",
		},

		"the others are a majority":  {recorded, Available, refuses(74), ""},
		"they become one again":      {recorded, Available, refuses(74).fault(run.KindKill, 50, 100).on("n2"), ""},
		"it is needed minutes later": {recorded, Available, refuses(274).fault(run.KindKill, 250, 0).on("n2"), ""},

		"a member loses a snapshot": {
			recorded, Durable, forgets("n3").losesFiles("n3", "").printing("n3", 25, "applying snapshot"),
			"etcd#snapshot-rename",
		},
		"it got no snapshot": {recorded, Durable, forgets("n3").losesFiles("n3", ""), ""},
		"another member had the power cut": {
			recorded, Durable, forgets("n3").losesFiles("n2", "").printing("n3", 25, "applying snapshot"), "",
		},

		"the first events lack previous values": {etcd, Watched, changes(1, "", "", "v"), "etcd#prev-kv"},
		"they have a wrong one":                 {etcd, Watched, changes(1, "z"), ""},
		"an earlier event had one":              {etcd, Watched, changes(1, "v", ""), ""},
		"a later write lacks one":               {etcd, Watched, changes(2.5, ""), ""},

		"a ticker is reset to zero": {
			etcd, Running, panics("non-positive interval for Ticker.Reset, in time.(*Ticker).Reset()"), "etcd#22296",
		},
		"one is created so": {etcd, Running, panics("non-positive interval for NewTicker, in time.NewTicker()"), ""},

		"a replica drops a key": {nats, Durable, drops(45).printing("n3", 35, stalled), "nats#partial-catch-up"},
		"no catch-up stalls":    {nats, Durable, drops(45), ""},
		"it lacks it for long":  {nats, Durable, drops(80).printing("n3", 35, stalled), ""},

		"a watch skips a change": {nats, Pushed, skips().printing("n3", 69, cleanup), "nats#late-cleanup/skipped"},
		"it had no cleanup":      {nats, Pushed, skips(), ""},

		"a node preserves an instance": {discovery, NoGhost, preserves(600), "discovery#missed-deregistration"},
		"it does for over an hour":     {discovery, NoGhost, preserves(4000), ""},

		"a server catches up": {
			nats, Durable, lags("n1").cutsOff(12, 39).printing("n3", 45, catchUp), "nats#catch-up",
		},
		"a stalled catch-up loses a write for good": {
			nats, Durable, forgets("n3").cutsOff(2, 28).printing("n3", 35, stalled), "",
		},
		"a watch ends with its consumer": {nats, Pushed, silent(85).printing("n3", 84, cleanup), "nats#late-cleanup"},
		"it ends without a cleanup":      {nats, Pushed, silent(85), ""},
		"it stays silent after one":      {nats, Pushed, silent(60).printing("n3", 59, cleanup), ""},

		"it logs nothing":         {nats, Durable, lags("n1").cutsOff(12, 39), ""},
		"another server logs it":  {nats, Durable, lags("n1").cutsOff(12, 39).printing("n2", 45, catchUp), ""},
		"a write is lost instead": {nats, Durable, forgets("n3").cutsOff(2, 28).printing("n3", 45, catchUp), ""},
		"the Raft log vanishes":   {recorded, Durable, forgets("n3").losesFiles("n3", raftLog), "nats#log-folder"},
		"the stream's file does":  {recorded, Durable, forgets("n3").losesFiles("n3", stream), ""},

		"an agent's file returns": {
			recorded, AsWritten, forgets("n3").losesFiles("n3", "on n3, /data/services/a1 reappeared (9 bytes)"),
			"consul#agent-files",
		},
		"another file returns": {
			recorded, AsWritten, forgets("n3").losesFiles("n3", "on n3, /data/raft/a1 reappeared (9 bytes)"), "",
		},
	} {
		t.Run(name, func(t *testing.T) {
			v := c.sketch.knowing(t, c.file).tolerating().judged(t, c.property)
			require.Equal(t, Violated, v.Outcome, v.Reason)
			var names []string
			for _, i := range v.Incidents {
				names = append(names, i.Known)
			}
			assert.Equal(t, []string{c.want}, slices.Compact(names), "%v", v.Incidents)
		})
	}
}
