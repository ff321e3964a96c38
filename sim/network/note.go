package network

import (
	"hash/crc32"
	"net/netip"
)

// NoteKind is the type of a Note.
type NoteKind uint8

// The kinds of notes.
const (
	NoteConnect     NoteKind = iota // a program begins to connect
	NoteEstablished                 // its connection is open
	NoteRefused                     // its connection was refused
	NoteAccept                      // a program accepted a connection
	NoteReset                       // a socket received a RST
	NoteTimedOut                    // a connection or an attempt timed out
	NoteFinished                    // a socket received a FIN
	NoteDelivered                   // bytes, or a datagram, reached a socket
	NoteCut                         // a packet vanished in a cut
	NoteLost                        // a packet was lost by chance
	NoteRejected                    // a packet was rejected on its way
	NoteUnheard                     // a packet came to a machine that is down
	NoteDiscarded                   // an arriving packet was dropped: no room, no socket, or out of order
	NoteRetransmit                  // a packet is sent again
	NoteClogged                     // a packet waits in a clog
	noteKinds
)

var noteNames = [noteKinds]string{"connect", "established", "refused", "accept", "reset",
	"timed-out", "finished", "delivered", "cut", "lost", "rejected", "unheard", "discarded", "retransmit", "clogged"}

// String returns the name that traces and reports use.
func (k NoteKind) String() string {
	if k < noteKinds {
		return noteNames[k]
	}
	return "unknown"
}

// NoteSet is a set of kinds.
type NoteSet uint32

// Set returns the set of the given kinds.
func Set(kinds ...NoteKind) NoteSet {
	var s NoteSet
	for _, k := range kinds {
		s |= 1 << k
	}
	return s
}

// Has reports whether k is in s.
func (s NoteSet) Has(k NoteKind) bool { return s&(1<<k) != 0 }

// AllNotes holds every kind.
const AllNotes = NoteSet(1<<noteKinds - 1)

// Note is something that happened on the network.
type Note struct {
	At   int64 // true time in nanoseconds
	Kind NoteKind
	UDP  bool
	// From and Source are a packet's sender. In a note on a connection they are the socket concerned.
	From, To            Host
	Source, Destination netip.AddrPort
	// Size is the payload's size, and Sum its CRC-32C. Both are zero in notes on connections.
	Size int
	Sum  uint32
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// SetNotes selects the kinds of notes to record. By default there are none, at no cost.
func (n *Network) SetNotes(wanted NoteSet) { n.wanted = wanted }

// TakeNotes returns the notes since the last call, in order. The slice is valid until the next call.
func (n *Network) TakeNotes() []Note {
	taken := n.notes
	n.notes, n.spareNotes = n.spareNotes[:0], taken
	return taken
}

func (n *Network) notePacket(now int64, kind NoteKind, p *packet) {
	if !n.wanted.Has(kind) {
		return
	}
	n.notes = append(n.notes, Note{At: now, Kind: kind, UDP: p.kind == datagram, From: p.from, To: p.to,
		Source: p.sourceAddress, Destination: p.destinationAddress, Size: len(p.data),
		Sum: crc32.Checksum(p.data, castagnoli)})
}

// noteSocket records a note on a connection from the side of s.
func (n *Network) noteSocket(now int64, kind NoteKind, s *socket) {
	if !n.wanted.Has(kind) {
		return
	}
	n.notes = append(n.notes, Note{
		At: now, Kind: kind, From: s.host, To: s.remoteHost, Source: s.local, Destination: s.remote,
	})
}
