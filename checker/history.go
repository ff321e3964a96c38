package checker

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"muster/internal/base/facts"
	"muster/model"
	"muster/model/run"
)

// Short names for the facts that most files use.
type (
	span       = facts.Span
	view       = facts.View
	action     = facts.Action
	record     = facts.Record
	instanceID = facts.InstanceID
)

const never = facts.Never

// viewEvidence returns evidence about an instance in the view. The node's name precedes the formatted text.
func viewEvidence(v view, id instanceID, format string, arguments ...any) Evidence {
	return Evidence{
		T: v.Answered, Node: v.Node, Client: v.Client, Op: v.Op, Service: &id.Service, Instance: id.Key.String(),
		Text: v.Node + " " + fmt.Sprintf(format, arguments...),
	}
}

// wrongViews counts wrong views. Only the first per instance and node becomes evidence, so that one repeated error
// does not crowd out others.
type wrongViews struct {
	verdict  *Verdict
	lists    int
	reported map[instanceAtNode]bool
}

type instanceAtNode struct {
	id   instanceID
	node string
}

// add counts a view; see viewEvidence.
func (a *wrongViews) add(v view, id instanceID, format string, arguments ...any) {
	a.lists++
	if at := (instanceAtNode{id, v.Node}); !a.reported[at] {
		if a.reported == nil {
			a.reported = map[instanceAtNode]bool{}
		}
		a.reported[at] = true
		a.verdict.Evidence = append(a.verdict.Evidence, viewEvidence(v, id, format, arguments...))
	}
}

func recordOf(operations []*model.Operation, ephemeral bool) record {
	of := slices.DeleteFunc(slices.Clone(operations), func(o *model.Operation) bool {
		return o.Invoked.Ephemeral != ephemeral
	})
	r := record{Views: make([]view, 0, len(of))}
	for _, o := range of {
		switch o.Invoked.Call {
		case model.Query, model.Observe:
			if o.Completed.Phase == model.OK {
				r.Views = append(r.Views, viewOf(o))
			}
		case model.Select:
			if o.Completed.Phase == model.OK {
				r.Selections = append(r.Selections, viewOf(o))
			}
		case model.Register, model.Deregister, model.Update, model.Heartbeat:
			if o.Completed.Phase != model.Fail && o.Invoked.Instance != nil {
				r.Actions = append(r.Actions, actionOf(o))
			}
		}
	}
	return r
}

func viewOf(o *model.Operation) view {
	return view{
		Service: o.Invoked.Service, Client: o.Invoked.Client, Op: o.Invoked.Op, Node: nodeOf(o), Call: o.Invoked.Call,
		Read: o.Invoked.Read, Asked: o.Invoked.T, Answered: max(o.Invoked.T, o.Completed.T),
		Listed: inClusters(o.Completed.Instances), Filter: o.Invoked.Filter,
	}.Summarized()
}

func actionOf(o *model.Operation) action {
	var instance model.Instance
	if o.Invoked.Instance != nil {
		instance = inCluster(*o.Invoked.Instance)
	}
	return action{
		ID: instanceID{Service: o.Invoked.Service, Key: instance.Key()}, Call: o.Invoked.Call, Instance: instance,
		Settings: o.Invoked.Settings, Kept: o.Invoked.Names,
		Client: o.Invoked.Client, Op: o.Invoked.Op, Node: nodeOf(o),
		Invoked: o.Invoked.T, Returned: max(o.Invoked.T, o.Completed.T), Phase: o.Completed.Phase,
	}
}

// nodeOf returns the node that answered an operation, or else the one that was asked.
func nodeOf(o *model.Operation) string { return cmp.Or(o.Completed.Node, o.Invoked.Node) }

// inCluster fills in the default cluster where a request left it out, as the registry does, so that keys can be
// compared.
func inCluster(i model.Instance) model.Instance {
	i.Cluster = cmp.Or(i.Cluster, model.DefaultCluster)
	return i
}

// sameMetadata is like maps.Equal. It is fast in long histories, whose equal maps are usually the same map.
func sameMetadata(a, b map[string]string) bool {
	return reflect.ValueOf(a).UnsafePointer() == reflect.ValueOf(b).UnsafePointer() || maps.Equal(a, b)
}

// inClusters applies inCluster to a list without modifying it.
func inClusters(instances []model.Instance) []model.Instance {
	if !slices.ContainsFunc(instances, func(i model.Instance) bool { return i.Cluster == "" }) {
		return instances
	}
	filled := make([]model.Instance, len(instances))
	for at, i := range instances {
		filled[at] = inCluster(i)
	}
	return filled
}

// lastSign returns the last sign of life of an instance that was sent by a moment; nil if there was none.
func lastSign(actions []action, by time.Duration) *action {
	for i := facts.Sent(actions, by) - 1; i >= 0; i-- {
		if facts.SignOfLife(actions[i]) {
			return &actions[i]
		}
	}
	return nil
}

// byService groups views by service.
func byService(views []view) (map[model.Service][]view, []model.Service) {
	return facts.Grouped(views, func(v view) model.Service { return v.Service }, model.Service.Compare)
}

// sortedKeys returns the keys of m in the order of compare.
func sortedKeys[K comparable, V any](m map[K]V, compare func(a, b K) int) []K {
	return slices.SortedFunc(maps.Keys(m), compare)
}

// lastMembers returns the cluster's members at the end of the run.
func (in runInput) lastMembers() []string {
	names := in.firstMembers()
	for _, injection := range in.Plan.Strikes {
		if injection.Skipped != "" {
			continue
		}
		switch injection.Kind {
		case run.KindAddNode, run.KindRelistNode:
			names = append(slices.Clone(names), injection.Machines...)
		case run.KindRemoveNode, run.KindUnlistNode:
			names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return slices.Contains(injection.Machines, name)
			})
		case run.KindReplaceNode: // the old node, then the new one
			goes := injection.Machines[:min(1, len(injection.Machines))]
			names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return slices.Contains(goes, name)
			})
			names = append(names, injection.Machines[len(goes):]...)
		}
	}
	return names
}

// leaderEvents returns the events in which a node became leader.
func leaderEvents(events []run.NodeEvent) []run.NodeEvent {
	return slices.DeleteFunc(leaderships(events), func(e run.NodeEvent) bool { return !leads(e) })
}

// leaderships returns the events in which a node became leader, or in which the latest such node stepped down.
func leaderships(events []run.NodeEvent) (all []run.NodeEvent) {
	for _, e := range events {
		if e.Name != run.EventRaftState {
			continue
		}
		last := len(all) - 1
		ofLeader := last >= 0 && leads(all[last]) && all[last].Machine == e.Machine
		if leads(e) || ofLeader {
			all = append(all, e)
		}
	}
	return all
}

func leads(e run.NodeEvent) bool { return e.Text("state") == "leader" }

// listsAs phrases what a node shows of an instance. The empty string means that the instance is absent.
func listsAs(key model.InstanceKey, shows string) string {
	if shows == "" {
		return "does not list " + key.String()
	}
	return fmt.Sprintf("lists %s with %s", key, shows)
}
