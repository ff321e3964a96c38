package sim

import (
	"fmt"
	"slices"
	"time"

	"muster/sim/network"
	"muster/sim/queue"
	"muster/sim/trace"
)

// way is a directed link between two machines.
type way struct{ from, to network.Host }

// applyFault records the start or end of a one-way fault, updates ways, and applies it to the network with follow. A
// machine's link to itself has no faults.
func (w *World) applyFault(
	ways *[]way, from, to *Machine, fault trace.Record, follow func(*queue.Queue, network.Host, network.Host),
) {
	if from == to {
		return
	}
	fault.Machine, fault.Peer = from.name, to.name
	w.record(fault)
	target := way{from.host, to.host}
	if fault.Kind == trace.Uncut || fault.Kind == trace.Unclog {
		*ways = slices.DeleteFunc(*ways, func(other way) bool { return other == target })
	} else if !slices.Contains(*ways, target) {
		*ways = append(*ways, target)
	}
	follow(&w.queue, from.host, to.host)
	w.settle()
}

// Cut silently drops packets from one machine to another. The reverse direction is unaffected.
func (w *World) Cut(from, to *Machine) {
	w.applyFault(&w.cuts, from, to, trace.Record{Kind: trace.Cut}, w.network.Cut)
}

// Uncut lets packets from one machine to another pass again.
func (w *World) Uncut(from, to *Machine) {
	w.applyFault(&w.cuts, from, to, trace.Record{Kind: trace.Uncut}, w.network.Uncut)
}

// Reject rejects packets from one machine to another, like a firewall. Connections are reset, and datagrams fail.
func (w *World) Reject(from, to *Machine) {
	w.applyFault(&w.cuts, from, to, trace.Record{Kind: trace.Cut, Text: "reject"}, w.network.Reject)
}

// CutPort is like Cut, or like Reject, for the packets whose source or destination is a port.
func (w *World) CutPort(from, to *Machine, port uint16, rejects bool) {
	w.applyFault(&w.cuts, from, to, cutOf(fmt.Sprint("port ", port), rejects),
		func(q *queue.Queue, from, to network.Host) { w.network.CutPort(q, from, to, port, rejects) })
}

// CutDatagrams is like CutPort, for UDP only. Port 0 means every port.
func (w *World) CutDatagrams(from, to *Machine, port uint16, rejects bool) {
	what := "UDP"
	if port != 0 {
		what = fmt.Sprint("UDP port ", port)
	}
	w.applyFault(&w.cuts, from, to, cutOf(what, rejects),
		func(q *queue.Queue, from, to network.Host) { w.network.CutDatagrams(q, from, to, port, rejects) })
}

// CutDialed is like CutPort, for the TCP connections that from opens or has opened. Port 0 means every port.
func (w *World) CutDialed(from, to *Machine, port uint16, rejects bool) {
	what := "outgoing connections"
	if port != 0 {
		what += fmt.Sprint(" on port ", port)
	}
	w.applyFault(&w.cuts, from, to, cutOf(what, rejects),
		func(q *queue.Queue, from, to network.Host) { w.network.CutDialed(q, from, to, port, rejects) })
}

// cutOf returns the record of a cut that affects only some packets.
func cutOf(what string, rejects bool) trace.Record {
	if rejects {
		what = "reject " + what
	}
	return trace.Record{Kind: trace.Cut, Text: what}
}

// Clog holds packets from one machine to another until Unclog. None is lost.
func (w *World) Clog(from, to *Machine) {
	w.applyFault(&w.clogs, from, to, trace.Record{Kind: trace.Clog}, w.network.Clog)
}

// Unclog releases the held packets in the order they were sent.
func (w *World) Unclog(from, to *Machine) {
	w.applyFault(&w.clogs, from, to, trace.Record{Kind: trace.Unclog}, w.network.Unclog)
}

// IsClogged reports whether packets from one machine to another are being held.
func (w *World) IsClogged(from, to *Machine) bool {
	return slices.Contains(w.clogs, way{from.host, to.host})
}

// Reset resets all open connections between two machines, like a firewall that loses its state. New connections are
// unaffected. It returns the number of sockets reset.
func (w *World) Reset(a, b *Machine) int {
	count := w.network.Reset(&w.queue, a.host, b.host)
	w.record(trace.Record{Kind: trace.ResetConnections, Machine: a.name, Peer: b.name, Number: int64(count)})
	w.settle()
	return count
}

