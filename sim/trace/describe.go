package trace

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
)

// Describe returns in words what happened, without the time and the machine: "sends 132 bytes (descriptor 7)".
func (r *Record) Describe() string {
	switch r.Kind {
	case Boot:
		return join(" ", fmt.Sprintf("starts program number %d:", r.Number), cmp.Or(r.Text, "no arguments"))
	case Exit:
		return join(": ", fmt.Sprintf("exits with code %d", r.Number), r.Text)
	case Crash:
		return join(", unsynced tails: ", "loses its power", r.Text)
	case DiskLoss:
		return "after the crash: " + r.Text
	case Kill:
		return "has its program killed"
	case Pause:
		return "is paused"
	case Resume:
		return "is resumed"
	case Terminate:
		return "is sent SIGTERM"
	case Signal:
		return "is sent " + r.Text
	case DiskFaults:
		return "has its disk faults set to: " + r.Text
	case DiskCapacity:
		return "has a disk of " + cmp.Or(capacity(r.Size), "any size")
	case DiskRot:
		return "has a bit flipped on its disk: " + r.Text
	case Address:
		return "gets a new address: " + r.Text
	case CallFault:
		return "has a fault at a system call: " + r.Text
	case Preempt:
		if r.Text == "" {
			return "is no longer preempted"
		}
		return "has its goroutines delayed " + r.Text
	case Delay:
		return fmt.Sprintf("delays goroutine %d by %v before %s", r.Number, time.Duration(r.Size), r.Text)
	case Slowdown:
		if r.Text == "0" {
			return "has a processor that takes no time"
		}
		return "has its processor slowed by a factor of " + r.Text
	case Clock:
		return fmt.Sprintf("has its clock changed (%s): it is now %v ahead", r.Text, time.Duration(r.Number))
	case Cut:
		return join(": ", "no longer reaches "+r.Peer, r.Text)
	case Uncut:
		return "reaches " + r.Peer + " again"
	case Link:
		return "has its link to " + r.Peer + " changed: " + r.Text
	case Clog:
		return "has its packets to " + r.Peer + " held"
	case Unclog:
		return "has its packets to " + r.Peer + " released"
	case ResetConnections:
		return fmt.Sprintf("has its connections with %s reset: %d sockets", r.Peer, r.Number)
	case DefaultLink:
		return "the default link changes: " + r.Text
	case Name:
		return "a DNS name changes: " + r.Text
	case Resolver:
		if r.Text == "silent" {
			return "has its resolver changed: it is silent"
		}
		return "has its resolver changed: it " + r.Text
	case Console:
		if r.Number == 2 {
			return "prints to standard error: " + r.Text
		}
		return "prints: " + r.Text
	case Assert:
		return "asserts: " + r.Text
	case Connect:
		return "connects to " + r.way()
	case Established:
		return "is connected to " + r.way()
	case Refused:
		return "is refused by " + r.way()
	case Accept:
		return "accepts a connection from " + r.way()
	case Reset:
		return "has its connection reset by " + r.way()
	case TimedOut:
		return "times out on its connection to " + r.way()
	case Finished:
		return "receives a FIN from " + r.way()
	case Wake:
		return fmt.Sprintf("wakes up (wake-up %d)", r.Number)
	case Send:
		return fmt.Sprintf("sends %s (descriptor %d%s)", amount(r.Size), r.Number, r.sum())
	case Write:
		return join(" ", fmt.Sprintf("writes %s to the file of inode %d%s", amount(r.Size), r.Number, r.sum()), r.Text)
	case Sync:
		return fmt.Sprintf("syncs the file or folder of inode %d", r.Number)
	case Disk:
		return "changes its disk: " + r.Text
	case Delivered:
		return r.packet("arrives")
	case DroppedByCut:
		return r.packet("is dropped by a cut")
	case DroppedByChance:
		return r.packet("is lost")
	case Rejected:
		return r.packet("is rejected")
	case Unheard:
		return r.packet("reaches a machine that is down")
	case Discarded:
		return r.packet("arrives and is discarded")
	case Retransmit:
		return r.packet("is sent again")
	case Clogged:
		return r.packet("is held by a clog")
	}
	return r.String()
}

