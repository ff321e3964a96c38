// Package life describes what happened to one instance: the calls about it, the absences of its clients, and what each
// node and subscriber listed of it. muster trace --instance prints all of that, and a failure quotes the part that can
// explain it. The package judges nothing.
//
// Start with [Index.Of]. names.go finds an instance by the name that a user gives.
package life

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/model"
	"muster/model/words"
)

// Kind says what an entry is about.
type Kind string

// The kinds of entry.
const (
	Call   Kind = "call"
	Client Kind = "client"
	Fault  Kind = "fault"
	List   Kind = "list"
)

// Entry is one event in the life of an instance.
type Entry struct {
	// T is when a call was sent, or when a list arrived. Took is the duration of a call or of an absence.
	T    time.Duration `json:"t"`
	Took time.Duration `json:"took_ns,omitempty"`
	Kind Kind          `json:"kind"`
	// Client, Node, Call and Result are set as far as they apply.
	Client string      `json:"client,omitempty"`
	Node   string      `json:"node,omitempty"`
	Call   model.Call  `json:"call,omitempty"`
	Result model.Phase `json:"result,omitempty"`
	// Machines are those that it involves.
	Machines []string `json:"machines,omitempty"`
	// Text is a sentence without its final period, and without Error.
	Text  string `json:"text"`
	Error string `json:"error,omitempty"`

	trouble trouble
}

// trouble says why an entry may explain a failure.
type trouble int

const (
	none trouble = iota
	unanswered
	failed
	absent
)

// Index holds the lives of the instances of one run.
type Index struct {
	in history.Input
	// calls holds the calls about each instance, and requests those that scripts have given in full.
	calls    map[facts.InstanceID][]*model.Operation
	requests []*model.Operation
	// events holds the events of each client, other than its lists.
	events   map[string][]*model.Record
	silences map[string][]facts.Span
}

// NewIndex indexes a run.
func NewIndex(in history.Input) Index {
	x := Index{
		in: in, calls: map[facts.InstanceID][]*model.Operation{}, events: map[string][]*model.Record{},
		silences: facts.Silences(in.History, in.End()),
	}
	for _, o := range slices.Concat(in.Effects(), in.Probes()) {
		if o.Invoked.Instance != nil {
			id := history.ActionOf(o).ID
			x.calls[id] = append(x.calls[id], o)
		} else if o.Invoked.Call == model.Send {
			x.requests = append(x.requests, o)
		}
	}
	for i := range in.History.Records {
		if r := &in.History.Records[i]; r.Phase == model.Event && clientEvents[r.Call].text != "" {
			x.events[r.Client] = append(x.events[r.Client], r)
		}
	}
	return x
}

// Of returns the life of an instance in the order of time, with the faults of its run.
func (x Index) Of(i Instance, faults []account.Fault) (all []Entry) {
	for _, f := range faults {
		if f.Kind == account.Silence || f.Kind == account.Death { // those of its own clients have entries
			continue
		}
		all = append(all, Entry{T: f.At, Kind: Fault, Machines: f.Machines, Text: strings.TrimSuffix(f.Sentence, ".")})
		if f.Length > 0 && f.Kind.Lasts() {
			text := fmt.Sprintf("The fault “%s” ended", f.Text)
			all = append(all, Entry{T: f.At + f.Length, Kind: Fault, Machines: f.Machines, Text: text})
		}
	}
	return inOrder(all, x.ofClients(i.ID), x.ofLists(i))
}

func inOrder(entries ...[]Entry) []Entry {
	all := slices.Concat(entries...)
	slices.SortStableFunc(all, func(a, b Entry) int { return cmp.Compare(a.T, b.T) })
	return all
}

// Folded returns the entries with one in place of each series of prompt, successful heartbeats to the same node.
func Folded(entries []Entry) (folded []Entry) {
	for len(entries) > 0 {
		e := entries[0]
		n := 0
		for n < len(entries) && entries[n].isUneventfulLike(e) {
			e.Took = max(e.Took, entries[n].Took)
			n++
		}
		if n > 1 {
			e.Text = fmt.Sprintf("%s's %d heartbeats to %s succeeded, each within %s; the last was at %s",
				e.Client, n, e.Node, duration(e.Took), words.Seconds(entries[n-1].T))
		}
		folded = append(folded, e)
		entries = entries[max(n, 1):]
	}
	return folded
}

func (e Entry) isUneventfulLike(first Entry) bool {
	isUneventful := e.Call == model.Heartbeat && e.Result == model.OK && e.Took < facts.Noticeable
	return isUneventful && e.Client == first.Client && e.Node == first.Node
}

const (
	// maxAge is how long before a failure a trouble still counts. A request may wait for minutes in a paused node.
	maxAge = 5 * time.Minute
	// maxError limits the length of an error in the sentence about a trouble.
	maxError = 60
)

// Troubles returns the name of the instance that some evidence is about, and what can explain it, in the order of time:
// the last calls with an unknown outcome, the last failed call, and the last absence of a client. Of equal calls to one
// node it returns only the last. name is empty if the evidence is about no instance.
func (x Index) Troubles(e verdict.Evidence) (name string, troubles []verdict.Event) {
	if e.Instance == "" || e.Service == nil {
		return "", nil
	}
	id := facts.InstanceID{Service: *e.Service, Key: model.InstanceKey{IP: e.Instance}} // that of a provider
	for known := range x.calls {
		if known.Service == id.Service && known.Key.String() == e.Instance {
			id = known
		}
	}
	recent := facts.Span{From: e.T - maxAge, To: e.T}
	room := map[trouble]int{unanswered: 2, failed: 1, absent: 1}
	var last Entry
	for _, entry := range slices.Backward(inOrder(x.ofClients(id))) {
		isRecent := recent.Overlaps(facts.Span{From: entry.T, To: entry.T + entry.Took})
		repeats := entry.trouble == unanswered && entry.Call == last.Call && entry.Node == last.Node
		if !isRecent || repeats || room[entry.trouble] == 0 {
			continue
		}
		room[entry.trouble]--
		if entry.trouble == unanswered {
			last = entry
		}
		entry.Error = words.Elided(entry.Error, maxError)
		text := fmt.Sprintf("At %s, %s.", words.Tenths(entry.T), entry)
		troubles = slices.Insert(troubles, 0, verdict.Event{T: entry.T, Text: text})
	}
	return shortName(e.Instance), troubles
}

// String returns the text with the error, on one line.
func (e Entry) String() string {
	if e.Error == "" {
		return words.OneLine(e.Text)
	}
	return words.OneLine(fmt.Sprintf("%s (%s)", e.Text, e.Error))
}

func duration(d time.Duration) string { return words.Bound(d.Round(time.Microsecond)) }