// Isolate cuts a machine off from all others, in both directions.
func (w *World) Isolate(m *Machine) {
	for _, other := range w.machines {
		w.Cut(m, other)
		w.Cut(other, m)
	}
}

// Partition cuts all links between machines of different groups. Machines in no group are unaffected.
func (w *World) Partition(groups ...[]*Machine) {
	for i, group := range groups {
		for _, other := range groups[i+1:] {
			for _, a := range group {
				for _, b := range other {
					w.Cut(a, b)
					w.Cut(b, a)
				}
			}
		}
	}
}

// Heal ends all cuts, rejects and clogs. Links stay as SetLink made them.
func (w *World) Heal() {
	for len(w.cuts) > 0 {
		w.Uncut(w.machineOf(w.cuts[0].from), w.machineOf(w.cuts[0].to))
	}
	for len(w.clogs) > 0 {
		w.Unclog(w.machineOf(w.clogs[0].from), w.machineOf(w.clogs[0].to))
	}
}

// IsCut reports whether Reject or any kind of cut applies from one machine to another.
func (w *World) IsCut(from, to *Machine) bool {
	return slices.Contains(w.cuts, way{from.host, to.host})
}

// Link returns the parameters of the link from one machine to another.
func (w *World) Link(from, to *Machine) network.Link { return w.network.Link(from.host, to.host) }

// SetLink sets the parameters of the link from one machine to another, until UnsetLink.
func (w *World) SetLink(from, to *Machine, l network.Link) {
	w.record(trace.Record{Kind: trace.Link, Machine: from.name, Peer: to.name, Text: describe(l)})
	w.network.SetLink(&w.queue, from.host, to.host, l)
	w.settle()
}

// UnsetLink returns a link to the default parameters.
func (w *World) UnsetLink(from, to *Machine) {
	w.network.UnsetLink(&w.queue, from.host, to.host)
	w.record(trace.Record{Kind: trace.Link, Machine: from.name, Peer: to.name, Text: describe(w.Link(from, to))})
	w.settle()
}

// DefaultLink returns the parameters of links that SetLink has not set.
func (w *World) DefaultLink() network.Link { return w.network.DefaultLink() }

// SetDefaultLink sets the parameters of all links that SetLink has not set, including the links of future machines. Use
// it to give a fork a different network.
func (w *World) SetDefaultLink(l network.Link) {
	w.record(trace.Record{Kind: trace.DefaultLink, Text: describe(l)})
	w.network.SetDefaultLink(&w.queue, l)
	w.settle()
}

// Counters returns the packet counts from one machine to another. They show whether a fault had any effect.
func (w *World) Counters(from, to *Machine) network.Counters {
	return w.network.Counters(from.host, to.host)
}

// DelayedUntil returns the true time by which all packets sent so far have passed a link's latency and bandwidth. A
// change of the link does not speed up the packets in flight.
func (w *World) DelayedUntil(from, to *Machine) time.Duration {
	return w.network.DelayedUntil(from.host, to.host)
}

func describe(l network.Link) string {
	return fmt.Sprintf("latency min=%v mean=%v tail=%g*%v, loss=%g, duplicate=%g, reorder=%g, bandwidth=%d",
		l.Latency.Min, l.Latency.Mean, l.Latency.TailShare, l.Latency.Tail, l.Loss, l.Duplicate, l.Reorder, l.Bandwidth)
}

// MessageHits is what a fault of messages has done; see machine.LoseAnswer and machine.HoldMessage.
type MessageHits struct {
	// Count counts the messages that were held, or the answers that were lost.
	Count int
	// Links holds the sender and receiver of these messages.
	Links []Direction
	// Until is when the last held message is released.
	Until time.Duration
}

// MessageHits returns what the faults with an id have done to messages, on all machines.
func (w *World) MessageHits(id int) MessageHits {
	hits := w.network.MessageHits(id)
	var ways []way
	for _, ends := range hits.Links {
		ways = append(ways, way{ends[0], ends[1]})
	}
	return MessageHits{hits.Count, w.ways(ways), hits.Until}
}

// CancelCallFaults ends the faults of calls with an id, on all machines. Messages that they hold stay late.
func (w *World) CancelCallFaults(id int) {
	for _, m := range w.machines {
		m.calls.Cancel(id)
	}
	w.network.SpareAnswers(id)
}
