package diagnose

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"muster/model/run"
	"muster/sim/trace"
)

const (
	maxMessages = 10
	// maxBody is how many runes of a payload are kept.
	maxBody = 2000
	// reaction is how soon after a message has arrived an event must follow to count as its effect.
	reaction = 20 * time.Millisecond
)

// Lead sets Messages to the few that lead to the failure. all holds the reduced run's messages, in order of sending.
// In order of priority, it takes the calls that the failure is about, what reached and left the first suspect, and the
// last messages between nodes about the affected instance. Then it adds what caused those.
func (r *Result[L]) Lead(all []run.Message, nodes []string) {
	var chosen []int
	take := func(wanted func(run.Message) bool) (run.Message, bool) {
		for i, m := range slices.Backward(all) {
			if m.Sent <= r.Shown && m.From != m.To && wanted(m) {
				if len(chosen) < maxMessages && !slices.Contains(chosen, i) {
					chosen = append(chosen, i)
				}
				return m, true
			}
		}
		return run.Message{}, false
	}
	takeCause := func(machine string, at time.Duration) {
		take(func(m run.Message) bool {
			return m.To == machine && m.Arrived > max(0, at-reaction) && m.Arrived <= at
		})
	}
	for _, call := range r.Reference.Calls {
		answer, answered := take(func(m run.Message) bool {
			return m.From == cmp.Or(call.Node, m.From) && m.Arrived == call.Until
		})
		take(func(m run.Message) bool {
			if answered {
				return m.Exchange == answer.Exchange && m.To == answer.From && m.Sent <= answer.Sent
			}
			return m.To == call.Node && m.Sent >= call.From && m.Sent <= call.Until && !slices.Contains(nodes, m.From)
		})
	}
	symptom := r.Reference.Symptom
	if len(chosen) == 0 {
		take(func(m run.Message) bool { return m.From == cmp.Or(symptom.Node, m.From) })
	}
	for _, s := range r.Lines[:min(len(r.Lines), 1)] {
		takeCause(s.Machine, s.At)
		take(func(m run.Message) bool { return m.From == s.Machine && m.Sent == s.At })
	}
	for _, node := range nodes {
		take(func(m run.Message) bool {
			return m.To == node && slices.Contains(nodes, m.From) && r.Reference.mentions(m)
		})
	}
	for i := 0; i < len(chosen); i++ {
		if m := all[chosen[i]]; slices.Contains(nodes, m.From) {
			takeCause(m.From, m.Sent)
		}
	}
	slices.Sort(chosen)
	for _, i := range chosen {
		m := all[i]
		m.Summary += gist(m, symptom)
		m.Body, m.About = printableUpTo(m.Body, maxBody), nil
		r.Messages = append(r.Messages, m)
	}
}

// mentions reports whether a message names the instance of the run's symptom or, if it has none, its service.
func (r Run) mentions(m run.Message) bool {
	address, _, _ := strings.Cut(r.Symptom.Instance, "#")
	return r.Symptom.Service != nil && slices.ContainsFunc(m.About, func(about string) bool {
		service, instance, _ := strings.Cut(about, " ")
		return service == r.Symptom.Service.Name && cmp.Or(address, instance) == instance
	})
}

// Writes returns the writes of a capture as messages, for protocols without a decoder. The writes of a connection form
// one exchange.
func Writes(capture *trace.Capture) (all []run.Message) {
	add := func(flow *trace.Flow, protocol string, exchange int) {
		from := 0
		for i, write := range flow.Sent {
			if i+1 < len(flow.Sent) && flow.Sent[i+1].At == write.At {
				continue
			}
			m := run.Message{From: flow.From, To: flow.To, Protocol: protocol, Exchange: exchange}
			m.Sent, m.Arrived = flow.Times(write.Bytes)
			line, _, _ := strings.Cut(strings.TrimSpace(string(flow.Bytes[from:write.Bytes])), "\n")
			binary := func(r rune) bool { return r == unicode.ReplacementChar || unicode.IsControl(r) }
			m.Summary = printable(line)
			if line == "" || strings.ContainsFunc(strings.TrimSpace(line), binary) {
				m.Summary = fmt.Sprintf("%s, %d B", protocol, write.Bytes-from)
			}
			all, from = append(all, m), write.Bytes
		}
	}
	for i, c := range capture.Connections {
		add(&c.Out, "TCP", i)
		add(&c.Back, "TCP", i)
	}
	for i, flow := range capture.Datagrams {
		add(flow, "UDP", len(capture.Connections)+i)
	}
	slices.SortStableFunc(all, func(a, b run.Message) int { return cmp.Compare(a.Sent, b.Sent) })
	return all
}
