// Package changes derives every change that a client can make from the model of the API.
//
// It crosses each request that writes with what that request carries:
//
//	a field        goes to zero, to its default and to its extremes, and is left out
//	a collection   gets its first element and one more, loses one at either end and its last, and is written again
//	an object      is created, removed, and created again with other values
//
// variations.go has these rules, and the fields to which they apply. This file has the requests.
package changes

import (
	"slices"
	"strings"
	"time"

	"muster/model"
)

// Change is one change, in a service of its own.
type Change struct {
	// Name is unique, and names the service: "grpc-ephemeral-register-weight-zero".
	Name      string
	Protocol  model.Protocol
	Ephemeral bool
	// Field is the parameter that it changes. It is empty if it changes an object as a whole.
	Field string
	// OmitsDefaults is set if its requests leave out each parameter that has its default value.
	OmitsDefaults bool
	// Scope chooses among the load's scopes, of which 0 is its own. HasLongestName pads the service's name.
	Scope          int
	HasLongestName bool
	// Before leads to the old state, which all nodes get to know. Steps is the change itself.
	Before, Steps []Step
}

// Step is one request.
type Step struct {
	Request Request
	// Instances has one element, except in a Batch. Their IP is empty or IPv6, for an address of the change's own.
	Instances []model.Instance
	// Kept names the parts that a Patch leaves out; see model.Record.Names.
	Kept     []string
	Settings model.ServiceSettings
	Filter   model.Filter
}

// WritesService reports whether the step creates, changes or removes the service itself.
func (s Step) WritesService() bool {
	return s.Request == CreateService || s.Request == UpdateService || s.Request == DeleteService
}

// Pause is the time between two steps of Change.Before, in which the first reaches the other nodes. Preparation is the
// longest time from the first of these steps to the last.
const (
	Pause       = 2 * time.Second
	Preparation = 2 * Pause
)

// IPv6 stands for the IPv6 address of a change.
const IPv6 = "::"

// Request is a kind of request that writes.
type Request string

// The requests.
const (
	Register   Request = "register"
	Deregister Request = "deregister"
	// Batch replaces all instances of a gRPC connection in a service.
	Batch Request = "batch"
	// Announce registers with a full heartbeat.
	Announce Request = "announce"
	// Update sets all of an operator's values, and Patch some. AddMetadata and RemoveMetadata edit some keys.
	Update         Request = "update"
	Patch          Request = "patch"
	AddMetadata    Request = "add-metadata"
	RemoveMetadata Request = "remove-metadata"
	CreateService          = Request(model.CreateService)
	UpdateService          = Request(model.UpdateService)
	DeleteService          = Request(model.DeleteService)
	Subscribe      Request = "subscribe"
	Unsubscribe    Request = "unsubscribe"
)

// Of returns the changes that a load makes. A basic one makes only those that any registry offers.
func Of(v model.Variety) (all []Change) {
	if v.ChangesAt == 0 {
		return nil
	}
	for _, protocol := range []model.Protocol{model.HTTP, model.GRPC} {
		for _, ephemeral := range []bool{true, false} {
			isOffered := (protocol == model.HTTP || !v.Basic) && (ephemeral || !v.EphemeralOnly)
			if isOffered {
				all = append(all, writer{protocol, ephemeral, v.Basic}.changes()...)
			}
		}
	}
	named := strings.ToLower(v.ChangesNamed)
	return slices.DeleteFunc(all, func(c Change) bool { return !strings.Contains(strings.ToLower(c.Name), named) })
}

// writer is a kind of client.
type writer struct {
	protocol           model.Protocol
	ephemeral, isBasic bool
}

// hasConnection reports whether its instances belong to a connection, which has one registration in a service.
func (w writer) hasConnection() bool { return w.ephemeral && w.protocol == model.GRPC }

