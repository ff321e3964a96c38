package checker

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/internal/engine/words"
	"muster/model"
	"muster/model/run"
)

// These allowances say how much more a used cluster may hold than an idle one.
const (
	// spareDescriptors and spareGoroutines are per node, for work in progress and for what starts on first use.
	spareDescriptors, spareGoroutines = 2, 3
	// pooledSockets is per node and peer, for pools of idle connections. Each linked one may have a goroutine.
	pooledSockets = 6
	// spareHeap is per node, for caches that fill on first use.
	spareHeap = 256 << 10
	// heapPerStored allows for data and a log that are in memory too, per byte on disk.
	heapPerStored = 3
	// heapPerPersistent and heapPerLink allow for the health check of an address, and the buffers of a pooled socket.
	heapPerPersistent, heapPerLink = 4 << 10, 16 << 10
)

// released judges whether nodes release what they used for clients and during faults.
//
//	faults     end of the run: clients are killed
//	|#####|    |       sample   sample   …   last sample, after 5 minutes
//
// One sample at the level of an idle cluster is enough. It compares sums over the nodes, so it does not matter which
// node leads. It cannot see a leak that is smaller than the allowances above.
func released(_ context.Context, in Input) Verdict {
	verdict := Verdict{Property: Released, Guarantee: "Once faults are over and clients are gone, the nodes' " +
		"connections, goroutines and memory return to the level of an idle cluster within 5 minutes."}
	drain := in.Run.Drain
	if drain == nil || len(drain.Left) == 0 {
		return verdict.undecided(CauseUnsupported,
			"no node was sampled; sampling needs a simulated run that reaches its end")
	}
	if i := slices.IndexFunc(in.Plan.Strikes, outlastsRun); i >= 0 {
		return verdict.undecided(CauseFaultRemains, "a fault was still active at the end: %s", in.Plan.Strikes[i].Text)
	}
	for _, node := range slices.Sorted(maps.Keys(drain.Exited)) {
		verdict.Evidence = append(verdict.Evidence, Evidence{T: endOf(in), Node: node, Text: drain.Exited[node]})
	}
	if len(drain.Exited) > 0 {
		return verdict.violated(CauseExited, "a node exited within %s after its clients were gone",
			words.Bound(drain.After))
	}
	var leaked []string
	for _, r := range resourcesOf(drain, persistentLeft(in)) {
		if left := sumOf(drain.Left, r.of); left > sumOf(drain.Idle, r.of)+r.allowance {
			leaked = append(leaked, r.name)
			verdict.Evidence = append(verdict.Evidence, r.evidence(in))
		}
	}
	if len(leaked) > 0 {
		// The names are part of the wording: leaks of different resources are different kinds of failure.
		return verdict.violated(CauseLeak, "%s after the clients were gone, the nodes still held too many "+
			strings.ReplaceAll(words.ListOf(leaked), "%", "%%"), words.Bound(drain.After)).about(strings.Join(leaked,
			", "))
	}
	if !reportsHeap(drain) {
		return verdict.holds("connections and goroutines were back at their idle level %s after the clients were "+
			"gone; memory is not judged, because the node does not log "+
			"%s", words.Bound(drain.After), run.EventNodeUsage)
	}
	return verdict.holds("connections, goroutines and memory were back at their idle level %s after the clients were "+
		"gone",
		words.Bound(drain.After))
}

// outlastsRun reports whether a fault that keeps nodes from becoming idle was never undone.
func outlastsRun(s run.Injection) bool {
	family := s.Kind.Family()
	return s.Skipped == "" && s.Kind.Lasts() && s.Until == 0 && family != run.ClockFamily && family != run.DefectFamily
}

// resource is something that nodes can leak.
type resource struct {
	name string
	of   func(run.Resources) int64
	// allowance is how much more than an idle cluster all nodes together may hold.
	allowance int64
}

// persistentLeft returns how many persistent addresses the nodes hold together. Each may keep a goroutine for its
// health check. If the nodes do not log the number, it counts all addresses that clients tried to register.
func persistentLeft(in Input) int64 {
	if d := in.Run.Drain; reportsHeap(d) {
		return sumOf(d.Left, func(u run.Resources) int64 { return int64(u.Persistent) })
	}
	registered := map[instanceID]bool{}
	for _, r := range in.History.Records {
		if r.Call == model.Register && r.Instance != nil && !r.Instance.Ephemeral {
			registered[instanceID{Service: r.Service, Key: r.Instance.Key()}] = true
		}
	}
	return int64(len(registered) * len(in.Run.Drain.Left))
}

func resourcesOf(d *run.Drain, persistent int64) []resource {
	nodes := int64(len(d.Left))
	growth := func(of func(run.Resources) int64) int64 { return max(sumOf(d.Left, of)-sumOf(d.Idle, of), 0) }
	links := growth(func(u run.Resources) int64 { return int64(u.PeerLinks) })
	resources := []resource{
		{
			"goroutines", func(u run.Resources) int64 { return int64(u.Goroutines) },
			nodes*spareGoroutines + links + persistent,
		},
		{"sockets and files", func(u run.Resources) int64 { return int64(u.Descriptors) }, nodes * spareDescriptors},
		{
			"sockets between nodes", func(u run.Resources) int64 { return int64(u.PeerSockets) },
			nodes * (nodes - 1) * pooledSockets,
		},
	}
	if !reportsHeap(d) {
		return resources
	}
	resources = append(resources, resource{
		"bytes of heap", func(u run.Resources) int64 { return u.Heap },
		nodes*spareHeap + heapPerLink*links + heapPerPersistent*persistent +
			heapPerStored*growth(func(u run.Resources) int64 { return u.Stored }),
	})
	tables := map[string]int{}
	for _, u := range d.Left {
		maps.Copy(tables, u.Entries)
	}
	for _, table := range slices.Sorted(maps.Keys(tables)) {
		resources = append(resources,
			resource{"entries of " + table, func(u run.Resources) int64 { return int64(u.Entries[table]) }, 0})
	}
	return resources
}

// reportsHeap reports whether all nodes logged run.EventNodeUsage.
func reportsHeap(d *run.Drain) bool {
	return !slices.ContainsFunc(slices.Concat(d.Idle, d.Left), func(u run.Resources) bool { return u.Heap == 0 })
}

func sumOf(nodes []run.Resources, of func(run.Resources) int64) (sum int64) {
	for _, u := range nodes {
		sum += of(u)
	}
	return sum
}

// evidence describes a leak, and points at the node that holds most.
func (r resource) evidence(in Input) Evidence {
	d := in.Run.Drain
	most, each := d.Left[0], []string{}
	for _, u := range d.Left {
		each = append(each, fmt.Sprintf("%s %d", u.Node, r.of(u)))
		if r.of(u) > r.of(most) {
			most = u
		}
	}
	return Evidence{T: endOf(in), Node: most.Node, Text: fmt.Sprintf(
		"%d %s are left (%s); an idle cluster has %d, and %d more are allowed",
		sumOf(d.Left, r.of), r.name, strings.Join(each, ", "), sumOf(d.Idle, r.of), r.allowance)}
}
