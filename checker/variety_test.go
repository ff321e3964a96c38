package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

// secondOverGRPC is a scenario in which c1 sends heartbeats, and c2 has a connection.
const secondOverGRPC = `{"load": {"variety": {"grpc_share": 0.5}}}`

func TestEachInstanceExpiresByItsOwnBounds(t *testing.T) {
	leased := func(unhealthy, removed string) model.Instance {
		i := subject
		i.Metadata = map[string]string{model.UnhealthyAfterKey: unhealthy, model.RemovedAfterKey: removed}
		return i
	}
	listed := func(client string, i model.Instance, until float64) *sketch {
		return under(secondOverGRPC, ephemeralSketch(60)).registers(client, i, 1, 1.1).
			allObserve(2, until, i).allObserve(until+1, 60).tolerating()
	}
	checkExamples(t, Expiry, []example{
		{"a connection is dropped after 20 s", listed("c2", subject, 22), Holds, "timely removal"},
		{"heartbeats last longer", listed("c1", subject, 22), Violated, "rules that out"},
		{"a connection lingers", listed("c2", subject, 37), Violated, "must be gone by 34.100 s"},
		{"a short lease", listed("c1", leased("14000", "18000"), 20), Holds, "timely removal"},
		{"a short lease is ignored", listed("c1", leased("6000", "8000"), 20), Violated, "by 15.100 s"},
		{"a long lease is ignored", listed("c1", leased("25000", "40000"), 32), Violated, "rules that out"},
	})
}

func TestOnlyACutOffNodeMayKeepASilentConnection(t *testing.T) {
	lists := func(client, node string, from float64) *sketch {
		return under(secondOverGRPC, ephemeralSketch(340)).registers(client, subject, 1, 1.1).
			fault(run.KindIsolate, 10, 260).observes(node, from, from+3, subject).allObserve(330, 340)
	}
	silent := func() *sketch {
		s := under(secondOverGRPC, ephemeralSketch(340)).registers("c2", subject, 1, 1.1)
		s.in.Run.Machines = []run.Machine{{Name: "clients", Role: "workload"}}
		return s.observes("n3", 150, 153, subject).allObserve(330, 340)
	}
	checkExamples(t, NoGhost, []example{
		{"it had expired before", silent().fault(run.KindIsolate, 40, 260), Violated, "last registration"},
		{"only clients are cut off", silent().onLinks(run.KindCut, 10, 260, "clients", "n1"), Violated,
			"last registration"},
		{"a copy", lists("c2", "n3", 100), Holds, "allowed: stale-connection"},
		{"for too long", lists("c2", "n3", 250), Violated, "last registration"},
		{"at its own node", lists("c2", "n1", 100), Violated, "last registration"},
		{"without a connection", lists("c1", "n3", 100), Violated, "last registration"},
	})
}

func TestSwitches(t *testing.T) {
	does := func(s *sketch, call model.Call, from float64, value string) *sketch {
		return s.does("administrator", call, "n1", from, from+0.1, model.OK, func(invoked, completed *model.Record) {
			invoked.Settings = &model.ServiceSettings{Metadata: map[string]string{"period": value}}
			completed.Settings = invoked.Settings
		})
	}
	reads := func(from float64, value string) *sketch {
		s := persistentSketch().writesNamespace(model.CreateNamespace, 1, model.OK).listsNamespaces(9, "shop")
		return does(does(s, model.SetSwitch, 10, "2"), model.ReadSwitch, from, value)
	}
	checkExamples(t, Services, []example{
		{"as set", reads(20, "2"), Holds, ""},
		{"not yet", reads(12, "1"), Holds, ""},
		{"lost", reads(20, "1"), Violated, "has the switch period at 1, but administrator set it to 2"},
	})
}

func TestATransferOfTheLeadershipExcusesOnlyItsElection(t *testing.T) {
	failsUntil := func(to float64) *sketch {
		return persistentSketch().allObserve(0, 100).failsEach("n1", model.TransferLeader, 30, 34).
			recovers("n2", model.Register, 30, to)
	}
	checkExamples(t, Available, []example{
		{"briefly", failsUntil(36), Holds, "12 calls failed"},
		{"amid transfers", failsUntil(44).failsEach("n1", model.TransferLeader, 35, 90), Holds, "76 calls failed"},
		{"for longer than an election", failsUntil(60).failsEach("n1", model.TransferLeader, 35, 90), Violated,
			"no register request succeeded"},
		{"for long", failsUntil(44), Violated, "no register request succeeded"},
	})
}

