package applications

import (
	"slices"
	"strconv"

	"muster/model"
	"muster/model/run"
)

// This file tells the instances of one provider apart. A provider that restarts on another port leaves a former
// instance behind, which is dead although its machine runs.

// EntriesOfNode returns the entries of providers among the texts that a node has listed, one for each entry.
func EntriesOfNode(texts []string, service string, machines []run.Machine) (entries []model.Entry) {
	for _, text := range texts {
		entries = append(entries, entriesIn(text, service, machines, true)...)
	}
	return entries
}

// EntriesIn returns an entry for each provider that a consumer's list mentions, with all its ports.
func EntriesIn(text, service string, machines []run.Machine) []model.Entry {
	return entriesIn(text, service, machines, false)
}

func entriesIn(text, service string, machines []run.Machine, isEntry bool) (entries []model.Entry) {
	for _, m := range machines {
		if m.Role == run.RoleProvider && Mentions(text, service, m) {
			entries = append(entries, model.Entry{Provider: m.Name, Ports: m.PortsIn(text, isEntry)})
		}
	}
	return entries
}

func united(a, b []int) []int {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(a, b))))
}

func without(ports, others []int) []int {
	return slices.DeleteFunc(slices.Clone(ports), func(port int) bool { return slices.Contains(others, port) })
}

// Ports are the ports under which one provider has registered.
type Ports struct {
	// Current are those of its last start. Former are those of earlier starts, which it has left.
	Current, Former []int
	// Inherited is set while Current are those of the start before, because no new port has been listed since.
	Inherited bool
}

// notePorts updates the ports of the providers with the next list of a node.
func (s *State) notePorts(entries []model.Entry) {
	for _, entry := range entries {
		p, started := s.Providers[entry.Provider]
		isNew := func(port int) bool {
			return !slices.Contains(p.Ports.Current, port) && !s.isLeftOver(entry.Provider, port)
		}
		if !started || !slices.ContainsFunc(entry.Ports, isNew) {
			continue
		}
		if p.Ports.Inherited {
			p.Ports = Ports{Former: united(p.Ports.Former, p.Ports.Current)}
		}
		p.Ports = Ports{Current: united(p.Ports.Current, entry.Ports), Former: without(p.Ports.Former, entry.Ports)}
		s.Providers[entry.Provider] = p
	}
}

// isLeftOver reports whether an entry with a port is a former instance. It is a new registration instead if the
// provider has restarted, and the nodes had dropped that port.
func (s *State) isLeftOver(provider string, port int) bool {
	if !slices.Contains(s.Providers[provider].Ports.Former, port) {
		return false
	}
	listing, others := s.Listing(FormerInstance(provider, port))
	return len(listing) > 0 || len(others) == 0 || !s.Providers[provider].Ports.Inherited
}

// FormerInstance returns the name of the instance that a provider has left at a port.
func FormerInstance(provider string, port int) string { return provider + ":" + strconv.Itoa(port) }

// Instances returns the names of the instances in some entries. That of a provider's present instance is the provider's
// own, and the others are those of FormerInstance.
func (s *State) Instances(entries []model.Entry) (names []string) {
	add := func(name string) {
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	for _, entry := range entries {
		if len(entry.Ports) == 0 {
			add(entry.Provider)
		}
		for _, port := range entry.Ports {
			if slices.Contains(s.Providers[entry.Provider].Ports.Former, port) {
				add(FormerInstance(entry.Provider, port))
			} else {
				add(entry.Provider)
			}
		}
	}
	return names
}

// nameInstances derives the lists from their entries. A new port changes the meaning of the lists that are held.
func (s *State) nameInstances() {
	for name, node := range s.Nodes {
		if len(node.Entries) > 0 {
			node.List = s.Instances(node.Entries)
			s.Nodes[name] = node
		}
	}
	for name, consumer := range s.Consumers {
		if len(consumer.Entries) > 0 {
			consumer.List = s.Instances(consumer.Entries)
			s.Consumers[name] = consumer
		}
	}
}
