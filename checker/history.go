package checker

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"reflect"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// never is the return time of an unanswered operation. It may take effect at any time, or not at all.
const never = time.Duration(math.MaxInt64)

// instanceID names an instance in the whole registry.
type instanceID struct {
	service model.Service
	key     model.InstanceKey
}

func compareIDs(a, b instanceID) int {
	return cmp.Or(a.service.Compare(b.service), a.key.Compare(b.key))
}

// action is an operation of a client on one instance: Register, Deregister, Update or Beat. For an operation on a whole
// service, the instance and its key are zero.
type action struct {
	id       instanceID
	call     model.Call
	instance model.Instance
	settings *model.ServiceSettings
	client   string
	op       int64
	node     string
	invoked  time.Duration
	// returned is when the client got an answer or gave up. See effective.
	returned time.Duration
	phase    model.Phase
}

// effective returns the latest time at which the action can take effect: never for an unknown outcome.
func (a action) effective() time.Duration {
	if a.phase == model.OK {
		return a.returned
	}
	return never
}

// acknowledged reports whether the registry answered with success.
func (a action) acknowledged() bool { return a.phase == model.OK }

// view is one answered list of a service.
type view struct {
	service  model.Service
	client   string
	op       int64
	node     string
	call     model.Call
	read     model.ReadMode
	asked    time.Duration
	answered time.Duration
	listed   []model.Instance
	filter   model.Filter
	// sampled is set if a subscriber still held this list, and had not just received it.
	sampled bool
	// sender is the node that pushed a subscriber's list. It is empty if the subscriber is known to poll.
	sender string
	// resumes is set if faults may have kept the observer from seeing what the node listed since its last view.
	resumes bool
}

// find returns the first listed instance with a key.
func (v view) find(key model.InstanceKey) (model.Instance, bool) {
	if at := v.next(key, 0); at < len(v.listed) {
		return v.listed[at], true
	}
	return model.Instance{}, false
}

// next returns the first index at or after from that holds key, or len(v.listed).
func (v *view) next(key model.InstanceKey, from int) int {
	for ; from < len(v.listed); from++ {
		if i := &v.listed[from]; i.Port == key.Port && i.IP == key.IP && i.Cluster == key.Cluster {
			break
		}
	}
	return from
}

// evidence returns evidence about an instance in the view. The node's name precedes the formatted text.
func (v view) evidence(id instanceID, format string, arguments ...any) Evidence {
	return Evidence{
		T: v.answered, Node: v.node, Client: v.client, Op: v.op, Service: &id.service, Instance: id.key.String(),
		Text: v.node + " " + fmt.Sprintf(format, arguments...),
	}
}

// wrongViews counts wrong views. Only the first per instance and node becomes evidence, so that one repeated error
// does not crowd out others.
type wrongViews struct {
	verdict *Verdict
	// audit, if not nil, may excuse a view.
	audit *audit
	lists int
	told  map[instanceAtNode]bool
}

type instanceAtNode struct {
	id   instanceID
	node string
}

// add counts a view; see view.evidence.
func (a *wrongViews) add(v view, id instanceID, format string, arguments ...any) {
	if a.audit != nil && a.audit.excuses(v, id, v.evidence(id, format, arguments...)) {
		return
	}
	a.lists++
	if at := (instanceAtNode{id, v.node}); !a.told[at] {
		if a.told == nil {
			a.told = map[instanceAtNode]bool{}
		}
		a.told[at] = true
		a.verdict.Evidence = append(a.verdict.Evidence, v.evidence(id, format, arguments...))
	}
}

// record holds the operations on either ephemeral or persistent instances, in the order of invocation.
type record struct {
	// actions excludes failed operations, which had no effect.
	actions []action
	// views excludes unanswered and filtered lists.
	views []view
	// selections are the answered lists that had a filter.
	selections []view
}

// acknowledgedWrites counts the acknowledged actions other than heartbeats.
func (r record) acknowledgedWrites() (n int) {
	for _, a := range r.actions {
		if a.acknowledged() && a.call != model.Heartbeat {
			n++
		}
	}
	return n
}

// historyIndex caches what all checkers derive from a history. Building it costs more than most checks.
type historyIndex struct {
	operations            []*model.Operation
	ephemeral, persistent record
	// model caches registry.
	model *registryModel
	// converged caches convergedAt. 0 means not yet computed.
	converged time.Duration
	// lists caches followed.
	lists *listsIndex
	// The rest caches endOf, timesOf, groupsOf, presence and subscriptions.
	end           time.Duration
	times         *times
	groups        *groups
	presence      *presence
	subscriptions []*subscription
}

