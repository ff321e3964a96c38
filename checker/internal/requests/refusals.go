package requests

import (
	"net/http"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/model"
)

// mayBeRefused reports whether a node has refused an update or a write of a service, and may be right. The instance or
// the service may be gone, a new service may exist already, and one to delete may have instances. A refusal is wrong
// only if an undisturbed node must have what a client of the load updates.
func (d *Duties) mayBeRefused(o *model.Operation, took facts.Span) bool {
	status := o.Completed.Status
	isDenial := status == http.StatusUnauthorized || status == http.StatusForbidden
	isRefusal := o.Completed.Phase == model.Fail && status/100 == 4
	if !history.WritesSettings(o) || !isRefusal {
		return false
	}
	if _, scripted := d.ScriptUsesConnection[o.Invoked.Client]; scripted {
		return true
	}
	return !isDenial && !(d.undisturbed.covers(took, history.NodeOf(o)) && d.mustHaveSubject(o, took))
}

// mustHaveSubject reports whether an operation updates an instance or a service that its node must have.
func (d *Duties) mustHaveSubject(o *model.Operation, took facts.Span) bool {
	m, node := allowed.Of(d.in), history.NodeOf(o)
	v := facts.View{Service: o.Invoked.Service, Node: node, Sender: node, Asked: took.From, Answered: took.To}
	switch {
	case o.Invoked.Call == model.Update && o.Invoked.Instance != nil:
		return m.Has(v, m.Instance(instanceOf(o), o.Invoked.Ephemeral))
	case o.Invoked.Call == model.UpdateService && m.Services[v.Service] != nil:
		for _, i := range m.Services[v.Service].Instances {
			if m.Has(v, i) {
				return true
			}
		}
	}
	return false
}
