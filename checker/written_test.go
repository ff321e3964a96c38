package checker

import (
	"testing"
	"time"

	. "muster/checker/verdict"
	"muster/model"
)

// with returns a changed copy of an ephemeral instance.
func with(i model.Instance, changes ...func(*model.Instance)) model.Instance {
	i.Ephemeral = true
	for _, change := range changes {
		change(&i)
	}
	return i
}

func weighing(weight float64) func(*model.Instance) {
	return func(i *model.Instance) { i.Weight = weight }
}

func describedAs(pairs ...string) func(*model.Instance) {
	return func(i *model.Instance) {
		i.Metadata = map[string]string{}
		for at := 0; at < len(pairs); at += 2 {
			i.Metadata[pairs[at]] = pairs[at+1]
		}
	}
}

func switchedOff(i *model.Instance) { i.Enabled = false }

func inTheEast(i *model.Instance) { i.Cluster = "east" }

// provides has c1 register instances at 1 s and keep them alive.
func provides(lasts float64, instances ...model.Instance) *sketch {
	s := ephemeralSketch(lasts)
	for _, i := range instances {
		s.registers("c1", i, 1, 1.1).heartbeats("c1", i, 5, lasts)
	}
	return s
}

func (s *sketch) overrides(i model.Instance, from float64) *sketch {
	return s.writes("c1", model.Update, i, from, from+0.1, model.OK)
}

// patches overrides an instance, except for the parts in kept.
func (s *sketch) patches(i model.Instance, from float64, kept ...string) *sketch {
	return s.does("c1", model.Update, "n1", from, from+0.1, model.OK, func(invoked, _ *model.Record) {
		invoked.Instance, invoked.Names = &i, kept
	})
}

func (s *sketch) selects(filter model.Filter, from float64, listed ...model.Instance) *sketch {
	return s.does("auditor", model.Select, "n1", from, from+0.1, model.OK, func(invoked, completed *model.Record) {
		invoked.Filter, completed.Instances = filter, listed
	})
}

// sets has an operator write the sketch's service.
func (s *sketch) sets(call model.Call, from, threshold float64) *sketch {
	return s.does("operator", call, "n1", from, from+0.1, model.OK, func(invoked, _ *model.Record) {
		if call != model.DeleteService {
			invoked.Settings = &model.ServiceSettings{ProtectThreshold: threshold}
		}
	})
}

func (s *sketch) speaking(protocol model.Protocol, profile string) *sketch {
	s.in.Run.Protocol, s.in.Run.Profile = string(protocol), profile
	return s
}

