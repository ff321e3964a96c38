package difference

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"muster/model"
	"muster/model/words"
)

// Noticeable is the smallest difference in time that makes two answers differ. One more packet on a link moves all
// later ones by far less.
const Noticeable = 100 * time.Millisecond

// Answer is a response or a push that differs between two runs.
type Answer struct {
	// At is when the earlier side had it.
	At time.Duration
	// Kind, Base and Changed are as in Difference. Request says who asked for what.
	Kind, Request, Base, Changed string
	// contents is what the two sides got, without their times.
	contents [2]string
}

// Difference describes the answer. where, which may be empty, precedes its time: "in split with seed 3, ".
func (a Answer) Difference(where string) Difference {
	where += "at " + words.Seconds(a.At)
	return Difference{Kind: a.Kind, Where: where, Requests: []string{a.Request}, Base: a.Base, Changed: a.Changed}
}

// Recurs reports whether another pair of runs has the same two answers, at about the same time. The same kind would
// not do: once two runs have drifted apart, most answers differ somehow.
func (a Answer) Recurs(in []Answer) bool {
	return slices.ContainsFunc(in, func(b Answer) bool {
		return a.Kind == b.Kind && a.Request == b.Request && a.contents == b.contents && (a.At-b.At).Abs() < Noticeable
	})
}

// FirstRecord returns the index of the first record in which two histories differ at all, even by a nanosecond. It
// returns -1 if they are identical. The index may be the length of one history.
func FirstRecord(base, changed []model.Record) int {
	var was, is []byte
	for i := range min(len(base), len(changed)) {
		was, is = encoded(was[:0], base[i]), encoded(is[:0], changed[i])
		if !bytes.Equal(was, is) {
			return i
		}
	}
	if len(base) == len(changed) {
		return -1
	}
	return min(len(base), len(changed))
}

func encoded(to []byte, r model.Record) []byte {
	to, _ = r.AppendJSON(to) // it fails only on weights that no history file can hold
	return to
}

// Answers returns the answers that differ, in order of time. Two responses are compared if a client sent the same
// request at about the same time in both runs. The order of a list does not count. If one run ends earlier, that is the
// last difference.
func Answers(base, changed model.History) (all []Answer) {
	was, is := streamsOf(base), streamsOf(changed)
	names := slices.AppendSeq(slices.Collect(maps.Keys(was)), maps.Keys(is))
	slices.SortFunc(names, stream.compare)
	for _, name := range slices.Compact(names) {
		if name.event == "" {
			all = append(all, responses(was[name], is[name])...)
		} else {
			all = append(all, events(was[name], is[name])...)
		}
	}
	end := min(base.Header.End, changed.Header.End) - Noticeable
	all = slices.DeleteFunc(all, func(a Answer) bool { return a.At > end })
	slices.SortStableFunc(all, func(a, b Answer) int { return cmp.Compare(a.At, b.At) })
	if before, now := base.Header.End, changed.Header.End; (before - now).Abs() >= Noticeable {
		all = append(all, Answer{
			At: min(before, now), Kind: "the run's end" + lateness(now > before), Request: "any",
			Base: "ends at " + words.Seconds(before), Changed: "ends at " + words.Seconds(now),
		})
	}
	return all
}

// stream names a client's polls of one service, its other operations, or its events of one kind for one service.
type stream struct {
	client  string
	event   model.Call
	service model.Service
}

func (s stream) compare(t stream) int {
	return cmp.Or(cmp.Compare(s.client, t.client), cmp.Compare(s.event, t.event), s.service.Compare(t.service))
}

// comparedEvents are the events that tell a client something.
var comparedEvents = []model.Call{
	model.Pushed, model.Watched, model.ClientUnserved, model.NodeListed, model.ConsumerListed,
}

// streamsOf splits a history. An event is an operation with only a completion.
func streamsOf(h model.History) map[stream][]model.Operation {
	streams := map[stream][]model.Operation{}
	for o := range model.WithRepeats(h.Operations()) {
		name := stream{client: o.Invoked.Client}
		if o.Invoked.Call == model.Observe { // the order of a round depends on which lists have changed
			name.service = o.Invoked.Service
		}
		streams[name] = append(streams[name], o)
	}
	for _, r := range h.Records {
		if slices.Contains(comparedEvents, r.Call) {
			name := stream{r.Client, r.Call, r.Service}
			streams[name] = append(streams[name], model.Operation{Completed: r})
		}
	}
	return streams
}

