package reports

import (
	"cmp"
	"slices"
	"strings"

	"muster/model"
	"muster/reports/plots"
)

// listing is one instance in the list of one service.
type listing struct {
	service  model.Service
	instance model.InstanceKey
}

// nodeLists holds what each node lists, and their union.
type nodeLists struct {
	// nodes holds each node's latest lists. It is nil for a node whose view is not known.
	nodes []map[model.Service][]model.InstanceKey
	// sizes counts the instances of each node, and union the nodes that list each instance.
	sizes []int
	union map[listing]int
}

// replace sets a node's list of a service.
func (l *nodeLists) replace(node int, service model.Service, instances []model.Instance) {
	keys := make([]model.InstanceKey, len(instances))
	for i := range instances {
		keys[i] = instances[i].Key()
	}
	slices.SortFunc(keys, model.InstanceKey.Compare)
	keys = slices.Compact(keys)
	if l.nodes[node] == nil {
		l.nodes[node] = map[model.Service][]model.InstanceKey{}
	}
	before := l.nodes[node][service]
	if slices.Equal(before, keys) {
		return
	}
	for _, key := range keys {
		l.union[listing{service, key}]++
	}
	for _, key := range before {
		at := listing{service, key}
		if l.union[at]--; l.union[at] == 0 {
			delete(l.union, at)
		}
	}
	l.nodes[node][service], l.sizes[node] = keys, l.sizes[node]+len(keys)-len(before)
}

// forget makes a node's view unknown.
func (l *nodeLists) forget(node int) {
	for service := range l.nodes[node] {
		l.replace(node, service, nil)
	}
	l.nodes[node] = nil
}

// views replays the observers' lists of ephemeral services. After each answer it counts what every node lists and what
// it lacks of the union. A node is left out while it does not answer.
func (s *shownRun) views() []plots.NodeViews {
	type answer struct {
		*model.Operation
		node int
	}
	nodes, operations := s.Run.Nodes(), s.measured()
	var answers []answer
	for _, o := range operations {
		if o.Invoked.Call == model.Observe && o.Invoked.Ephemeral {
			if node := slices.Index(nodes, o.Invoked.Node); node >= 0 {
				answers = append(answers, answer{o, node})
			}
		}
	}
	slices.SortStableFunc(answers, func(a, b answer) int { return cmp.Compare(a.Completed.T, b.Completed.T) })

	lists := nodeLists{
		nodes: make([]map[model.Service][]model.InstanceKey, len(nodes)), sizes: make([]int, len(nodes)),
		union: map[listing]int{},
	}
	all := make([]plots.NodeViews, len(nodes))
	for i, node := range nodes {
		all[i].Node = strings.TrimSpace(node + " " + s.Run.ZoneOf(node))
	}
	for _, a := range answers {
		if a.Completed.Phase == model.OK {
			lists.replace(a.node, a.Invoked.Service, a.Completed.Instances)
		} else {
			lists.forget(a.node)
		}
		for i, size := range lists.sizes {
			now := plots.View{At: a.Completed.T, Known: lists.nodes[i] != nil, Listed: size}
			if now.Known {
				now.Missing = len(lists.union) - size
			}
			// A view for each node and answer would grow with the square of the nodes.
			if seen := all[i].Views; len(seen) > 0 {
				last := seen[len(seen)-1]
				last.At = now.At
				if last == now {
					continue
				}
			}
			all[i].Views = append(all[i].Views, now)
		}
	}
	return all
}