func TestANewerCopyOfAClientMayLackAService(t *testing.T) {
	isolatesN3 := func(s *run.Injection) { s.Links = map[string][]string{"n3": {"n1", "n2"}} }
	missing := func(other model.Instance, from float64) *sketch {
		s := under(`{"load": {"variety": {"providers": 1}}}`, ephemeralSketch(100)).fault(run.KindIsolate, 5, 50).
			registers("c1", subject, 35, 35.1).heartbeats("c1", subject, 40, 100)
		return s.does("c1", model.Register, "n2", 41, 41.1, model.OK, func(invoked, _ *model.Record) {
			invoked.Service.Name, invoked.Instance = "other", &other
		}).observes("n1", from, from+1).allObserve(90, 100, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"after the heal", missing(subject, 52), Holds, "allowed: lost-update"},
		{"before the heal", missing(subject, 46), Violated, "does not list"},
		{"after the recovery", missing(subject, 80), Violated, "does not list"},
		{"the other node knew of it", missing(subject, 52).with(isolatesN3), Violated, "does not list"},
		{"another address", missing(bystander, 52), Violated, "does not list"},
	})
	// silent has the client send its last heartbeat at a time, and n1 lack the instance after the recovery.
	silent := func(last float64) *sketch {
		s := under(`{"load": {"variety": {"providers": 1}}}`, ephemeralSketch(120)).fault(run.KindIsolate, 5, 50).
			registers("c1", subject, 46, 46.1).writesAt("n1", model.Heartbeat, last)
		return s.does("c1", model.Register, "n2", 51.5, 51.6, model.OK, func(invoked, _ *model.Record) {
			invoked.Service.Name, invoked.Instance = "other", &subject
		}).observes("n1", 47, 50, subject).observes("n1", 77, 78).allObserve(115, 120)
	}
	checkExamples(t, Expiry, []example{
		{"nothing brings it back", silent(51).observes("n1", 53, 54), Holds, "allowed: lost-update"},
		{"it was not lost in the recovery", silent(51), Violated, "does not list"},
		{"it came back", silent(51).observes("n1", 53, 54).observes("n1", 56, 57, subject), Violated, "does not list"},
		{"a heartbeat found it", silent(56).observes("n1", 53, 54), Violated, "does not list"},
	})
	// seen has n1 list a registration at once, and lack it before the other nodes must know of it.
	seen := func(other model.Instance) *sketch {
		s := under(`{"load": {"variety": {"providers": 1}}}`, ephemeralSketch(100)).fault(run.KindIsolate, 5, 50).
			registers("c1", subject, 49, 49.1).heartbeats("c1", subject, 54, 100)
		return s.does("c1", model.Register, "n2", 51, 51.1, model.OK, func(invoked, _ *model.Record) {
			invoked.Service.Name, invoked.Instance = "other", &other
		}).observes("n1", 50, 52, subject).observes("n1", 52, 53).allObserve(90, 100, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"just after the registration", seen(subject), Holds, "allowed: lost-update"},
		{"all nodes had it before", seen(subject).registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 45).
			with(func(s *run.Injection) { s.At = at(45) }), Violated, "52.010 s n1 does not list"},
		{"that soon, but at another address", seen(bystander), Violated, "does not list"},
	})
	subject := with(subject)
	earlier := func(cut, from float64, listed ...model.Instance) *sketch {
		s := under(`{"load": {"variety": {"providers": 1}}}`, ephemeralSketch(100)).fault(run.KindIsolate, cut, 50).
			registers("c1", subject, 1, 1.1).heartbeats("c1", subject, 5, 100)
		return s.does("c1", model.Register, "n2", 51, 51.1, model.OK, func(invoked, _ *model.Record) {
			invoked.Service.Name, invoked.Instance = "other", &subject
		}).observes("n1", from, from+1, listed...).allObserve(90, 100, subject)
	}
	checkExamples(t, NoLoss, []example{
		{"the other node has expired it", earlier(15, 52), Holds, "allowed: lost-update"},
		{"its lease still ran there", earlier(30, 52), Violated, "does not list"},
		{"the recovery is no part of the cut", earlier(35, 62), Violated, "does not list"},
		{"it was unhealthy there", earlier(30, 52, sick(subject)), Holds, "allowed: lost-update"},
		{"the cut was too short for that", earlier(44, 58, sick(subject)), Violated, "unhealthy"},
	})
	checkExamples(t, AsWritten, []example{
		{"it was unhealthy there", earlier(30, 52, sick(subject)), Holds, "allowed: lost-update"},
		{"without the tolerance", earlier(30, 52, sick(subject)).tolerating(), Violated, "unhealthy"},
	})
	checkExamples(t, Kept, []example{
		{"after the heal", missing(subject, 62), Holds, "allowed: lost-update"},
		{"after the recovery", missing(subject, 80), Violated, "does not list"},
		{"another address", missing(bystander, 62), Violated, "does not list"},
	})
}
