package applications

import (
	"net"
	"regexp"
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
		found := EntriesIn(text, service, machines)
		if len(found) == 1 && len(found[0].Ports) == 0 {
			if field := portField.FindStringSubmatch(text); field != nil {
				found[0].Ports = withPort(nil, field[1])
			}
		}
		entries = append(entries, found...)
	}
	return entries
}

// portField matches a port that is stored apart from its host, as in {"address":"10.0.0.4","port":8080}.
var portField = regexp.MustCompile(`(?i)\bport"?\s*[:=]\s*"?(\d+)`)

// portAfterHost matches a port at the start of a text, also in an escaped URL.
var portAfterHost = regexp.MustCompile(`^(?::|%3[Aa])(\d+)`)

// EntriesIn returns an entry for each provider that a text mentions, with the ports that follow its address or name.
func EntriesIn(text, service string, machines []run.Machine) (entries []model.Entry) {
	for _, m := range machines {
		if m.Role != run.RoleProvider || !Mentions(text, service, m) {
			continue
		}
		entry := model.Entry{Provider: m.Name}
		notePort := func(rest string) bool {
			if port := portAfterHost.FindStringSubmatch(rest); port != nil {
				entry.Ports = withPort(entry.Ports, port[1])
			}
			return false // there may be more
		}
		host, _, err := net.SplitHostPort(m.Address)
		if err != nil {
			host = m.Address
		}
		containsWord(text, host, isDigit, notePort)
		containsWord(text, m.Name, isInName, notePort)
		entries = append(entries, entry)
	}
	return entries
}

// withPort adds a port to some sorted ones, unless the digits are no port.
func withPort(ports []int, digits string) []int {
	port, err := strconv.ParseUint(digits, 10, 16)
	if err != nil {
		return ports
	}
	return united(ports, []int{int(port)})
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
