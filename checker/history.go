package checker

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/model"
	"muster/model/run"
)

// never is when an operation returns that has no answer: its effect may come at any time, or not at all.
const never = time.Duration(math.MaxInt64)

// instanceID names an instance in the whole registry.
type instanceID struct {
	service model.Service
	key     model.InstanceKey
}

func compareIDs(a, b instanceID) int {
	return cmp.Or(a.service.Compare(b.service), a.key.Compare(b.key))
}

// action is an operation of a client on one instance: Register, Deregister, Update or Beat.
type action struct {
	id       instanceID
	call     model.Call
	instance model.Instance
	client   string
	op       int64
	node     string
	invoked  time.Duration
	// returned is when its outcome was known, never that it was still to come: see effective.
	returned time.Duration
	phase    model.Phase
}

// effective returns when it had taken effect for certain, if it ever did: never for an unknown outcome.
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
}

// find returns the listed instance of a key; the first, should it be listed twice.
func (v view) find(key model.InstanceKey) (model.Instance, bool) {
	if at := v.next(key, 0); at < len(v.listed) {
		return v.listed[at], true
	}
	return model.Instance{}, false
}

// next returns the place in the list, from a place on, at which an instance stands; the list's length if it does not.
func (v view) next(key model.InstanceKey, from int) int {
	for ; from < len(v.listed); from++ {
		if i := &v.listed[from]; i.Port == key.Port && i.IP == key.IP && i.Cluster == key.Cluster {
			break
		}
	}
	return from
}

// evidence points at the view, for what it shows of an instance. The text goes on after the node's name.
func (v view) evidence(id instanceID, format string, arguments ...any) Evidence {
	return Evidence{
		T: v.answered, Node: v.node, Client: v.client, Op: v.op, Service: &id.service, Instance: id.key.String(),
		Text: v.node + " " + fmt.Sprintf(format, arguments...),
	}
}

// accusations count views that are wrong about an instance. The verdict's evidence gets the first of each instance at
// each node: a hundred lists with the same fault must not crowd out another.
type accusations struct {
	verdict *Verdict
	lists   int
	told    map[accused]bool
}

type accused struct {
	id   instanceID
	node string
}

// add counts a view; see view.evidence.
func (a *accusations) add(v view, id instanceID, format string, arguments ...any) {
	a.lists++
	if at := (accused{id, v.node}); !a.told[at] {
		if a.told == nil {
			a.told = map[accused]bool{}
		}
		a.told[at] = true
		a.verdict.Evidence = append(a.verdict.Evidence, v.evidence(id, format, arguments...))
	}
}

// record is a history's operations of one kind of instances, ephemeral or persistent, in the order of invocation.
type record struct {
	// actions that happened or may have happened; failed ones certainly did nothing and are left out.
	actions []action
	// views that were answered; a list that was not says nothing.
	views []view
}

// taken is a history taken apart, which takes longer than most questions about it.
type taken struct {
	operations            []*model.Operation
	ephemeral, persistent record
	// converged is what convergedAt found; 0: nobody has asked.
	converged time.Duration
}

// apart returns the input with its history taken apart, so that all who ask share it.
func (in Input) apart() Input {
	if in.taken == nil {
		all := in.History.Operations()
		operations := make([]*model.Operation, len(all))
		for i := range all {
			operations[i] = &all[i]
		}
		slices.SortStableFunc(operations, func(a, b *model.Operation) int {
			return cmp.Compare(a.Invoked.T, b.Invoked.T)
		})
		in.taken = &taken{
			operations: operations, ephemeral: recordOf(in.History, operations, true),
			persistent: recordOf(in.History, operations, false),
		}
	}
	return in
}

// operations of the history, in the order of invocation.
func (in Input) operations() []*model.Operation { return in.apart().taken.operations }

// record of the history's ephemeral or persistent instances.
func (in Input) record(ephemeral bool) record {
	if ephemeral {
		return in.apart().taken.ephemeral
	}
	return in.apart().taken.persistent
}

func recordOf(h model.History, operations []*model.Operation, ephemeral bool) record {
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
		case model.Register, model.Deregister, model.Update, model.Beat:
			if o.Completed.Phase != model.Fail && o.Invoked.Instance != nil {
				r.actions = append(r.actions, actionOf(o))
			}
		}
	}
	if ephemeral {
		r.views = append(r.views, believed(h)...)
	}
	return r
}

// believeEvery is how often a subscriber is looked at; less often where that would be more than mostLooks times until
// it is told anew, so that a history that says that it took years does not fill the memory.
const (
	believeEvery = 500 * time.Millisecond
	mostLooks    = 10_000
)