// way describes the peer and the addresses.
func (r *Record) way() string {
	who := cmp.Or(r.Peer, "an unknown host")
	if r.Source.IsValid() || r.Destination.IsValid() {
		who += fmt.Sprintf(" (%s > %s)", r.Source, r.Destination)
	}
	return who
}

func (r *Record) packet(fate string) string {
	return fmt.Sprintf("packet to %s of %s%s %s", r.way(), amount(r.Size), r.sum(), fate)
}

// sum returns a checksum, by which contents of the same length can be told apart.
func (r *Record) sum() string {
	if r.Sum == 0 {
		return ""
	}
	return fmt.Sprintf(", content %08x", uint32(r.Sum))
}

// amount returns a number of bytes.
func amount(n int64) string {
	if n == 1 {
		return "1 byte"
	}
	return fmt.Sprintf("%d bytes", n)
}

// capacity formats a disk's capacity, or returns "" for no limit.
func capacity(bytes int64) string {
	if bytes == 0 {
		return ""
	}
	return amount(bytes)
}

func join(separator, text, more string) string {
	if more == "" {
		return text
	}
	return text + separator + more
}

// groups names sets of related kinds.
var groups = map[string][]Kind{
	"machine": {Boot, Exit, Crash, Kill, Pause, Resume, Terminate, Signal, Address, Slowdown, Preempt, Delay},
	"fault": {Crash, Kill, Pause, Resume, Terminate, Signal, Clock, Cut, Uncut, Link, Clog, Unclog,
		ResetConnections, DefaultLink,
		DiskFaults, DiskCapacity, DiskRot, Address, Slowdown, Preempt, Name, Resolver, CallFault, DiskLoss},
	"console": {Console},
	"net": {Connect, Established, Refused, Accept, Reset, TimedOut, Finished, Send, Delivered, DroppedByCut,
		DroppedByChance, Rejected,
		Unheard, Discarded, Retransmit, Cut, Uncut, Link, Clog, Unclog, ResetConnections, DefaultLink,
		Clogged, Name, Resolver},
	"disk": {Write, Sync, Disk, DiskFaults, DiskCapacity, DiskRot, DiskLoss},
}

// ParseKinds parses the name of a kind or a group: machine, fault, console, net or disk. A group's name takes
// precedence.
func ParseKinds(name string) ([]Kind, error) {
	if kinds, ok := groups[name]; ok {
		return slices.Clone(kinds), nil
	}
	var k Kind
	if err := k.UnmarshalText([]byte(name)); err != nil {
		return nil, fmt.Errorf("unknown kind %q; choose machine, fault, console, net, disk, or one of %s",
			name, strings.Join(names[:], ", "))
	}
	return []Kind{k}, nil
}

// Filter selects records of a trace. The zero value selects all.
type Filter struct {
	// Machines selects the records with one of these names as Machine or Peer.
	Machines []string
	// Kinds selects the records of these kinds.
	Kinds []Kind
	// From is the first moment, To the last; a To of 0 is the end of the run.
	From, To time.Duration
}

// Wants reports whether the filter selects a record.
func (f Filter) Wants(r *Record) bool {
	return r.At >= f.From && !f.Over(r) &&
		(len(f.Kinds) == 0 || slices.Contains(f.Kinds, r.Kind)) &&
		(len(f.Machines) == 0 || slices.Contains(f.Machines, r.Machine) ||
			r.Peer != "" && slices.Contains(f.Machines, r.Peer))
}

// Over reports whether the record is past the filter's time range.
func (f Filter) Over(r *Record) bool { return f.To > 0 && r.At > f.To }
