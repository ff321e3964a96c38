package consistency

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"muster/checker/verdict"
	"muster/model"
	"muster/model/kv"
)

// Call is the kind of an operation. It is the name of the method of simtest.History that records it.
type Call string

// The calls.
const (
	Write     Call = "Write"
	Read      Call = "Read"
	Swap      Call = "Swap"
	Add       Call = "Add"
	List      Call = "List"
	Take      Call = "Take"
	Increment Call = "Increment"
	Count     Call = "Count"
	Acquire   Call = "Acquire"
	Release   Call = "Release"
	Do        Call = "Do"
)

// Op is one operation of a client. Its Call decides which arguments and results it has.
type Op struct {
	Client string
	// Number counts the client's operations from 1. Round is the call of the client's function that made it, or 0.
	Number int64
	Round  int
	// Node is the host that the client asked, if that is known.
	Node string
	Call Call
	Key  string
	// Value is what was written, which is unique, or what was read or taken. Old is what a Swap expects.
	Value, Old string
	Values     []string
	Count      int64
	TTL        time.Duration
	// Refused is true if a Swap found another value, or an Acquire another holder.
	Refused       bool
	Input, Output any
	// Phase is model.OK, model.Fail or model.Unknown. Err is the reason for the last two.
	Phase model.Phase
	Err   error
	// Invoked and Returned are true times. From and To number the invocation and the return within a run, which also
	// orders events of the same instant. To is 0 if the operation never returned.
	Invoked, Returned time.Duration
	From, To          int64
}

// never is the end of an operation that may take effect at any later time.
const never = math.MaxInt64

func (o *Op) ok() bool { return o.Phase == model.OK }

// end returns the event by which the operation has taken effect if it ever does.
func (o *Op) end() int64 {
	if o.Phase == model.Unknown {
		return never
	}
	return o.To
}

// precedes reports whether the operation was over before another began.
func (o *Op) precedes(other *Op) bool { return o.end() < other.From }

// String returns `c1 at n2: Read("a") → "c2-7"`.
func (o *Op) String() string {
	who := o.Client
	if o.Node != "" {
		who += " at " + o.Node
	}
	return who + ": " + o.callAndResult()
}

func (o *Op) callAndResult() string {
	return fmt.Sprintf("%s(%s) → %s", o.Call, o.arguments(), o.result())
}

// conflictOf describes operations that have no valid order.
func conflictOf(ops []*Op, culprit *Op) *verdict.Conflict {
	var all []verdict.ConflictingOperation
	for _, o := range ops {
		all = append(all, verdict.ConflictingOperation{
			Client: o.Client, Node: o.Node, Text: o.callAndResult(), When: o.Interval(),
			From: o.From, To: o.To, Open: o.end() == never, Culprit: o == culprit,
		})
	}
	return verdict.NewConflict(all)
}

func (o *Op) arguments() string {
	switch o.Call {
	case Write, Add:
		return fmt.Sprintf("%q, %q", o.Key, o.Value)
	case Swap:
		return fmt.Sprintf("%q, %q, %q", o.Key, o.Old, o.Value)
	case Acquire:
		return fmt.Sprintf("%q, %v", o.Key, o.TTL)
	case Do:
		return fmt.Sprintf("%+v", o.Input)
	}
	return strconv.Quote(o.Key)
}

// maxValues limits the values that the description of a List shows.
const maxValues = 6

func (o *Op) result() string {
	switch {
	case o.To == 0:
		return "no answer"
	case o.Phase == model.Fail:
		return fmt.Sprintf("failed (%v)", o.Err)
	case o.Phase == model.Unknown:
		return fmt.Sprintf("unknown (%v)", o.Err)
	}
	switch o.Call {
	case Read, Take:
		return strconv.Quote(o.Value)
	case List:
		if earlier := len(o.Values) - maxValues; earlier > 0 {
			return fmt.Sprintf("%d values, ending in %q", len(o.Values), o.Values[earlier:])
		}
		return fmt.Sprintf("%q", o.Values)
	case Count:
		return fmt.Sprint(o.Count)
	case Swap, Acquire:
		return fmt.Sprint(!o.Refused)
	case Do:
		return fmt.Sprintf("%+v", o.Output)
	}
	return "ok"
}

// Interval returns when the operation ran: "1.200–1.204 s".
func (o *Op) Interval() string {
	if o.To == 0 {
		return fmt.Sprintf("from %.3f s", o.Invoked.Seconds())
	}
	return fmt.Sprintf("%.3f–%.3f s", o.Invoked.Seconds(), o.Returned.Seconds())
}

// recorded maps calls to their names in a run folder.
var recorded = map[Call]model.Call{
	Write: model.Put, Read: model.Get, Swap: model.Swap, Add: model.Publish, List: model.Consume, Take: "take",
	Increment: "increment", Count: "count", Acquire: "acquire", Release: "release", Do: "do",
}

// records returns the operation's invocation and completion as a run folder holds them.
func (o *Op) records() (invoked, completed model.Record) {
	asked, answered := kv.Data{Key: o.Key, TTL: o.TTL}, kv.Data{}
	entry := func(value string) { answered.Entries = append(answered.Entries, kv.Entry{Key: o.Key, Value: value}) }
	switch o.Call {
	case Write:
		asked.Value = o.Value
	case Swap:
		asked.Value, asked.Old, answered.Mismatch = o.Value, &o.Old, o.Refused
	case Add:
		asked.Store, asked.Value = o.Key, o.Value
	case List:
		asked, answered.Entries = kv.Data{Store: o.Key}, []kv.Entry{}
		for _, value := range o.Values {
			entry(value)
		}
	case Read, Take:
		answered.Entries = []kv.Entry{}
		if o.Value != "" {
			entry(o.Value)
		}
	case Count, Acquire:
		entry(o.result())
	case Do:
		asked.Key, answered.Entries = o.arguments(), []kv.Entry{{Key: o.arguments(), Value: o.result()}}
	}
	invoked = model.Record{
		T: o.Invoked, Client: o.Client, Op: o.Number, Phase: model.Invoke, Call: recorded[o.Call], Node: o.Node,
	}
	completed = invoked
	invoked.Data, completed.T, completed.Phase = &asked, o.Returned, o.Phase
	if o.Err != nil {
		completed.Error = o.Err.Error()
	}
	if o.ok() {
		completed.Data = &answered
	}
	if o.ok() && answered.Mismatch {
		completed.Phase = model.Fail
	}
	return invoked, completed
}

// Records returns operations as the history of a run folder holds them.
func Records(ops []*Op) []model.Record {
	type event struct {
		number int64
		record model.Record
	}
	var events []event
	for _, o := range ops {
		invoked, completed := o.records()
		events = append(events, event{o.From, invoked})
		if o.To != 0 {
			events = append(events, event{o.To, completed})
		}
	}
	slices.SortFunc(events, func(a, b event) int { return cmp.Compare(a.number, b.number) })
	records := make([]model.Record, len(events))
	for i, e := range events {
		records[i] = e.record
	}
	return records
}
