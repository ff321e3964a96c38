package reports

import (
	"cmp"
	"maps"
	"slices"

	"muster/model"
	"muster/reports/plots"
)

// listing is one instance in the list of one service.
type listing struct {
	service  model.Service
	instance model.InstanceKey
}

// views replays the observers' lists of ephemeral services. After each answer it counts what every node lists and what
// it lacks of the union. A node is left out while it does not answer.
func (s *story) views() []plots.NodeViews {
	type answer struct {
		operation model.Operation
		node      int
	}
	nodes := s.Run.Nodes()
	var answers []answer
	for _, o := range s.operations() {
		if node := slices.Index(nodes, o.Invoked.Node); o.Invoked.Call == model.Observe &&
			o.Invoked.Ephemeral && node >= 0 {
			answers = append(answers, answer{o, node})
		}
	}
	slices.SortStableFunc(answers, func(a, b answer) int {
		return cmp.Compare(a.operation.Completed.T, b.operation.Completed.T)
	})

	lists := make([]map[listing]bool, len(nodes)) // nil: the node's view is not known
	all := make([]plots.NodeViews, len(nodes))
	for i, node := range nodes {
		all[i].Node = node
	}
	for _, a := range answers {
		o := a.operation
		if o.Completed.Phase != model.OK {
			lists[a.node] = nil
		} else {
			if lists[a.node] == nil {
				lists[a.node] = map[listing]bool{}
			}
			maps.DeleteFunc(lists[a.node], func(l listing, _ bool) bool { return l.service == o.Invoked.Service })
			for _, instance := range o.Completed.Instances {
				lists[a.node][listing{o.Invoked.Service, instance.Key()}] = true
			}
		}
		union := map[listing]bool{}
		for _, list := range lists {
			maps.Copy(union, list)
		}
		for i, list := range lists {
			now := plots.View{At: o.Completed.T, Known: list != nil, Listed: len(list)}
			if now.Known {
				now.Missing = len(union) - len(list)
			}
			all[i].Views = append(all[i].Views, now)
		}
	}
	return all
}