// believed returns what subscribers believed, as if somebody had looked at each twice a second, and when what it
// believed was about to change: each is a place of its own, which must show what the nodes show. So a push that is lost
// is as good as a node that is behind.
func believed(h model.History) []view {
	type subscription struct {
		client  string
		service model.Service
	}
	var views []view
	held := map[subscription]model.Record{}
	var order []subscription
	end := h.Header.End
	until := func(s subscription, to time.Duration) {
		push := held[s]
		listed := inClusters(push.Instances)
		look := func(at time.Duration) {
			views = append(views, view{
				service: s.service, client: s.client, node: s.client, call: model.Observe, asked: at,
				answered: at, listed: listed,
			})
		}
		step := max(believeEvery, (to-push.T)/mostLooks)
		for left := to - push.T; left > 0; left -= step {
			look(to - left)
		}
		if last := to - 1; last > push.T {
			look(last)
		}
	}
	for _, r := range h.Records {
		end = max(end, r.T)
		if r.Phase != model.Event || r.Call != model.Pushed {
			continue
		}
		s := subscription{r.Client, r.Service}
		if _, again := held[s]; again {
			until(s, r.T)
		} else {
			order = append(order, s)
		}
		held[s] = r
	}
	for _, s := range order {
		until(s, end)
	}
	return views
}

func viewOf(o *model.Operation) view {
	return view{
		service: o.Invoked.Service, client: o.Invoked.Client, op: o.Invoked.Op, node: nodeOf(o), call: o.Invoked.Call,
		read: o.Invoked.Read, asked: o.Invoked.T, answered: max(o.Invoked.T, o.Completed.T),
		listed: inClusters(o.Completed.Instances),
	}
}

func actionOf(o *model.Operation) action {
	instance := inCluster(*o.Invoked.Instance)
	return action{
		id: instanceID{o.Invoked.Service, instance.Key()}, call: o.Invoked.Call, instance: instance,
		client: o.Invoked.Client, op: o.Invoked.Op, node: nodeOf(o),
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

// inClusters does so for a list, which is left as it is.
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

// observed returns the views of observers alone, who ask one given node each.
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

// byInstance sorts actions by the instance that they act on, and returns the instances in a fixed order.
func (r record) byInstance() (map[instanceID][]action, []instanceID) {
	return grouped(r.actions, func(a action) instanceID { return a.id }, compareIDs)
}

// services of all actions and views, in a fixed order.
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

// grouped sorts values into groups, each in the order that they came in, and returns the groups' names in order.
func grouped[V any, K comparable](values []V, name func(V) K, compare func(a, b K) int) (map[K][]V, []K) {
	numbers, sizes := map[K]int{}, []int{} // of groups, in the order in which they first came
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

// byService sorts views by the service that they list, and byNode by the node that was asked.
func byService(views []view) (map[model.Service][]view, []model.Service) {
	return grouped(views, func(v view) model.Service { return v.service }, model.Service.Compare)
}

func byNode(views []view) (map[string][]view, []string) {
	return grouped(views, func(v view) string { return v.node }, strings.Compare)
}

// sortedKeys of a map, so that nothing depends on the order of a map.
func sortedKeys[K comparable, V any](m map[K]V, compare func(a, b K) int) []K {
	return slices.SortedFunc(maps.Keys(m), compare)
}

// span is a stretch of true time.
type span struct{ from, to time.Duration }

func (s span) length() time.Duration { return s.to - s.from }

// holds reports whether a moment lies in the span, its ends included.
func (s span) holds(t time.Duration) bool { return s.from <= t && t <= s.to }

// without returns what is left of a span when others are taken out of it, which must be joined.
func (s span) without(others []span) []span {
	var left []span
	first := sort.Search(len(others), func(i int) bool { return others[i].to > s.from })
	for _, other := range others[first:] {
		if other.from >= s.to {
			break
		}
		if s.from < other.from {
			left = append(left, span{s.from, other.from})
		}
		s.from = other.to
	}
	if s.from < s.to {
		left = append(left, s)
	}
	return left
}

// joined are spans in order, those that overlap made one.
func joined(spans []span) []span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Or(cmp.Compare(a.from, b.from), cmp.Compare(a.to, b.to)) })
	var all []span
	for _, s := range spans {
		if n := len(all); n > 0 && s.from < all[n-1].to {
			all[n-1].to = max(all[n-1].to, s.to)
		} else {
			all = append(all, s)
		}
	}
	return all
}

// reaching are spans in the order in which they begin, each of which ends when the last of them until then does. So
// within finds in a few steps whether one of them holds a stretch.
func reaching(spans []span) []span {
	spans = slices.Clone(spans)
	slices.SortFunc(spans, func(a, b span) int { return cmp.Compare(a.from, b.from) })
	for i := range spans[min(1, len(spans)):] {
		spans[i+1].to = max(spans[i+1].to, spans[i].to)
	}
	return spans
}

