package lists

import (
	"context"
	"fmt"
	"slices"
	"time"

	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/internal/allowed"
	"muster/checker/internal/conclude"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Scoped judges whether anything leaks between namespaces, groups, services and clusters. A list or push may be
// arbitrarily stale, but must show only what was written to the same scope. So this also applies during faults.
//
// It sees a leak only if the two scopes hold different instances, weights or metadata. Clients make sure that they do.
//
//	register a in staging  [--]
//	list of public               [--] a: violated
func Scoped(_ context.Context, in history.Input) verdict.Verdict {
	result := verdict.Verdict{Property: verdict.Scoped,
		Guarantee: "A list or push shows only instances, values and services that " +
			"were written to its namespace, group, service and clusters, even during faults."}
	m := allowed.Of(in)
	lists, leaks := 0, conclude.WrongViews{Verdict: &result}
	for _, ephemeral := range []bool{true, false} {
		written := originsOf(in.Record(ephemeral).Actions)
		lastRight := map[model.Service]facts.View{}
		for _, v := range in.Lists(ephemeral) {
			lists += min(len(v.Listed), 1)
			verb := "lists"
			if v.Pushed() {
				verb = "was pushed"
			}
			// What had been written by the time of an earlier list still has, so only the other entries need a look.
			var known []model.Instance
			if earlier := lastRight[v.Service]; earlier.Answered <= v.Answered && earlier.Filter == v.Filter {
				known = earlier.Listed
			}
			isRight := true
			for instance := range history.NewEntries(v.Listed, known) {
				id := facts.InstanceID{Service: v.Service, Key: instance.Key()}
				if why := written.foreign(id, *instance, *v); why != "" {
					isRight = false
					leaks.Add(*v, id, "%s %s in %s%s, but %s", verb, id.Key, v.Service, filterText(v.Filter), why)
				}
			}
			if isRight {
				lastRight[v.Service] = *v
			}
		}
	}
	for _, o := range in.Operations() {
		if o.Completed.Phase != model.OK || o.Invoked.Call != model.ListServices {
			continue
		}
		lists += min(len(o.Completed.Names), 1)
		for _, name := range o.Completed.Names {
			service := o.Invoked.Service
			service.Name = name
			if !m.Services[service].WrittenBy(o.Completed.T) && !in.Probed(service, o.Completed.T) {
				leaks.AddOfService(history.ViewOf(o), service, "lists the service %s, to which nobody had written",
					service)
			}
		}
	}
	switch {
	case leaks.Lists > 0:
		return conclude.Violated(result, verdict.CauseWrongScope,
			"lists show data that was not written to their scope, in "+
				"%s", words.Counted(leaks.Lists, "case"))
	case lists == 0:
		return conclude.Undecided(result, verdict.CauseNothingToJudge, "all lists were empty")
	}
	return conclude.Holds(result, "%s of %s show only data from their own "+
		"scope", words.Counted(lists, "list"), words.Counted(len(m.ServiceNames), "service"))
}

// origin is something that was written of an instance: the instance itself, a weight, or a pair of its metadata.
type origin struct {
	id         facts.InstanceID
	weight     float64
	key, value string
	kind       originKind
}

type originKind int

const (
	ofInstance originKind = iota
	ofWeight
	ofMetadata
)

// origins holds when each was first written.
type origins map[origin]time.Duration

func originsOf(actions []facts.Action) origins {
	all := origins{}
	for _, a := range slices.Backward(actions) {
		if a.Call != model.Register && a.Call != model.Update {
			continue
		}
		all[origin{id: a.ID}] = a.Invoked
		all[origin{id: a.ID, kind: ofWeight, weight: a.Instance.Weight}] = a.Invoked
		if slices.Contains(a.Kept, model.KeepsWeight) { // the node may have had none
			all[origin{id: a.ID, kind: ofWeight, weight: 1}] = a.Invoked
		}
		for key, value := range a.Instance.Metadata {
			all[origin{id: a.ID, kind: ofMetadata, key: key, value: value}] = a.Invoked
		}
	}
	return all
}

// foreign describes any part of a listed instance that was not written to that instance. It returns "" if there is
// none.
func (all origins) foreign(id facts.InstanceID, instance model.Instance, v facts.View) string {
	unwritten := func(o origin) bool {
		at, written := all[o]
		return !written || at > v.Answered
	}
	switch {
	case !v.Filter.Includes(instance.Cluster):
		return "the instance is in another cluster"
	case unwritten(origin{id: id}):
		return "nobody had registered it there"
	case unwritten(origin{id: id, kind: ofWeight, weight: instance.Weight}):
		return fmt.Sprintf("nobody had given it the weight %v there", instance.Weight)
	}
	var keys []string
	for key, value := range instance.Metadata {
		if unwritten(origin{id: id, kind: ofMetadata, key: key, value: value}) {
			keys = append(keys, key)
		}
	}
	if len(keys) == 0 {
		return ""
	}
	key := slices.Min(keys)
	return fmt.Sprintf("nobody had given it the metadata %s: %q there", key, instance.Metadata[key])
}
