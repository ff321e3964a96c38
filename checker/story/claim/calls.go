package claim

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/words"
)

// Calls counts the clients' calls, without the observers' polls. Slow ones succeeded after a noticeable wait.
type Calls struct{ Succeeded, Total, Slow int }

func (c Calls) String() string {
	if c.Succeeded == c.Total && c.Slow == 0 {
		return fmt.Sprintf("Every call succeeded (%d in total).", c.Total)
	}
	slow := ""
	if c.Slow > 0 {
		slow = fmt.Sprintf(", %d of them after %s or more", c.Slow, words.Bound(facts.Noticeable))
	}
	return fmt.Sprintf("%d of %s succeeded%s.", c.Succeeded, words.Counted(c.Total, "call"), slow)
}

// Outage states an outage of a run's account.
type Outage struct {
	account.Outage
	// Clients are those that tried meanwhile, and Of counts all that ever made such calls. Both need a Row.
	Clients []string
	Of      int
	Causes  Causes
}

func (c Outage) String() string {
	which := c.Noun()
	if c.Node != "" && slices.Equal(c.Kinds, []facts.Kind{account.Poll}) {
		which += " of " + c.Node
	} else if c.Node != "" {
		which += " to " + c.Node
	}
	if c.IsPartial {
		which += " of the load"
	}
	who := ""
	if 0 < len(c.Clients) && len(c.Clients) < c.Of {
		who = fmt.Sprintf(", which affected %s (%s)", share(len(c.Clients), c.Of, "client"), words.SomeOf(c.Clients))
	}
	length := words.Tenths(c.Length())
	if c.NeverRecovered {
		length = verdict.NeverRecovered
	}
	return fmt.Sprintf("No %s succeeded %s (%s)%s: %s.", which, period(c.Span()), length, who, c.Causes.describe())
}

// MissedHeartbeats states that each of some clients had a period without a successful heartbeat.
type MissedHeartbeats struct {
	// During contains all those periods, and Longest is the length of the longest.
	During  facts.Span
	Longest time.Duration
	Clients []string
	// Of counts all clients that ever sent a heartbeat.
	Of     int
	Causes Causes
}

func (c MissedHeartbeats) String() string {
	who := share(len(c.Clients), c.Of, "client")
	if len(c.Clients) < c.Of {
		who += " (" + words.SomeOf(c.Clients) + ")"
	}
	return fmt.Sprintf("The heartbeats of %s failed for up to %s, %s: %s.",
		who, words.Tenths(c.Longest), amid(c.During), c.Causes.describe())
}

// Unserved states that subscriptions failed at running nodes. Node and Error are those of the first failure.
type Unserved struct {
	During      facts.Span
	Failures    int
	Subscribers []string
	Node, Error string
}

func (c Unserved) String() string {
	return fmt.Sprintf("Subscriptions of %s failed %s %s, first at %s with %q.", words.SomeOf(c.Subscribers),
		words.Plural(c.Failures, "time", "times"), amid(c.During), cmp.Or(c.Node, "a node"), c.Error)
}

// State is the reason why a machine could not serve.
type State string

// The states.
const (
	Down         State = "down"
	Starting     State = "still starting"
	Paused       State = "paused"
	OutOfService State = "out of service"
	CutOff       State = "cut off"
	BehindCut    State = "behind a cut link"
	Unreachable  State = "unreachable for the client"
)

// Reason says why a call failed. The zero value is that of a call that succeeded late, for no known reason.
type Reason struct {
	// State is that of Peer if there is one, and otherwise that of the node that was called.
	State State
	// Peer is the node to which the call was forwarded.
	Peer     string
	NoLeader bool
	// Error is the normalized error, if no fault explains it.
	Error string
}

// Cause holds the calls that failed for one reason.
type Cause struct {
	Reason
	Calls  int
	During facts.Span
	// Nodes are the nodes that were called.
	Nodes []string
	// Leader, if set, had replaced Peer as the leader at Elected, before all the calls.
	Leader  string
	Elected time.Duration
}

func (c Cause) String() string {
	return fmt.Sprintf("%s failed %s: %s.", words.Counted(c.Calls, "call"), amid(c.During), c.describe())
}

func (c Cause) describe() string {
	nodes := words.SomeOf(c.Nodes)
	switch {
	case c.Leader != "":
		return fmt.Sprintf("%s still forwarded calls to %s, which was %s, although %s had led since %s",
			nodes, c.Peer, c.State, c.Leader, words.Tenths(c.Elected))
	case c.Peer != "":
		return fmt.Sprintf("%s still forwarded calls to %s, which was %s", nodes, c.Peer, c.State)
	case c.State != "" && len(c.Nodes) > 1: // not necessarily at the same time
		return fmt.Sprintf("%s were each %s when called", nodes, c.State)
	case c.State != "":
		return fmt.Sprintf("%s was %s", nodes, c.State)
	case c.NoLeader:
		return "the cluster had no working leader"
	case c.Error == "":
		return "answers took over " + words.Bound(facts.Noticeable)
	case nodes == "":
		return fmt.Sprintf("the error was %q", c.Error)
	}
	return fmt.Sprintf("the error at %s was %q", nodes, c.Error)
}

// Causes divides some calls by cause, the most frequent first.
type Causes []Cause

// Calls counts the calls of all causes.
func (all Causes) Calls() (n int) {
	for _, c := range all {
		n += c.Calls
	}
	return n
}

// describe names the main cause, and the next if it accounts for a fifth of the calls.
func (all Causes) describe() string {
	total := all.Calls()
	if len(all) == 1 {
		return fmt.Sprintf("%s (%s)", all[0].describe(), words.Counted(total, "call"))
	}
	text := fmt.Sprintf("%s (%d of %d calls)", all[0].describe(), all[0].Calls, total)
	switch next := all[1]; {
	case 5*next.Calls < total:
		return text
	case next.Reason == Reason{State: all[0].State} && slices.Equal(next.Nodes, []string{all[0].Peer}):
		return fmt.Sprintf("%s; %d went to %s directly", text, next.Calls, all[0].Peer)
	default:
		return fmt.Sprintf("%s; %s (%d)", text, next.describe(), next.Calls)
	}
}

// OtherCauses counts the failed calls whose causes a story does not name.
type OtherCauses struct{ Calls, Causes int }

func (c OtherCauses) String() string {
	return fmt.Sprintf("%s failed for %s.", words.Counted(c.Calls, "call"), words.Counted(c.Causes, "other reason"))
}
