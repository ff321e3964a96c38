package requests

import (
	"fmt"
	"net/http"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/tolerance"
	"muster/checker/verdict"
	"muster/model"
)

// misread reports whether a calm cluster has called a request invalid, in a load whose clients vary their wording. No
// series shows that, because the next attempt has another wording. A script may well send an invalid request, and a
// registration may conflict with the kind of its service. For settings, see mayBeRefused.
func (f *failures) misread(o *model.Operation, took facts.Span) bool {
	_, scripted := f.ScriptUsesConnection[o.Invoked.Client]
	return f.Load.Variety.Omissions && o.Completed.Status == http.StatusBadRequest && !scripted &&
		o.Invoked.Call != model.Register && !history.WritesSettings(o) && f.Calm(took)
}

// reportMisread records a misread request. The first of each kind becomes evidence.
func (f *failures) reportMisread(o *model.Operation) {
	kind := series{call: o.Invoked.Call}
	e := verdict.Evidence{
		T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: history.NodeOf(o),
		Text: fmt.Sprintf("%s refused a valid %s request: %s", history.NodeOf(o), kind.call, o.Completed.Error),
	}
	if f.excused.Excuse(o, tolerance.Case{Client: e.Node}, e) {
		return
	}
	f.wrongAnswers = append(f.wrongAnswers, e)
	if !f.reported[kind] {
		f.reported[kind], f.evidence = true, append(f.evidence, e)
	}
}