// indexed returns the input with its index built. Copies of the result share it.
func (in Input) indexed() Input {
	if in.index == nil {
		all := in.History.Operations()
		operations := make([]*model.Operation, len(all))
		for i := range all {
			operations[i] = &all[i]
		}
		slices.SortStableFunc(operations, func(a, b *model.Operation) int {
			return cmp.Compare(a.Invoked.T, b.Invoked.T)
		})
		index := &historyIndex{
			operations: operations, ephemeral: recordOf(operations, true), persistent: recordOf(operations, false),
			end: endOf(in), subscriptions: subscriptionsOf(in.History),
		}
		if slices.ContainsFunc(in.Plan.Strikes, run.Injection.Harms) {
			index.groups = groupsOf(in)
			index.groups.markGaps(index.ephemeral.views)
			index.groups.markGaps(index.persistent.views)
		}
		index.ephemeral.views = append(index.ephemeral.views, subscriberViews(index.subscriptions)...)
		in.index = index
	}
	return in
}

// operations returns the history's operations in the order of invocation.
func (in Input) operations() []*model.Operation { return in.indexed().index.operations }

// subscriptions returns the history's subscriptions, in the order in which they began.
func (in Input) subscriptions() []*subscription { return in.indexed().index.subscriptions }

// invokedFrom returns the operations that were invoked at or after a moment. They must be in the order of invocation.
func invokedFrom(operations []*model.Operation, from time.Duration) []*model.Operation {
	return operations[sort.Search(len(operations), func(i int) bool { return operations[i].Invoked.T >= from }):]
}

// invokedDuring is like invokedFrom, for a period with both its ends.
func invokedDuring(operations []*model.Operation, during span) []*model.Operation {
	operations = invokedFrom(operations, during.from)
	return operations[:sort.Search(len(operations), func(i int) bool { return operations[i].Invoked.T > during.to })]
}

// record returns the operations on ephemeral or on persistent instances.
func (in Input) record(ephemeral bool) record {
	if ephemeral {
		return in.indexed().index.ephemeral
	}
	return in.indexed().index.persistent
}

// lists returns every list of ephemeral or of persistent instances that a node sent: answers, filtered or not, and
// pushes.
func (in Input) lists(ephemeral bool) []view {
	r := in.record(ephemeral)
	views := append(slices.DeleteFunc(slices.Clone(r.views), view.pushed), r.selections...)
	for _, s := range in.subscriptions() {
		if s.ephemeral == ephemeral {
			views = append(views, s.pushes...)
		}
	}
	return views
}

func recordOf(operations []*model.Operation, ephemeral bool) record {
	of := slices.DeleteFunc(slices.Clone(operations), func(o *model.Operation) bool {
		return o.Invoked.Ephemeral != ephemeral
	})
	r := record{views: make([]view, 0, len(of))}
	for _, o := range of {
		switch o.Invoked.Call {
		case model.Query, model.Observe:
			if o.Completed.Phase == model.OK {
				r.views = append(r.views, viewOf(o))
			}
		case model.Select:
			if o.Completed.Phase == model.OK {
				r.selections = append(r.selections, viewOf(o))
			}
		case model.Register, model.Deregister, model.Update, model.Heartbeat:
			if o.Completed.Phase != model.Fail && o.Invoked.Instance != nil {
				r.actions = append(r.actions, actionOf(o))
			}
		}
	}
	return r
}

func viewOf(o *model.Operation) view {
	return view{
		service: o.Invoked.Service, client: o.Invoked.Client, op: o.Invoked.Op, node: nodeOf(o), call: o.Invoked.Call,
		read: o.Invoked.Read, asked: o.Invoked.T, answered: max(o.Invoked.T, o.Completed.T),
		listed: inClusters(o.Completed.Instances), filter: o.Invoked.Filter,
	}
}

