package facts

import (
	"cmp"
	"slices"
	"sort"
	"strings"
	"time"

	"muster/model"
)

// View is one answered list of a service. Those of a run are shared by pointer, so a checker changes only a copy.
type View struct {
	Service  model.Service
	Client   string
	Op       int64
	Node     string
	Call     model.Call
	Read     model.ReadMode
	Asked    time.Duration
	Answered time.Duration
	Listed   []model.Instance
	Filter   model.Filter
	// Skipped are the entries that the client left out of Listed. Only figures may read them.
	Skipped []model.Instance
	// Sampled is set if a subscriber still held this list, and had not just received it.
	Sampled bool
	// Sender is the node that pushed a subscriber's list. It is empty if the subscriber is known to poll. For a
	// node's list, it is the replica that has answered, if that is known.
	Sender string
	// Resumes is set if faults may have kept the observer from seeing what the node listed since its last view, or
	// if the subscriber has been absent since then.
	Resumes bool
	// PrecedesAbsence is set for a subscriber's last view before it leaves or is paused.
	PrecedesAbsence bool
	// sorted and allHealthy describe Listed, if summarized is set.
	summarized, sorted, allHealthy bool
}

// Summarized returns the view prepared for many searches. Its list must not change afterwards.
func (v View) Summarized() View {
	v.allHealthy, v.summarized = v.listsOnlyHealthy(), true
	v.sorted = slices.IsSortedFunc(v.Listed, func(a, b model.Instance) int { return a.Key().Compare(b.Key()) })
	return v
}

func (v *View) listsOnlyHealthy() bool {
	if v.summarized {
		return v.allHealthy
	}
	return !slices.ContainsFunc(v.Listed, func(i model.Instance) bool { return !i.Healthy })
}

// Pushed reports whether a view is a subscriber's.
func (v View) Pushed() bool { return v.Node == v.Client }

// Received reports whether a client other than an observer got the list at that moment: in a look-up or a push.
func (v View) Received() bool { return v.Call == model.Query || v.Pushed() && !v.Sampled }

// Linearizable reports whether a view answers a linearizable read.
func (v View) Linearizable() bool { return v.Call == model.Query && v.Read == model.ReadLinearizable }

// FromLeader reports whether a view may show the leader's state, which can be newer than that of its node.
func (v View) FromLeader() bool { return v.Call == model.Query && v.Read.NeedsLeader() }

// Entry is like Find, but returns nil if the instance is not listed.
func (v *View) Entry(key model.InstanceKey) *model.Instance {
	if at := v.Next(key, 0); at < len(v.Listed) {
		return &v.Listed[at]
	}
	return nil
}

// ListsTwice reports whether an instance has several entries.
func (v *View) ListsTwice(key model.InstanceKey) bool {
	return v.Next(key, v.Next(key, 0)+1) < len(v.Listed)
}

// Skips reports whether the client left out a healthy, or an unhealthy, entry of an instance.
func (v *View) Skips(key model.InstanceKey, healthy bool) bool {
	return slices.ContainsFunc(v.Skipped, func(i model.Instance) bool { return i.Healthy == healthy && i.Key() == key })
}

// During returns the period in which a view was taken.
func (v View) During() Span { return Span{v.Asked, v.Answered} }

// Find returns the first listed instance with a key.
func (v View) Find(key model.InstanceKey) (model.Instance, bool) {
	if at := v.Next(key, 0); at < len(v.Listed) {
		return v.Listed[at], true
	}
	return model.Instance{}, false
}

// Next returns the first index at or after from that holds key, or len(v.Listed).
func (v *View) Next(key model.InstanceKey, from int) int {
	const short = 16 // a search in order is faster
	if rest := len(v.Listed) - from; v.sorted && rest > short {
		if v.Listed[from].IP > key.IP { // as after the only copy
			return len(v.Listed)
		}
		from += sort.Search(rest, func(n int) bool {
			i := &v.Listed[from+n]
			if order := strings.Compare(i.IP, key.IP); order != 0 {
				return order > 0
			}
			return i.Key().Compare(key) >= 0
		})
		if from < len(v.Listed) && v.Listed[from].Key() == key {
			return from
		}
		return len(v.Listed)
	}
	for ; from < len(v.Listed); from++ {
		if i := &v.Listed[from]; i.Port == key.Port && i.IP == key.IP && i.Cluster == key.Cluster {
			break
		}
	}
	return from
}