// changes returns all that this kind of client can make.
func (w writer) changes() []Change {
	all := slices.Concat(w.registrations(), w.lives())
	if !w.hasConnection() {
		all = append(all, w.sets()...)
	}
	switch {
	case w.isBasic:
		return all
	case w.hasConnection():
		all = slices.Concat(all, w.batches(), w.updates(Update))
	case w.protocol == model.GRPC: // nothing else of a persistent instance depends on the protocol
		all = append(all, w.subscriptions()...)
	case w.ephemeral:
		all = slices.Concat(all, w.updates(Update), w.updates(Patch), w.edits(), w.announcements())
	default:
		all = slices.Concat(all, w.updates(Update), w.updates(Patch), w.edits(), w.subscriptions(), w.services())
	}
	return append(all, w.scopes()...)
}

// change returns a change whose name ends with some words.
func (w writer) change(before, steps []Step, words ...string) Change {
	kind := "persistent"
	if w.ephemeral {
		kind = "ephemeral"
	}
	name := strings.Join(append([]string{string(w.protocol), kind}, words...), "-")
	if w.isBasic {
		name = strings.TrimPrefix(name, string(model.HTTP)+"-")
	}
	return Change{Name: name, Protocol: w.protocol, Ephemeral: w.ephemeral, Before: before, Steps: steps}
}

// varying returns the change of a field, which a request makes.
func varying[T any](w writer, request Request, v variation[T], before []Step, step Step) Change {
	c := w.change(before, []Step{step}, string(request), v.field, v.name)
	c.Field = v.field
	c.OmitsDefaults = v.isLeftOut
	return c
}

// with returns the step that sends some instances.
func (r Request) with(instances ...model.Instance) Step {
	return Step{Request: r, Instances: instances}
}

// each returns a step for each instance.
func (r Request) each(instances ...model.Instance) (steps []Step) {
	for _, instance := range instances {
		steps = append(steps, r.with(instance))
	}
	return steps
}

// registrations registers an instance again, with one field changed.
func (w writer) registrations() (all []Change) {
	for _, v := range slices.Concat(w.values(), w.health(), w.addresses()) {
		all = append(all, varying(w, Register, v, Register.each(v.from), Register.with(v.to)))
	}
	return all
}

// lives creates and removes a service's only instance.
func (w writer) lives() []Change {
	usual, other := w.usual(), w.other()
	return []Change{
		w.change(nil, Register.each(usual), "instance", "created"),
		w.change(Register.each(usual), Deregister.each(usual), "instance", "removed"),
		w.change(Register.each(usual), []Step{Deregister.with(usual), Register.with(other)}, "instance", "recreated"),
		w.change([]Step{Register.with(usual), Deregister.with(usual)}, Register.each(other), "instance", "returned"),
	}
}

// sets changes which instances a service has.
func (w writer) sets() (all []Change) {
	for _, v := range ofCollection("instances", w.several()) {
		isKept := func(i model.Instance) bool {
			return slices.ContainsFunc(v.to, func(kept model.Instance) bool { return kept.Port == i.Port })
		}
		steps := Deregister.each(slices.DeleteFunc(slices.Clone(v.from), isKept)...)
		if len(steps) == 0 {
			steps = Register.each(v.to[len(v.to)-1])
		}
		all = append(all, w.change(Register.each(v.from...), steps, v.field, v.name))
	}
	return all
}

// batches changes which instances a batch has, and each field of its last one.
func (w writer) batches() (all []Change) {
	several := w.several()
	for _, v := range ofCollection("instances", several) {
		var before []Step
		if len(v.from) > 0 {
			before = []Step{Batch.with(v.from...)}
		}
		all = append(all, varying(w, Batch, v, before, Batch.with(v.to...)))
	}
	others := several[1:]
	for _, v := range slices.Concat(w.values(), w.health(), w.addresses()) {
		before := Batch.with(append(slices.Clip(others), v.from)...)
		all = append(all, varying(w, Batch, v, []Step{before}, Batch.with(append(slices.Clip(others), v.to)...)))
	}
	return append(all,
		w.change([]Step{Batch.with(several...)}, Register.each(w.other()), "batch", "replaced"),
		w.change(Register.each(w.other()), []Step{Batch.with(several...)}, "batch", "replacing"),
		w.change([]Step{Batch.with(several...)}, Deregister.each(several[0]), "batch", "removed"))
}

