package facts

import (
	"maps"
	"slices"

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
	// heapPerEnded is the descriptor of a goroutine, of 480 bytes, and its share of the tables that grew with it.
	heapPerEnded = 640
)

// OutlastsRun reports whether a fault that keeps nodes from becoming idle was never undone.
func OutlastsRun(s run.Injection) bool {
	family := s.Kind.Family()
	stays := s.Skipped == "" && s.Harms() && s.Kind.Lasts() && s.Until == 0
	return stays && family != run.ClockFamily && family != run.DefectFamily
}

// Resource is something that nodes can leak.
type Resource struct {
	Name string
	Of   func(run.Resources) int64
	// Allowance is how much more than an idle cluster all nodes together may hold.
	Allowance int64
	// Retained is how much more they may hold because Go's runtime keeps the descriptors of ended goroutines.
	Retained int64
}

// Excess returns how much more the nodes hold than an idle cluster and the allowance.
func (r Resource) Excess(d *run.Drain) int64 { return r.Sum(d.Left) - r.Sum(d.Idle) - r.Allowance }

// Sum returns how much the nodes hold together.
func (r Resource) Sum(nodes []run.Resources) int64 { return sumOf(nodes, r.Of) }

// Leaks returns the resources of which the nodes hold more than an idle cluster and its allowance.
func Leaks(d *run.Drain, records []model.Record) []Resource {
	released := func(r Resource) bool { return r.Excess(d) <= 0 }
	return slices.DeleteFunc(resourcesOf(d, persistentLeft(d, records)), released)
}

// persistentLeft returns how many persistent addresses the nodes hold together. Each may keep a goroutine for its
// health check. If the nodes do not log the number, it counts all addresses that clients tried to register.
func persistentLeft(d *run.Drain, records []model.Record) int64 {
	if ReportsHeap(d) {
		return sumOf(d.Left, func(u run.Resources) int64 { return int64(u.Persistent) })
	}
	registered := map[InstanceID]bool{}
	for _, r := range records {
		if r.Call == model.Register && r.Instance != nil && !r.Instance.Ephemeral {
			registered[InstanceID{Service: r.Service, Key: r.Instance.Key()}] = true
		}
	}
	return int64(len(registered) * len(d.Left))
}

func resourcesOf(d *run.Drain, persistent int64) []Resource {
	nodes := int64(len(d.Left))
	growth := func(of func(run.Resources) int64) int64 { return max(sumOf(d.Left, of)-sumOf(d.Idle, of), 0) }
	links := growth(func(u run.Resources) int64 { return int64(u.PeerLinks) })
	resources := []Resource{
		{
			Name: "goroutines", Of: func(u run.Resources) int64 { return int64(u.Goroutines) },
			Allowance: nodes*spareGoroutines + links + persistent,
		},
		{
			Name: "sockets and files", Of: func(u run.Resources) int64 { return int64(u.Descriptors) },
			Allowance: nodes * spareDescriptors,
		},
		{
			Name: "sockets between nodes", Of: func(u run.Resources) int64 { return int64(u.PeerSockets) },
			Allowance: nodes * (nodes - 1) * pooledSockets,
		},
	}
	if !ReportsHeap(d) {
		return resources
	}
	resources = append(resources, Resource{
		Name: "bytes of heap", Of: func(u run.Resources) int64 { return u.Heap },
		Allowance: nodes*spareHeap + heapPerLink*links + heapPerPersistent*persistent +
			heapPerStored*growth(func(u run.Resources) int64 { return u.Stored }),
		Retained: heapPerEnded * growth(func(u run.Resources) int64 { return int64(u.Ended) }),
	})
	tables := map[string]int{}
	for _, u := range d.Left {
		maps.Copy(tables, u.Entries)
	}
	for _, table := range slices.Sorted(maps.Keys(tables)) {
		resources = append(resources, Resource{
			Name: "entries of " + table, Of: func(u run.Resources) int64 { return int64(u.Entries[table]) },
		})
	}
	return resources
}

// ReportsHeap reports whether all nodes logged run.EventNodeUsage.
func ReportsHeap(d *run.Drain) bool {
	return !slices.ContainsFunc(slices.Concat(d.Idle, d.Left), func(u run.Resources) bool { return u.Heap == 0 })
}

func sumOf(nodes []run.Resources, of func(run.Resources) int64) (sum int64) {
	for _, u := range nodes {
		sum += of(u)
	}
	return sum
}