func actionOf(o *model.Operation) action {
	var instance model.Instance
	if o.Invoked.Instance != nil {
		instance = inCluster(*o.Invoked.Instance)
	}
	return action{
		id: instanceID{o.Invoked.Service, instance.Key()}, call: o.Invoked.Call, instance: instance,
		settings: o.Invoked.Settings,
		client:   o.Invoked.Client, op: o.Invoked.Op, node: nodeOf(o),
		invoked: o.Invoked.T, returned: max(o.Invoked.T, o.Completed.T), phase: o.Completed.Phase,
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

// observed returns the observers' views.
func (r record) observed() []view {
	observed := make([]view, 0, len(r.views))
	for i := range r.views {
		if r.views[i].call == model.Observe {
			observed = append(observed, r.views[i])
		}
	}
	return observed
}

// sent returns how many of an instance's actions had been invoked by a moment.
func sent(actions []action, by time.Duration) int {
	return sort.Search(len(actions), func(i int) bool { return actions[i].invoked > by })
}

// lastSign returns the last sign of life of an instance that was sent by a moment; nil if there was none.
func lastSign(actions []action, by time.Duration) *action {
	for i := sent(actions, by) - 1; i >= 0; i-- {
		if signOfLife(actions[i]) {
			return &actions[i]
		}
	}
	return nil
}

// byInstance groups the actions by instance and returns the sorted instances.
func (r record) byInstance() (map[instanceID][]action, []instanceID) {
	return grouped(r.actions, func(a action) instanceID { return a.id }, compareIDs)
}

// services returns the services of all actions and views, sorted.
func (r record) services() []model.Service {
	seen := map[model.Service]bool{}
	for _, a := range r.actions {
		seen[a.id.service] = true
	}
	for _, v := range r.views {
		seen[v.service] = true
	}
	return sortedKeys(seen, model.Service.Compare)
}

// grouped groups values by name, keeping their order, and returns the sorted names. It sizes the groups first, because
// histories are large.
func grouped[V any, K comparable](values []V, name func(V) K, compare func(a, b K) int) (map[K][]V, []K) {
	numbers, sizes := map[K]int{}, []int{} // groups are numbered by first appearance
	of := make([]int, len(values))
	for i, value := range values {
		key := name(value)
		number, known := numbers[key]
		if !known {
			number = len(sizes)
			numbers[key], sizes = number, append(sizes, 0)
		}
		of[i] = number
		sizes[number]++
	}
	sorted := make([][]V, len(sizes))
	for number, size := range sizes {
		sorted[number] = make([]V, 0, size)
	}
	for i, value := range values {
		sorted[of[i]] = append(sorted[of[i]], value)
	}
	groups := make(map[K][]V, len(sizes))
	for key, number := range numbers {
		groups[key] = sorted[number]
	}
	return groups, sortedKeys(groups, compare)
}

// byService groups views by service.
func byService(views []view) (map[model.Service][]view, []model.Service) {
	return grouped(views, func(v view) model.Service { return v.service }, model.Service.Compare)
}

func byNode(views []view) (map[string][]view, []string) {
	return grouped(views, func(v view) string { return v.node }, strings.Compare)
}

// sortedKeys returns the keys of m in the order of compare.
func sortedKeys[K comparable, V any](m map[K]V, compare func(a, b K) int) []K {
	return slices.SortedFunc(maps.Keys(m), compare)
}

// nodes returns the cluster's members at the end of the run.
func nodes(in Input) []string {
	names := firstMembers(in)
	for _, injection := range in.Plan.Strikes {
		if injection.Skipped != "" {
			continue
		}
		switch injection.Kind {
		case run.KindAddNode:
			names = append(slices.Clone(names), injection.Machines...)
		case run.KindRemoveNode:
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

// silences returns each client's silent periods.
func silences(h model.History, end time.Duration) map[string][]span {
	all := map[string][]span{}
	since := map[string]time.Duration{}
	for i := range h.Records {
		r := &h.Records[i]
		if r.Phase != model.Event {
			continue
		}
		switch r.Call {
		case model.ClientSilent:
			if _, already := since[r.Client]; !already {
				since[r.Client] = r.T
			}
		case model.ClientResumed:
			if from, silent := since[r.Client]; silent {
				all[r.Client] = append(all[r.Client], span{from, r.T})
				delete(since, r.Client)
			}
		}
	}
	for client, from := range since {
		all[client] = append(all[client], span{from, end})
	}
	return all
}

// leaderEvents returns the events in which a node became leader.
func leaderEvents(events []run.NodeEvent) []run.NodeEvent {
	return slices.DeleteFunc(slices.Clone(events), func(e run.NodeEvent) bool {
		return e.Name != run.EventRaftState || e.Text("state") != "leader"
	})
}
