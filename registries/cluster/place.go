package cluster

import (
	"fmt"
	"net"
	"slices"
	"strconv"

	"muster/registries"
)

// step is the distance between the ports of nodes on the same host.
const step = 10

// Place chooses loopback addresses for nodes n1, n2, …. Each gets its own host in a network "127.x.y", with the
// registry's usual ports. If these addresses are not available, or if the nodes open ports on all interfaces and so
// cannot share them, nodes get free ports of 127.0.0.1.
func Place(facts registries.Facts, count int, network string) ([]registries.Member, error) {
	var members []registries.Member
	for number := 1; number <= count && len(facts.Exposed) == 0; number++ {
		m := registries.Member{Name: fmt.Sprintf("n%d", number), Host: fmt.Sprintf("%s.%d", network, number),
			Ports: facts.Ports}
		if !free(m, nil) {
			break
		}
		members = append(members, m)
	}
	if len(members) == count {
		return members, nil
	}
	if facts.Apart {
		return nil, fmt.Errorf("each %s node needs its own loopback address with ports %v free, but %s.1 to %s.%d "+
			"are not all available",
			facts.Name, facts.Ports, network, network, count)
	}
	members = nil
	for shift := 0; len(members) < count; shift += step {
		m := registries.Member{Name: fmt.Sprintf("n%d", len(members)+1), Host: "127.0.0.1"}
		for _, port := range facts.Ports {
			m.Ports = append(m.Ports, port+shift)
		}
		if m.Ports[len(m.Ports)-1] > highest {
			return nil, fmt.Errorf(
				"no free ports for %d %s nodes on 127.0.0.1: each needs ports %v, or those plus a multiple of 10",
				count, facts.Name, facts.Ports)
		}
		if free(m, facts.Exposed) {
			members = append(members, m)
		}
	}
	return members, nil
}

// highest is the last port that is tried. Ephemeral ports lie above it.
const highest = 32_000

// free reports whether a node can listen. exposed is as in registries.Facts.
func free(m registries.Member, exposed []int) bool {
	for i, port := range m.Ports {
		host := m.Host
		if slices.Contains(exposed, i) {
			host = ""
		}
		listener, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
		if err != nil {
			return false
		}
		listener.Close()
	}
	return true
}