// Showing returns what a view shows of an instance, in the format of model.Write.Shows.
func Showing(v View, key model.InstanceKey) string {
	var copies []model.Instance
	for at := v.Next(key, 0); at < len(v.Listed); at = v.Next(key, at+1) {
		copies = append(copies, v.Listed[at])
	}
	return model.NewListing(copies).Shows(key)
}

// ApplyGrace is how long a node's lists may show a write and lack an earlier one. Nacos updates its index of a service
// separately from the instances, and caches lists for half a second.
const ApplyGrace = time.Second

// SortByRequest sorts views by the time of their requests.
func SortByRequest(views []*View) {
	slices.SortStableFunc(views, func(a, b *View) int { return cmp.Compare(a.Asked, b.Asked) })
}

// ByNode groups views by node, and returns the sorted nodes.
func ByNode(views []*View) (map[string][]*View, []string) {
	return Grouped(views, func(v *View) string { return v.Node }, strings.Compare)
}

// Stretch is a period in which a node was observed to list an instance unchanged.
type Stretch struct {
	Shows string
	Span  Span
	// First is its first view. AllHealthy is true if none of its views lists an unhealthy instance.
	First      *View
	AllHealthy bool
}

// StretchesOf merges consecutive views of a node that show the same. They must be in the order of their requests. A
// stretch runs from the first view's answer to the last view's request.
func StretchesOf(views []*View, shown func(*View) string) []Stretch {
	var all []Stretch
	for _, v := range views {
		shows := shown(v)
		allHealthy := v.listsOnlyHealthy()
		if n := len(all); n > 0 && all[n-1].Shows == shows && !v.Resumes {
			all[n-1].Span.To, all[n-1].AllHealthy = max(all[n-1].Span.To, v.Asked), all[n-1].AllHealthy && allHealthy
			continue
		}
		all = append(all, Stretch{shows, Span{v.Answered, v.Asked}, v, allHealthy})
	}
	return all
}

// Place identifies a service at a node.
type Place struct {
	Service model.Service
	Node    string
}

// ByService groups views by service.
func ByService(views []*View) (map[model.Service][]*View, []model.Service) {
	return Grouped(views, func(v *View) model.Service { return v.Service }, model.Service.Compare)
}

// Observations holds views by service and viewer, in their original order. No viewer is without views.
type Observations map[model.Service]map[string][]*View

// ObservationsOf groups views.
func ObservationsOf(views []*View) Observations {
	all := Observations{}
	ofService, _ := ByService(views)
	for service, views := range ofService {
		all[service], _ = ByNode(views)
	}
	return all
}

// Where returns the views for which keep returns true.
func (all Observations) Where(keep func(*View) bool) Observations {
	kept := Observations{}
	for service, viewers := range all {
		for viewer, views := range viewers {
			views = slices.DeleteFunc(slices.Clone(views), func(v *View) bool { return !keep(v) })
			if len(views) == 0 {
				continue
			}
			if kept[service] == nil {
				kept[service] = map[string][]*View{}
			}
			kept[service][viewer] = views
		}
	}
	return kept
}

// Since returns the views that were requested from a moment on.
func (all Observations) Since(from time.Duration) Observations {
	return all.Where(func(v *View) bool { return v.Asked >= from })
}

// Services returns the sorted services.
func (all Observations) Services() []model.Service { return SortedKeys(all, model.Service.Compare) }

// Viewers returns the sorted viewers of a service.
func (all Observations) Viewers(service model.Service) []string {
	return SortedKeys(all[service], strings.Compare)
}
