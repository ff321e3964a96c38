package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// startsBehind has n3 behind slow links, and restart at 40 s. It lacks a live instance for a second.
func startsBehind(delay time.Duration, from float64) *sketch {
	return alive(120).onLinks(run.KindSlowLink, 10, 0, "n3", "n1", "n2").with(delayed(delay)).
		fault(run.KindKill, 35, 40).on("n3").observes("n1", 7, 120, subject).observes("n2", 7, 120, subject).
		observes("n3", 7, 35, subject).observes("n3", from, from+1).observes("n3", 100, 120, subject)
}

func TestNodesThatCannotReachEachOtherInTime(t *testing.T) {
	loses := func(load string) *sketch {
		s := alive(120).onLinks(run.KindLossyLink, 10, 0, "n3", "n1").with(losing(0.02)).observes("n3", 90, 91).
			allObserve(100, 120, subject)
		s.in.Run.Details = []byte(`{"load": {"variety": {` + load + `}}}`)
		return s.tolerating(PeerTimeout)
	}
	// suspects has n1 give up on n3 from 40 s to 45 s, and n3 lack an instance for a second.
	suspects := func(from float64) *sketch {
		return alive(120).observes("n3", from, from+1).allObserve(111, 120, subject).
			logs(40, "n1", run.EventMemberState, map[string]any{"member": "n3", "state": "SUSPICIOUS"}).
			logs(45, "n1", run.EventMemberState, map[string]any{"member": "n3", "state": "UP"}).tolerating(PeerTimeout)
	}
	stalls := func(stall time.Duration, from float64) *sketch {
		s := suspects(from).fault(run.KindPreempt, 10, 110).on("n3")
		s.in.Delays = []run.Delay{{T: at(35), Machine: "n3", Fault: 1, For: stall}}
		return s
	}
	tail := func(mean time.Duration, other string, from float64) *sketch {
		return suspects(from).onLinks(run.KindLongTail, 10, 110, "n3", other).
			with(func(s *run.Injection) { s.Delay, s.Share = mean, 0.4 })
	}
	checkExamples(t, NoLoss, []example{
		{"late packets make a node seem down", tail(400*time.Millisecond, "n1", 44), Holds, "allowed: peer-timeout"},
		{"it has long been up despite them", tail(400*time.Millisecond, "n1", 70), Violated, "n3"},
		{"no packet is that late", tail(200*time.Millisecond, "n1", 44), Violated, "n3"},
		{"they are late on another link", tail(400*time.Millisecond, "n2", 44), Violated, "n3"},
		{"the suspect is really down", tail(400*time.Millisecond, "n1", 110).fault(run.KindKill, 60, 0).on("n3").
			logs(61, "n1", run.EventMemberState, map[string]any{"member": "n3", "state": "DOWN"}).
			observes("n1", 100, 101), Violated, "n1 does not list"},
		{"a stalled node seems down", stalls(time.Second, 44), Holds, "allowed: peer-timeout"},
		{"it has long been up again", stalls(time.Second, 70), Violated, "n3"},
		{"its stalls were short", stalls(100*time.Millisecond, 44), Violated, "n3"},
		{"large messages are lost", loses(`"batchers": 1, "ballast": true`), Holds, "allowed: peer-timeout"},
		{"padded metadata are no excuse", loses(`"ballast": true`), Violated, "n3"},
		{"small ones get through", loses(""), Violated, "n3"},
		{"it serves before it has loaded", startsBehind(600*time.Millisecond, 45).tolerating(PeerTimeout), Holds,
			"1 instance allowed: peer-timeout"},
		{"an election is no reason", alive(120).fault(run.KindSlowDisk, 3, 0).on("n1", "n2", "n3").
			with(delayed(150*time.Millisecond)).becomes(20, "n2", "candidate").observes("n3", 60, 61).
			tolerating(PeerTimeout), Violated, "n3"},
		{"it had time to load", startsBehind(400*time.Millisecond, 45).tolerating(PeerTimeout), Violated, "n3"},
		{"it started long ago", startsBehind(900*time.Millisecond, 95).tolerating(PeerTimeout), Violated, "n3"},
	})
	// fails has persistent registrations fail at n2 from 65 s on. They never succeed again, so a tolerance leaves
	// the run undecided.
	fails := func() *sketch {
		return persistentSketch().allObserve(60, 90).failsEach("n2", model.Register, 65, 85).
			tolerating(PeerTimeout, EmptyNode)
	}
	led := func(s *sketch, nodes ...string) *sketch {
		for _, node := range nodes {
			s.logs(2, node, run.EventRaftLeader, map[string]any{"leader": "10.0.0.2:8848"})
		}
		return s
	}
	cut := func() *sketch { return fails().onLinks(run.KindIsolate, 3, 0, "n1", "n2", "n3") }
	slow := func(delay time.Duration, machine string) *sketch {
		return fails().onLinks(run.KindSlowLink, 3, 0, machine, "n2", "n3").with(delayed(delay))
	}
	disks := func(delay time.Duration) *sketch {
		return fails().fault(run.KindSlowDisk, 3, 0).on("n1", "n2").with(delayed(delay))
	}
	elects := func(s *sketch, until float64) *sketch {
		s.becomes(20, "n2", "candidate")
		if until > 0 {
			s.becomes(until, "n2", "leader")
		}
		return s
	}
	checkExamples(t, Available, []example{
		{"a member is cut off before the first leader", cut(), Undecided, "allowed: empty-node"},
		{"one node of the majority is empty", led(cut(), "n1", "n2"), Undecided, "allowed: empty-node"},
		{"the majority has had a leader", led(cut(), "n2", "n3"), Violated, "at n2"},
		{"without the tolerance", cut().tolerating(), Violated, "at n2"},
		{"all members answer", fails(), Violated, "at n2"},
		{"votes travel too slowly", elects(slow(600*time.Millisecond, "n1"), 0), Undecided, "allowed: peer-timeout"},
		{"a leader loses its lease", elects(slow(300*time.Millisecond, "n1"), 0), Undecided, "allowed: peer-timeout"},
		{"a leader is promised", elects(slow(350*time.Millisecond, "n1"), 0).electingWithin(1000), Violated, "at n2"},
		{"the links are fast enough", elects(slow(150*time.Millisecond, "n1"), 0), Violated, "at n2"},
		{"they are written too slowly", elects(disks(150*time.Millisecond), 0), Undecided, "allowed: peer-timeout"},
		{"the disks are fast enough", elects(disks(50*time.Millisecond), 0), Violated, "at n2"},
		{"a majority's are", elects(disks(150*time.Millisecond).on("n1"), 0), Violated, "at n2"},
		{"the candidate has found its leader", elects(disks(150*time.Millisecond), 0).
			logs(25, "n2", run.EventRaftLeader, map[string]any{"leader": "10.0.0.1:8848"}), Violated, "at n2"},
		{"two links do not add up", led(slow(600*time.Millisecond, "n1"), "n1", "n2", "n3").
			onLinks(run.KindSlowLink, 3, 0, "n2", "n3").with(delayed(600*time.Millisecond)).
			failsEach("n2", model.Register, 86, 95), Violated, "at n2"},
		{"the candidate is gone", led(disks(150*time.Millisecond).on("n2", "n3"), "n2", "n3").
			becomes(20, "n1", "candidate").step(run.KindKill, 22, "n1"), Violated, "at n2"},
		{"the candidate has its majority again", elects(disks(150*time.Millisecond), 0).
			fault(run.KindKill, 25, 30).on("n1", "n3"), Undecided, "allowed: peer-timeout"},
		{"it has restarted as a follower", elects(led(disks(150*time.Millisecond), "n1", "n2", "n3"), 0).
			fault(run.KindKill, 25, 30).on("n2"), Violated, "at n2"},
		{"only a few packets are late", led(fails(), "n1", "n2", "n3").onLinks(run.KindLongTail, 3, 0, "n1", "n2").
			with(delayed(time.Second)), Violated, "at n2"},
		{"the election is over", elects(disks(150*time.Millisecond), 30), Violated, "at n2"},
		{"they had a leader", led(slow(600*time.Millisecond, "n1"), "n1", "n2", "n3"), Violated, "at n2"},
		{"they are 1 s apart", led(slow(time.Second, "n1"), "n1", "n2", "n3"), Undecided, "allowed: peer-timeout"},
		{"only the clients are", led(slow(time.Second, "clients"), "n1", "n2", "n3"), Violated, "at n2"},
	})
}

