package sim

import (
	"fmt"
	"net/netip"
	"strings"

	"muster/sim/network"
	"muster/sim/trace"
)

// SetName replaces a name's DNS records for all machines. Without addresses it deletes the name. Boot registers each
// machine's name, which can be changed too. /etc/hosts takes precedence; it initially lists the machine itself and
// localhost.
func (w *World) SetName(name string, addresses ...netip.Addr) error {
	if err := w.network.SetName(name, addresses...); err != nil {
		return fmt.Errorf("setting a name: %w", err)
	}
	text := []string{name, "="}
	for _, a := range addresses {
		text = append(text, a.String())
	}
	w.record(trace.Record{Kind: trace.Name, Text: strings.Join(text, " ")})
	return nil
}

// takeName registers the machine's name in DNS and in its /etc/hosts.
func (m *Machine) takeName() error {
	if err := m.world.network.SetName(m.name, m.address); err != nil {
		return err
	}
	return m.writeFile("/etc/hosts", "127.0.0.1 localhost\n"+m.address.String()+" "+m.name+"\n")
}

// LookUp returns a name's addresses, or none if it is unknown.
func (w *World) LookUp(name string) []netip.Addr { return w.network.NameAddresses(name) }

// SetResolver sets the mode of the machine's DNS resolver. network.ResolverAnswers ends the other modes, which are
// faults. Go programs wait twice 5 s for a silent resolver.
func (m *Machine) SetResolver(mode network.ResolverMode) {
	m.world.record(trace.Record{Kind: trace.Resolver, Machine: m.name, Text: mode.String()})
	m.world.network.SetResolver(m.host, mode)
}

// Resolver returns the mode of the machine's DNS resolver.
func (m *Machine) Resolver() network.ResolverMode { return m.world.network.Resolver(m.host) }

// ResolverCounters returns the counts of the machine's DNS queries. They show whether a fault had any effect.
func (m *Machine) ResolverCounters() network.ResolverCounters {
	return m.world.network.ResolverCounters(m.host)
}
