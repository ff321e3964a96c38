package membership

import (
	"maps"
	"slices"

	"muster/nodes/imitation"
)

// A link that fails while both its ends run leaves the members with different views:
//
//	n1 ─── n3 ─── n2     n1 sees n1 and n3, n2 sees n2 and n3, and n3 sees all
//
// Owner then differs from node to node. Each node can find that out from its own peers: if all of them see the members
// that it sees, those members reach each other and nobody else.

// peerView holds what Living and Disputed last returned at a peer.
type peerView struct {
	living     []string
	isDisputed bool
}

// NoteView records what Living and Disputed return at a peer.
func (m *Membership) NoteView(peer string, living []string, isDisputed bool) {
	ignored := len(living) == 0 || m.config.Imitate.Has(imitation.TrustsOwnView)
	m.mu.Lock()
	defer m.mu.Unlock()
	if ignored {
		delete(m.views, peer)
	} else {
		m.views[peer] = peerView{slices.Clone(living), isDisputed}
	}
	m.reassign()
}

// Disputed reports whether a peer that is not DOWN has another view than this node. A tag may then have several owners,
// or none.
func (m *Membership) Disputed() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.disputed
}

// DisputedAtPeer reports whether Disputed was last known to hold at a peer that is not DOWN.
func (m *Membership) DisputedAtPeer() bool {
	m.mu.RLock()
	defer m.mu.RUnlock()
	for _, view := range m.views {
		if view.isDisputed {
			return true
		}
	}
	return false
}

// Intermediaries returns the sorted addresses of the other peers that are UP and whose views include a member.
func (m *Membership) Intermediaries(address string) []string {
	m.mu.RLock()
	defer m.mu.RUnlock()
	var peers []string
	for _, member := range m.members {
		seesMember := slices.Contains(m.views[member.Address].living, address)
		if member.State == Up && member.Address != address && seesMember {
			peers = append(peers, member.Address)
		}
	}
	return peers
}

// compareViews drops the views of members that are DOWN or gone, and reports whether any other differs from living. The
// caller holds mu.
func (m *Membership) compareViews(living []string) (disputed bool) {
	maps.DeleteFunc(m.views, func(peer string, _ peerView) bool {
		at := m.find(peer)
		return at < 0 || m.members[at].State == Down
	})
	for _, view := range m.views {
		if !slices.Equal(view.living, living) {
			return true
		}
	}
	return false
}