func TestAsWritten(t *testing.T) {
	a, b, east := with(instance(1, "1")), with(instance(2, "1")), with(instance(3, "1"), inTheEast)
	a2, off := with(instance(1, "2")), with(a, switchedOff)
	override := with(a, weighing(5), describedAs("zone", "b"))
	merged := with(a, weighing(5), describedAs("version", "1", "zone", "b"))
	changedInAFault := func() *sketch {
		return provides(90, a).fault("isolate", 10, 30).registers("c1", a2, 20, 20.1).observes("n1", 2, 9, a).
			observes("n1", 50, 90, a)
	}
	returns := func(at float64) *sketch {
		return ephemeralSketch(200).registers("c1", a, 1, 1.1).heartbeats("c1", a, 5, 15).overrides(override, 8).
			deregisters("c1", a, 20, 20.1).registers("c1", a, at, at+0.1).heartbeats("c1", a, at+5, 200).
			selects(model.Filter{Clusters: "east"}, 2)
	}
	retaining := func(s *sketch) *sketch {
		s.in.Bounds.Retained = 20 * time.Second
		return s
	}
	halfSick := func(threshold float64) *sketch {
		return provides(50, a, sick(b)).speaking(model.GRPC, "nacos2").sets(model.UpdateService, 2, threshold)
	}
	// The patch has weight 7, and other metadata, which it does not send.
	patched := func(earlier model.Instance) *sketch {
		return provides(50, a).overrides(earlier, 8).
			patches(with(a, weighing(7), describedAs("zone", "c")), 20, model.KeepsMetadata, model.KeepsEnabled)
	}
	checkExamples(t, AsWritten, []example{
		{"a patch keeps the rest", patched(override).observes("n1", 30, 50, with(merged, weighing(7))), Holds, ""},
		{"an unanswered patch may follow a later update", provides(50, a).
			does("c1", model.Update, "n1", 8, 9, model.Unknown, func(invoked, _ *model.Record) {
				invoked.Instance, invoked.Names = new(with(a, weighing(7))), []string{model.KeepsMetadata}
			}).overrides(override, 20).observes("n1", 30, 50, with(merged, weighing(7))), Holds, ""},
		{"a patch is lost", patched(override).observes("n1", 30, 50, merged), Violated, "overrode"},
		{"a patch clears the rest", patched(override).observes("n1", 30, 50, with(a, weighing(7))), Violated,
			"overrode"},
		{"a patch enables", patched(with(override, switchedOff)).observes("n1", 30, 50, with(merged, weighing(7))),
			Violated, "disabled"},
		{"as written", provides(50, a, b).observes("n1", 2, 50, a, b), Holds, "2 instances shown as written"},
		{"nothing listed", ephemeralSketch(50).allObserve(0, 50), Undecided, "no instance"},
		{"all nodes lose a field", provides(50, a).allObserve(10, 50, with(a, describedAs())), Violated,
			`lists 10.0.0.1:80#DEFAULT with weight 1, but c1 wrote weight 1 {version: "1"} at 1.100 s`},
		{"a change takes a moment", provides(50, a).registers("c1", a2, 20, 20.1).observes("n1", 2, 25, a).
			observes("n1", 25, 50, a2), Holds, ""},
		{"a change is lost", provides(50, a).registers("c1", a2, 20, 20.1).observes("n1", 2, 50, a), Violated, "wrote"},
		{"the second of two changes at one moment is lost", provides(50, a).registers("c1", a, 19.9, 20).
			registers("c1", a2, 20, 20.1).observes("n1", 2, 50, a), Violated, "wrote"},
		{"a registration right after a deregistration is lost", provides(50, a).deregisters("c1", a, 19.9, 20).
			registers("c1", a, 20, 20.1).observes("n1", 30, 50), Violated, "does not list"},
		{"an unanswered change may come at any time", provides(50, a).mayRegister("c1", a2, 10).
			registers("c1", a, 12, 12.1).observes("n1", 30, 50, a2), Holds, ""},
		{"disabled and hidden", provides(50, off, b).observes("n1", 10, 50, b), Holds, ""},
		{"disabled but listed", provides(50, off).observes("n1", 10, 50, a), Violated, "disabled"},
		{"enabled again but hidden", provides(50, off).registers("c1", a, 10, 10.1).observes("n1", 20, 50), Violated,
			"does not list"},
		{"listed twice", provides(50, a).observes("n1", 10, 50, a, a), Violated, "twice"},

		{"an override merges", provides(50, a).overrides(override, 8).observes("n1", 15, 50, merged), Holds, ""},
		{"an override is lost", provides(50, a).overrides(override, 8).observes("n1", 15, 50, a), Violated, "overrode"},
		{"in nacos1 an update replaces", provides(50, a).speaking("", "nacos1").overrides(override, 8).
			observes("n1", 15, 50, override), Holds, ""},
		{"an override outlives a short absence", returns(50).observes("n1", 60, 200, a), Violated, "overrode"},
		{"a plain load does not rely on that", provides(50, a).overrides(override, 8).registers("c1", a2, 10, 10.1).
			observes("n1", 20, 50, a2), Holds, ""},
		{"an override may expire after a minute", returns(80).observes("n1", 90, 99, a).observes("n1", 99, 200, merged),
			Holds, ""},
		{"or as soon as the settings say", retaining(returns(50)).observes("n1", 60, 200, a), Holds, ""},
		{"an override must expire in the end", returns(120).observes("n1", 130, 200, merged), Violated, "wrote"},

		{"a filter", provides(50, a, east).selects(model.Filter{Clusters: "east"}, 20, east), Holds, ""},
		{"a filter drops too much", provides(50, a, east).selects(model.Filter{Clusters: "east,DEFAULT"}, 20, east),
			Violated, "does not list 10.0.0.1:80#DEFAULT for the clusters east,DEFAULT"},
		{"only the healthy", halfSick(0).selects(model.Filter{HealthyOnly: true}, 20, a), Holds, ""},
		{"not only the healthy", halfSick(0).selects(model.Filter{HealthyOnly: true}, 20, a, sick(b)), Violated,
			"only healthy instances were requested"},
		{"above the threshold", halfSick(0.25).observes("n1", 10, 50, a, sick(b)), Holds, ""},
		{"protected above the threshold", halfSick(0.25).observes("n1", 10, 50, a, b), Violated, "is not reached"},
		{"protected at the threshold", halfSick(0.5).observes("n1", 10, 50, a, b), Holds, ""},
		{"unprotected at the threshold", halfSick(0.5).observes("n1", 10, 50, a, sick(b)), Violated, "is reached"},

		{"a fault undoes a change", changedInAFault().tolerating(), Violated, "wrote"},
		{"which some systems may do", changedInAFault().tolerating(LostUpdate), Holds,
			"1 instance allowed: lost-update"},
		{"but not to a change from before the fault", provides(90, a).registers("c1", a2, 2, 2.1).
			fault("isolate", 10, 30).observes("n1", 50, 90, a).tolerating(LostUpdate), Violated, "wrote"},
	})
}

