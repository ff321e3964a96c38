package membership

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"slices"
	"time"

	"muster/model/run"
)

// Set replaces the member list. Remaining members keep their state, and new ones start as UP. A node that is not listed
// stays in its own view, as in Nacos (ServerMemberManager.memberChange).
func (m *Membership) Set(listed []string) error {
	if len(listed) == 0 {
		return errors.New("the member list is empty; it needs at least one ip:port")
	}
	if err := check(listed); err != nil {
		return err
	}
	m.mu.Lock()
	before := m.members
	m.members = m.view(listed)
	m.reassign()
	m.unlisted = !slices.Contains(listed, m.config.Self)
	added, removed := differences(before, m.members)
	listeners := slices.Clone(m.onChange)
	m.mu.Unlock()
	if !slices.Contains(listed, m.config.Self) {
		m.config.Logger.Warn("this node is not in its own member list", "members", listed)
	}
	if len(added)+len(removed) > 0 {
		m.config.Logger.Info(run.EventMemberList, "members", listed, "added", added, "removed", removed)
	}
	for _, address := range removed {
		m.config.Peers.Reset(address)
	}
	select {
	case m.joined <- struct{}{}:
	default:
	}
	for _, notify := range listeners {
		notify(slices.Clone(listed))
	}
	return nil
}

// Unlisted reports whether the latest list lacks this node.
func (m *Membership) Unlisted() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.unlisted
}

// OnChange registers a callback that Set calls after updating the view. Register it before Run and Follow.
func (m *Membership) OnChange(notify func(listed []string)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.onChange = append(m.onChange, notify)
}

// view returns the listed members and this node, sorted. The caller holds mu.
func (m *Membership) view(listed []string) []Member {
	var members []Member
	for _, address := range append(slices.Clone(listed), m.config.Self) {
		if slices.ContainsFunc(members, func(known Member) bool { return known.Address == address }) {
			continue
		}
		if at := m.find(address); at >= 0 {
			members = append(members, m.members[at])
			continue
		}
		members = append(members, Member{Address: address, State: Up})
	}
	slices.SortFunc(members, func(a, b Member) int { return cmp.Compare(a.Address, b.Address) })
	return members
}

// check validates a member list.
func check(listed []string) error {
	for i, address := range listed {
		if _, _, err := net.SplitHostPort(address); err != nil {
			return fmt.Errorf("member %q: %w; must be ip:port, for example 10.0.0.1:8848", address, err)
		}
		if slices.Contains(listed[:i], address) {
			return fmt.Errorf("member %s is listed twice", address)
		}
	}
	return nil
}

// differences returns the added and removed addresses.
func differences(before, after []Member) (added, removed []string) {
	in := func(members []Member, address string) bool {
		return slices.ContainsFunc(members, func(m Member) bool { return m.Address == address })
	}
	for _, member := range after {
		if !in(before, member.Address) {
			added = append(added, member.Address)
		}
	}
	for _, member := range before {
		if !in(after, member.Address) {
			removed = append(removed, member.Address)
		}
	}
	return added, removed
}

// Follow reloads the member list from a file periodically and on each signal, until ctx ends. A bad file changes
// nothing. Each new error is logged once.
func (m *Membership) Follow(ctx context.Context, path string, every time.Duration, now <-chan os.Signal) {
	tick := time.NewTicker(every)
	defer tick.Stop()
	var last []string
	complaint, named := "", false
	for {
		listed, err := ReadList(path, m.port())
		// A file that never named this node lists only its peers. A file that stops naming it removes it.
		if named = named || slices.Contains(listed, m.config.Self); !named && err == nil {
			listed = append(listed, m.config.Self)
		}
		if err == nil && !slices.Equal(listed, last) {
			last = listed
			err = m.Set(listed)
		}
		said := ""
		if err != nil {
			said = err.Error()
		}
		if said != "" && said != complaint {
			m.config.Logger.Warn("failed to reload the member list; keeping the previous one", "error", said)
		}
		complaint = said
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		case <-now:
		}
	}
}

// port returns this node's port.
func (m *Membership) port() string {
	_, port, _ := net.SplitHostPort(m.config.Self) // checked by New
	return port
}