// within reports whether one of the spans, which must be reaching, holds a stretch whole.
func within(spans []span, from, to time.Duration) bool {
	begun := sort.Search(len(spans), func(i int) bool { return spans[i].from > from })
	return begun > 0 && to <= spans[begun-1].to
}

// times are the moments and stretches of a run that checkers refer to.
type times struct {
	// end of the run.
	end time.Duration
	// faults are the stretches in which faults of any kind were in force, severing those of them in which messages were
	// held up or lost: all but lying clocks.
	faults, severing []span
	// forgetting are the strikes by which nodes lost their memory.
	forgetting []run.Strike
	// healed is when the last fault was over; 0 if there was none.
	healed time.Duration
	// settled is when the registry must have got over all faults: healed and the bound for converging, or 0 without
	// faults.
	settled  time.Duration
	converge time.Duration
}

func timesOf(in Input) times {
	t := times{end: endOf(in), converge: in.Bounds.Converge}
	for _, s := range in.Plan.Strikes {
		if s.Skipped != "" || s.Ends() {
			continue
		}
		fault := span{s.At, cmp.Or(s.Until, t.end)}
		t.faults = append(t.faults, fault)
		if slices.Contains(s.Kind.UndoneBy(), run.KindRestart) || s.Kind == run.KindRemoveNode ||
			s.Kind == run.KindReplaceNode {
			t.forgetting = append(t.forgetting, s)
		}
		if s.Kind.Family() != run.ClockFamily {
			t.severing = append(t.severing, fault)
		}
	}
	if len(t.faults) > 0 {
		t.healed = in.Plan.LastFaultEnds(t.end)
		t.settled = t.healed + t.converge
	}
	return t
}

// calm reports whether a view was taken while no fault was in force, nor had been for as long as converging takes.
func (t times) calm(v view) bool { return t.free(t.faults, v.asked, v.answered) }

// connected reports whether between two moments nodes and clients could reach each other, and had been able to for as
// long as converging takes. Clocks may lie meanwhile.
func (t times) connected(from, to time.Duration) bool { return t.free(t.severing, from, to) }

func (t times) free(faults []span, from, to time.Duration) bool {
	for _, fault := range faults {
		if fault.from <= to && from < fault.to+t.converge {
			return false
		}
	}
	return true
}

// connectedSince returns when the time began in which nodes and clients have been able to reach each other until a
// moment.
func (t times) connectedSince(at time.Duration) time.Duration {
	var since time.Duration
	for _, fault := range t.severing {
		if fault.from <= at {
			since = max(since, fault.to+t.converge)
		}
	}
	return since
}

// endOf returns the run's length: what the run says, or the history's header, or its last record.
func endOf(in Input) time.Duration {
	end := cmp.Or(in.Run.Lasted, in.History.Header.End)
	for i := range in.History.Records {
		end = max(end, in.History.Records[i].T)
	}
	return end
}

// nodes of the run: those that the history's header names, or else run.json.
func nodes(in Input) []string {
	names := in.Run.Nodes()
	if len(in.History.Header.Nodes) > 0 {
		names = in.History.Header.Nodes
	}
	for _, strike := range in.Plan.Strikes {
		if strike.Skipped != "" {
			continue
		}
		switch strike.Kind {
		case run.KindAddNode:
			names = append(slices.Clone(names), strike.Machines...)
		case run.KindRemoveNode:
			names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return slices.Contains(strike.Machines, name)
			})
		case run.KindReplaceNode: // the one that goes, the one that comes
			goes := strike.Machines[:min(1, len(strike.Machines))]
			names = slices.DeleteFunc(slices.Clone(names), func(name string) bool {
				return slices.Contains(goes, name)
			})
			names = append(names, strike.Machines[len(goes):]...)
		}
	}
	return names
}

// seconds writes a time as reports do: "12.345 s".
func seconds(d time.Duration) string { return fmt.Sprintf("%.3f s", d.Seconds()) }

// counted writes "1 operation", "2 operations".
func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// silences returns the stretches in which clients sent nothing, by client.
func silences(h model.History, end time.Duration) map[string][]span {
	all := map[string][]span{}
	since := map[string]time.Duration{}
	for _, r := range h.Records {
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

// leaderEvents returns the moments at which a node became leader, in order.
func leaderEvents(events []run.NodeEvent) []run.NodeEvent {
	return slices.DeleteFunc(slices.Clone(events), func(e run.NodeEvent) bool {
		return e.Name != run.EventRaftState || e.Text("state") != "leader"
	})
}