// updates changes one of an operator's values, with Update or Patch.
func (w writer) updates(request Request) []Change {
	registers := Register.with(w.other())
	all := []Change{w.change([]Step{registers}, []Step{request.with(w.usual())}, string(request), "created")}
	for _, v := range w.values() {
		step := request.with(v.to)
		if request == Patch {
			step.Kept = slices.DeleteFunc([]string{model.KeepsEnabled, model.KeepsMetadata, model.KeepsWeight},
				func(part string) bool { return part == v.field })
		}
		if request == Update || !v.isLeftOut { // a patch keeps what it leaves out
			all = append(all, varying(w, request, v, []Step{registers, Update.with(v.from)}, step))
		}
	}
	return all
}

// edits adds and removes a key of an operator's metadata.
func (w writer) edits() []Change {
	registers := Register.with(w.other())
	edited := w.usual()
	edited.Weight = 1
	edited.Metadata = map[string]string{"edited": "yes"}
	v := variation[model.Instance]{field: "metadata", name: "key"}
	return []Change{
		varying(w, AddMetadata, v, []Step{registers}, AddMetadata.with(edited)),
		varying(w, RemoveMetadata, v, []Step{registers, AddMetadata.with(edited)}, RemoveMetadata.with(edited)),
	}
}

// announcements creates an instance with a heartbeat.
func (w writer) announcements() []Change {
	return []Change{w.change(nil, Announce.each(w.usual()), string(Announce), "created")}
}

// scopes registers an instance again in each other scope, and in a service with the longest name.
func (w writer) scopes() (all []Change) {
	for scope, name := range []string{"longest-name", "second", "third", "fourth"} {
		c := w.change(Register.each(w.usual()), Register.each(w.other()), "scope", name)
		c.Scope = scope
		c.HasLongestName = scope == 0
		all = append(all, c)
	}
	return all
}

// services changes a service's settings, and creates and removes a service.
func (w writer) services() (all []Change) {
	for _, v := range settings() {
		before := []Step{{Request: CreateService, Settings: v.from}, Register.with(w.usual())}
		all = append(all, varying(w, UpdateService, v, before, Step{Request: UpdateService, Settings: v.to}))
	}
	creates := Step{Request: CreateService, Settings: usualSettings()}
	deletes := Step{Request: DeleteService}
	return append(all,
		w.change(nil, []Step{creates}, "service", "created"),
		w.change([]Step{creates}, []Step{deletes}, "service", "removed"),
		w.change([]Step{creates}, []Step{deletes, {Request: CreateService}}, "service", "recreated"),
		w.change(Register.each(w.usual()), []Step{Deregister.with(w.usual()), deletes, Register.with(w.other())},
			"service", "reused"))
}

// subscriptions changes which clusters a client follows, and then gives each of them a new instance to push.
func (w writer) subscriptions() (all []Change) {
	clusters := []string{usualCluster, usualCluster + "-2", "west"}
	instances := w.several()
	for i := range instances {
		instances[i].Cluster = clusters[i]
	}
	writes := Register.each(instances...)
	follow := func(request Request, clusters []string) Step {
		return Step{Request: request, Filter: model.Filter{Clusters: strings.Join(clusters, ",")}}
	}
	registers := Register.with(w.other())
	for _, v := range ofCollection("clusters", clusters) {
		c := varying(w, Subscribe, v, []Step{registers, follow(Subscribe, v.from)}, follow(Unsubscribe, v.from))
		c.Steps = slices.Concat(c.Steps, []Step{follow(Subscribe, v.to)}, writes)
		all = append(all, c)
	}
	return append(all,
		w.change([]Step{registers}, append([]Step{follow(Subscribe, nil)}, writes...), "subscription", "created"),
		w.change([]Step{registers, follow(Subscribe, nil)}, append([]Step{follow(Unsubscribe, nil)}, writes...),
			"subscription", "removed"))
}