func TestScoped(t *testing.T) {
	a, b := with(instance(1, "1")), with(instance(2, "1"))
	// elsewhere has a registered in the sketch's service, and other instances under its name in another namespace.
	elsewhere := func(others ...model.Instance) *sketch {
		s := provides(50, a).fault("isolate", 10, 0)
		s.service.Namespace = "staging"
		for _, other := range others {
			s.registers("c2", other, 2, 2.1)
		}
		s.service.Namespace = "public"
		return s
	}
	heavy, other := with(a, weighing(7)), with(instance(1, "other"))
	checkExamples(t, Scoped, []example{
		{"stale but its own", elsewhere(b).deregisters("c1", a, 5, 5.1).observes("n1", 20, 50, a), Holds, "2 services"},
		{"nothing listed", elsewhere(b).observes("n1", 20, 50), Undecided, "all lists were empty"},
		{"an instance leaks", elsewhere(b).observes("n1", 20, 21, a, b), Violated, "nobody had registered it there"},
		{"a weight leaks", elsewhere(heavy).observes("n1", 20, 21, heavy), Violated, "the weight 7"},
		{"metadata leak", elsewhere(other).observes("n1", 20, 21, other), Violated, `version: "other"`},
		{"a push leaks", elsewhere(b).pushed("s1", 20, b), Violated, "s1 was pushed 10.0.0.2:80#DEFAULT in public/"},
		{"a cluster leaks", elsewhere().selects(model.Filter{Clusters: "east"}, 20, a), Violated, "another cluster"},
		{"it is listed before it is written", elsewhere().registers("c1", b, 30, 30.1).observes("n1", 20, 21, b),
			Violated, "nobody had registered"},
		{"a leak follows right lists", elsewhere(heavy).observes("n1", 10, 15, a).observes("n1", 20, 21, heavy),
			Violated, "the weight 7"},
		{"a filter ignores a right list",
			elsewhere().observes("n1", 10, 15, a).selects(model.Filter{Clusters: "east"}, 20, a),
			Violated, "another cluster"},
		{"an earlier list shows what only a later one may",
			elsewhere().registers("c1", b, 30, 30.1).observes("n1", 40, 41, b).pushed("s1", 20, b),
			Violated, "nobody had registered"},
		{"a service leaks", elsewhere().listsServices(20, "jobs"), Violated, "DEFAULT_GROUP/jobs, to which nobody"},
	})
}