// responses compares the operations of a client. A request that only one run has is a difference only if it is the
// client's first: small delays may add up to that. Otherwise it is a consequence.
func responses(base, changed []model.Operation) (all []Answer) {
	for len(base) > 0 && len(changed) > 0 {
		was, is := base[0], changed[0]
		if (was.Invoked.T-is.Invoked.T).Abs() >= Noticeable || !sameContent(was.Invoked, is.Invoked) {
			if len(all) == 0 {
				all = append(all, otherRequest(was.Invoked, is.Invoked))
			}
			if was.Invoked.T <= is.Invoked.T {
				base = base[1:]
			}
			if is.Invoked.T <= was.Invoked.T {
				changed = changed[1:]
			}
			continue
		}
		base, changed = base[1:], changed[1:]
		a, differs := contrast(was.Completed, is.Completed)
		before, now := was.Completed.T-was.Invoked.T, is.Completed.T-is.Invoked.T
		if !differs && (before-now).Abs() < Noticeable {
			continue
		}
		if !differs {
			a = Answer{Kind: subject(is.Completed) + lateness(now > before)}
			a.Base, a.Changed = "after "+words.Seconds(before), "after "+words.Seconds(now)
		}
		a.At, a.Request = min(was.Completed.T, is.Completed.T), request(was.Invoked)
		all = append(all, a)
	}
	return all
}

// otherRequest describes the next requests of a client, which differ in their times or contents.
func otherRequest(was, is model.Record) Answer {
	a := Answer{At: min(was.T, is.T), Kind: "a client sends another request", Request: request(was)}
	a.Base, a.Changed = "sent at "+words.Seconds(was.T), "sent at "+words.Seconds(is.T)
	if sameContent(was, is) {
		a.Kind = "a client's next request" + lateness(is.T > was.T)
		return a
	}
	a.contents = [2]string{string(encoded(nil, content(was))), string(encoded(nil, content(is)))}
	if request(was) != request(is) {
		a.Changed += ", as " + request(is)
	} else {
		other, _ := contrast(was, is)
		a.Base, a.Changed = other.Base, other.Changed
	}
	return a
}

// events compares the events of a stream.
func events(base, changed []model.Operation) (all []Answer) {
	for len(base)+len(changed) > 0 {
		was, is := next(base), next(changed)
		first := was
		if is.T < was.T {
			first = is
		}
		var a Answer
		differs, inBase, inChanged := true, true, true
		switch {
		case (was.T - is.T).Abs() < Noticeable:
			a, differs = contrast(was, is)
		case sameContent(was, is):
			a = Answer{Kind: subject(is) + lateness(is.T > was.T)}
			a.Base, a.Changed = "at "+words.Seconds(was.T), "at "+words.Seconds(is.T)
		case was.T < is.T:
			a, inChanged = Answer{Kind: subject(was) + " is missing", Base: gist(was), Changed: nothingUntil(is)}, false
			a.contents[0] = a.Base
		default:
			a, inBase = Answer{Kind: subject(is) + " is new", Base: nothingUntil(was), Changed: gist(is)}, false
			a.contents[1] = a.Changed
		}
		if inBase {
			base = base[1:]
		}
		if inChanged {
			changed = changed[1:]
		}
		if differs {
			a.At, a.Request = first.T, request(first)
			all = append(all, a)
		}
	}
	return all
}

// never is the time of the event after a stream's last.
const never = time.Duration(1 << 62)

func next(events []model.Operation) model.Record {
	if len(events) == 0 {
		return model.Record{T: never}
	}
	return events[0].Completed
}

func nothingUntil(next model.Record) string {
	if next.T == never {
		return "nothing until the end"
	}
	return fmt.Sprintf("nothing until %s", words.Seconds(next.T))
}

func lateness(later bool) string {
	if later {
		return " comes later"
	}
	return " comes earlier"
}

// sameContent reports whether two records differ only in their times, numbers and the order of their lists.
func sameContent(a, b model.Record) bool {
	return bytes.Equal(encoded(nil, content(a)), encoded(nil, content(b)))
}

func content(r model.Record) model.Record {
	r.T, r.Op, r.Repeats = 0, 0, 0
	if !slices.IsSortedFunc(r.Instances, byKey) {
		r.Instances = slices.SortedStableFunc(slices.Values(r.Instances), byKey)
	}
	return r
}

func byKey(a, b model.Instance) int { return a.Key().Compare(b.Key()) }
