package applications

import (
	"maps"
	"slices"
	"time"

	"muster/model"
)

// State is what the records of a history say about the applications so far. It is plain data, and the zero value is
// the state before the first record.
type State struct {
	// Providers and Consumers hold the programs that have been started, and Nodes the running nodes that were polled.
	Providers, Consumers map[string]Program
	Nodes                map[string]Node
	// Polled is set once a node has been polled. Until then nothing is known of the registry, so there is no mismatch.
	Polled bool
	// Open holds the present mismatches, in the order of their beginning.
	Open []Mismatch
	// Own is what is known of muster's own clients.
	Own OwnClients
}

// Program is the state of a provider or a consumer.
type Program struct {
	Stopped, Paused bool
	// List holds the instances in a consumer's list. HasList is false until it has shown one since its start.
	List    []string
	HasList bool
	// Error is set, and HasList is false, if the last request for its list has failed.
	Error string
	// Entries are those from which List is derived, if they were recorded.
	Entries []model.Entry
	// Ports are those under which a provider has registered.
	Ports Ports
}

// Runs reports whether the program is neither stopped nor paused.
func (p Program) Runs() bool { return !p.Stopped && !p.Paused }

// Node is the result of the last poll of a node.
type Node struct {
	// List holds the instances; see [State.Instances].
	List    []string
	Entries []model.Entry
	// Error is empty if the node has answered.
	Error string
}

// Clone returns a copy that can change on its own. Lists are shared, because they are replaced and never changed.
func (s State) Clone() State {
	s.Providers, s.Consumers, s.Nodes = maps.Clone(s.Providers), maps.Clone(s.Consumers), maps.Clone(s.Nodes)
	s.Open = slices.Clone(s.Open)
	s.Own.Answers = maps.Clone(s.Own.Answers)
	return s
}

// Apply updates the state with the next record of a history, and returns the mismatches that it has ended.
func (s *State) Apply(r model.Record) (ended []Mismatch) {
	switch r.Call {
	case model.ProviderStarted:
		ports := s.Providers[r.Client].Ports
		ports.Inherited = true
		set(&s.Providers, r.Client, Program{Ports: ports})
	case model.ConsumerStarted:
		set(&s.Consumers, r.Client, Program{})
	case model.ProgramStopped:
		delete(s.Nodes, r.Client)
		s.change(r.Client, func(p *Program) { *p = Program{Stopped: true, Ports: p.Ports} })
	case model.ProgramPaused, model.ProgramResumed:
		s.change(r.Client, func(p *Program) { p.Paused = r.Call == model.ProgramPaused })
	case model.ConsumerListed:
		s.change(r.Client, func(p *Program) {
			p.List, p.HasList, p.Error = r.Names, !p.Stopped && r.Error == "", r.Error
			p.Entries = r.Entries
		})
		s.nameInstances()
	case model.NodeListed:
		s.notePorts(r.Entries)
		set(&s.Nodes, r.Node, Node{List: r.Names, Entries: r.Entries, Error: r.Error})
		s.nameInstances()
		s.Polled = true
	default:
		s.Own.apply(r)
		return nil
	}
	return s.update(r.T)
}

func set[V any](m *map[string]V, key string, value V) {
	if *m == nil {
		*m = map[string]V{}
	}
	(*m)[key] = value
}

// change changes the provider or the consumer with a name, if there is one.
func (s *State) change(name string, change func(*Program)) {
	for _, programs := range []map[string]Program{s.Providers, s.Consumers} {
		if p, found := programs[name]; found {
			change(&p)
			programs[name] = p
		}
	}
}

// update replaces Open by the mismatches at a moment. Those that continue keep their beginning.
func (s *State) update(now time.Duration) (ended []Mismatch) {
	present := s.mismatches()
	var open []Mismatch
	for _, m := range s.Open {
		if slices.Contains(present, m.Difference) {
			open = append(open, m)
		} else {
			ended = append(ended, m)
		}
	}
	for _, d := range present {
		if !slices.ContainsFunc(open, func(m Mismatch) bool { return m.Difference == d }) {
			open = append(open, Mismatch{d, now})
		}
	}
	s.Open = open
	return ended
}

// Listing returns the nodes that answered their last poll, divided by whether they list a provider.
func (s *State) Listing(provider string) (with, without []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Nodes)) {
		switch node := s.Nodes[name]; {
		case node.Error != "":
		case slices.Contains(node.List, provider):
			with = append(with, name)
		default:
			without = append(without, name)
		}
	}
	return with, without
}

// Overdue reports whether there are mismatches, and each has lasted for a limit, so that one bug cannot hide another
// that began later. Only the time since calm counts.
func (s *State) Overdue(now, calm, limit time.Duration) bool {
	return len(s.Open) > 0 && now-max(s.Open[len(s.Open)-1].Since, calm) >= limit
}
