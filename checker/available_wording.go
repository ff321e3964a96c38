package checker

import (
	"fmt"
	"net/http"

	"muster/model"
)

// misread reports whether a calm cluster has called a request invalid, in a load whose clients vary their wording. No
// series shows that, because the next attempt has another wording. A script may well send an invalid request, and a
// registration may conflict with the kind of its service.
func (f *failures) misread(o *model.Operation, took span) bool {
	_, scripted := f.scripts[o.Invoked.Client]
	return f.load.Variety.Omissions && o.Completed.Status == http.StatusBadRequest && !scripted &&
		o.Invoked.Call != model.Register && f.calm(took)
}

// reportMisread records the first misread request of each kind.
func (f *failures) reportMisread(o *model.Operation) {
	kind := series{call: o.Invoked.Call}
	e := Evidence{
		T: o.Completed.T, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: nodeOf(o),
		Text: fmt.Sprintf("%s refused a valid %s request: %s", nodeOf(o), kind.call, o.Completed.Error),
	}
	if !f.excused.excuse(o, excusedCase{client: e.Node}, e) && !f.reported[kind] {
		f.reported[kind], f.evidence = true, append(f.evidence, e)
	}
}
