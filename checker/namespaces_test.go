package checker

import (
	"testing"

	. "muster/checker/verdict"
	"muster/model"
	"muster/model/run"
)

func (s *sketch) writesNamespace(call model.Call, from float64, phase model.Phase) *sketch {
	return s.does("operator", call, "n1", from, from+0.1, phase, func(invoked, _ *model.Record) {
		invoked.Service = model.Service{Namespace: "shop"}.Scope()
	})
}

func (s *sketch) listsNamespaces(from float64, ids ...string) *sketch {
	return s.does("auditor", model.ListNamespaces, "n2", from, from+0.1, model.OK, func(_, answer *model.Record) {
		answer.Names = ids
	})
}

func TestNamespaces(t *testing.T) {
	created := func() *sketch { return persistentSketch().writesNamespace(model.CreateNamespace, 10, model.OK) }
	deleted := func(phase model.Phase) *sketch { return created().writesNamespace(model.DeleteNamespace, 20, phase) }
	checkExamples(t, Services, []example{
		{"created", created().listsNamespaces(12).listsNamespaces(16, "shop", "theirs"), Holds, "1 time"},
		{"missing", created().listsNamespaces(16), Violated, "operator created it at 10.100 s"},
		{"too early", created().listsNamespaces(5, "shop"), Violated, "nobody had created it yet"},
		{"deleted", deleted(model.OK).listsNamespaces(22, "shop").listsNamespaces(26), Holds, "2 times"},
		{"deleted but listed", deleted(model.OK).listsNamespaces(26, "shop"), Violated, "deleted it at 20.100 s"},
		{"perhaps deleted", deleted(model.Unknown).listsNamespaces(30, "shop").listsNamespaces(40), Holds, ""},
		{"not deleted", deleted(model.Fail).listsNamespaces(30), Violated, "does not list"},
		{"a fault excuses it", created().fault(run.KindIsolate, 5, 20).listsNamespaces(30), Undecided, ""},
	})
}