func TestAForwardedPersistentWriteCrossesASlowLinkTwice(t *testing.T) {
	fails := func(protocol model.Protocol, delay time.Duration, after float64) *sketch {
		s := persistentSketch().speaking(protocol, "nacos2").allObserve(60, 90).
			onLinks(run.KindSlowLink, 3, 0, "n2", "n1", "n3").with(delayed(delay))
		for t := 65.0; t < 85; t += after {
			s.writes("c1", model.Register, subject, t, t+after, model.Unknown)
		}
		return s.tolerating(PeerTimeout)
	}
	nacos1 := func(delay time.Duration, after float64) *sketch {
		return fails(model.HTTP, delay, after).speaking(model.HTTP, "nacos1")
	}
	checkExamples(t, Available, []example{
		{"nacos1 also waits to see the write", nacos1(150*time.Millisecond, 2), Undecided, "allowed: peer-timeout"},
		{"nacos1 fails before the timeout", nacos1(150*time.Millisecond, 1), Violated, "no register request"},
		{"nacos1 has a fast link", nacos1(120*time.Millisecond, 2), Violated, "no register request"},
		{"over HTTP", fails(model.HTTP, 600*time.Millisecond, 1), Undecided, "allowed: peer-timeout"},
		{"it is too early for a timeout", fails(model.HTTP, 400*time.Millisecond, 1), Violated, "no register request"},
		{"forwarding times out", fails(model.HTTP, 400*time.Millisecond, 2), Undecided, "allowed: peer-timeout"},
		{"the link is fast enough", fails(model.HTTP, 150*time.Millisecond, 2), Violated, "no register request"},
		{"gRPC forwards nothing", fails(model.GRPC, 600*time.Millisecond, 2), Violated, "no register request"},
	})
}

func TestAFaultDuringTheFirstStart(t *testing.T) {
	// starts has n2 crash, and n1 refuse all requests until it serves.
	starts := func(crash, serves float64) *sketch {
		return persistentSketch().fault(run.KindCrash, crash, 6.5).on("n2").failsEach("n1", model.Query, 0, serves-1).
			observes("n1", serves, 60).allObserve(60, 70).tolerating(EmptyNode)
	}
	checkExamples(t, Available, []example{
		{"it serves soon", starts(1.4, 7), Holds, "allowed: empty-node"},
		{"without the tolerance", starts(1.4, 7).tolerating(), Violated, "at n1"},
		{"it takes too long", starts(1.4, 25), Violated, "at n1"},
		{"the fault is harmless", starts(1.4, 7).with(func(s *run.Injection) { s.Kind = run.KindClockJump }),
			Violated, "at n1"},
		{"the fault came later", starts(5.5, 7), Violated, "at n1"},
	})
}
