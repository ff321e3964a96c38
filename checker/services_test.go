package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
)

func (s *sketch) listsServices(from float64, names ...string) *sketch {
	return s.does("auditor", model.ListServices, "n1", from, from+0.1, model.OK, func(invoked, answer *model.Record) {
		invoked.Service, answer.Names = s.service.Scope(), names
	})
}

func (s *sketch) describes(from, threshold float64) *sketch {
	return s.does("auditor", model.DescribeService, "n1", from, from+0.1, model.OK, func(_, completed *model.Record) {
		completed.Settings = &model.ServiceSettings{ProtectThreshold: threshold}
	})
}

func TestServices(t *testing.T) {
	const name = "ephemeral-1"
	a := with(instance(1, "1"))
	created := func() *sketch { return ephemeralSketch(300).sets(model.CreateService, 1, 0.5).listsServices(8, name) }
	left := func() *sketch {
		return ephemeralSketch(300).registers("c1", a, 1, 1.1).listsServices(8, name).deregisters("c1", a, 10, 10.1)
	}
	checkExamples(t, Services, []example{
		{"it has an instance", provides(300, a).listsServices(290, name), Holds, "listed 1 time"},
		{"it has an instance but is missing", provides(300, a).listsServices(290), Violated, "it has instances"},
		{"a disabled instance counts", provides(50, with(a, switchedOff)).listsServices(20), Violated, "has instances"},
		{"nobody looked", provides(50, a), Undecided, "no list of a stable majority"},
		{"a fault excuses it", created().fault("isolate", 10, 20).listsServices(30), Holds, ""},
		{"twice", created().listsServices(20, name, name), Violated, "twice"},
		{"created but missing", created().listsServices(50), Violated, "operator wrote it at 1.100 s"},
		{"an empty service may expire", created().listsServices(70).listsServices(100, name), Holds, ""},
		{"an empty service must expire", created().listsServices(140, name), Violated, "has been empty"},
		{"also one that had instances", left().listsServices(150, name), Violated, "has been empty"},
		{"a restart delays that", left().fault("kill", 50, 52).listsServices(150, name), Holds, ""},
		{"deleted", created().sets(model.DeleteService, 10, 0).listsServices(14, name).listsServices(20), Holds,
			"absent 1 time"},
		{"deleted but listed", created().sets(model.DeleteService, 10, 0).listsServices(20, name), Violated, "deleted"},
		{"its settings", created().describes(10, 0.5), Holds, "1 description"},
		{"its settings are lost", created().describes(10, 0), Violated, "but it must have threshold 0.5"},
		{"its settings go back", created().sets(model.UpdateService, 10, 1).describes(20, 0.5), Violated,
			"threshold 1"},
		{"settings stay while it has instances", provides(300, a).sets(model.UpdateService, 2, 1).describes(290, 0),
			Violated, "threshold 1"},
		{"it is not described", created().does("auditor", model.DescribeService, "n1", 10, 10.1, model.Fail,
			func(_, answer *model.Record) { answer.Status = 400 }), Violated, "does not describe"},
		{"no write succeeds", provides(50, a).listsServices(20, name).failsEach("n1", model.CreateService, 2, 9),
			Undecided, "no service could be created"},
		{"created twice", created().sets(model.CreateService, 1.05, 0.5), Violated, "had created"},
		{"created again", created().sets(model.DeleteService, 10, 0).sets(model.CreateService, 11, 1), Holds, ""},
	})
}
