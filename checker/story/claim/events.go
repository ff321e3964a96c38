package claim

import (
	"fmt"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model/run"
	"muster/model/words"
)

// Logged states that a node logged an event.
type Logged struct {
	Node, Event string
	At          time.Duration
	// Did follows the node's name: "was elected".
	Did string
}

func (c Logged) String() string {
	return fmt.Sprintf("%s %s at %s.", c.Node, c.Did, words.Tenths(c.At))
}

// Leaderless states that a leader lost its role, and when the next was elected.
type Leaderless struct {
	facts.Vacancy
	// Returned are other nodes that came back from a fault at ReturnedAt, shortly before.
	Returned   []string
	ReturnedAt time.Duration
}

func (c Leaderless) String() string {
	text := fmt.Sprintf("The leader %s was deposed at %s", c.Old, words.Tenths(c.Span.From))
	if c.Forced {
		text = fmt.Sprintf("The cluster lost its leader %s at %s", c.Old, words.Tenths(c.Span.From))
	} else if len(c.Returned) > 0 {
		text += fmt.Sprintf(", %s after %s returned", words.Tenths(c.Span.From-c.ReturnedAt), words.SomeOf(c.Returned))
	}
	switch c.New {
	case "":
		return text + ", and no leader took over until the end."
	case c.Old:
		return fmt.Sprintf("%s, and %s was elected again at %s (%s without a leader).",
			text, c.New, words.Tenths(c.Span.To), words.Tenths(c.Span.Length()))
	}
	return fmt.Sprintf("%s, and %s was elected at %s (%s without a leader).",
		text, c.New, words.Tenths(c.Span.To), words.Tenths(c.Span.Length()))
}

// NoElection states that lost votes kept some nodes from electing a leader.
type NoElection facts.LostVotes

func (c NoElection) String() string {
	return fmt.Sprintf("%s, so %s could not elect a leader: only %s could vote.",
		facts.LostVotes(c).Loss(), words.ListOf(c.Group), words.ListOf(c.Voters))
}

// Omitted counts the events that a story does not describe.
type Omitted struct {
	During  facts.Span
	Classes []EventCount
}

// EventCount counts the events of a class, such as "election" or "pause fault".
type EventCount struct {
	Class    string
	Count    int
	Machines []string
}

func (c Omitted) String() string {
	var parts []string
	for _, one := range c.Classes {
		part := words.Counted(one.Count, one.Class)
		if len(one.Machines) > 0 {
			part += " (" + words.SomeOf(one.Machines) + ")"
		}
		parts = append(parts, part)
	}
	return fmt.Sprintf("The timeline also has, %s: %s.", amid(c.During), strings.Join(parts, ", "))
}

// Circumstance relates an event to a harm by time. It does not state a cause.
type Circumstance struct {
	Event Claim
	// Earlier is set if the event was over when the harm began.
	Earlier bool
}

func (c Circumstance) String() string {
	text := continuing(c.Event.String())
	if c.Earlier {
		return "Before that, " + text
	}
	return "Meanwhile, " + text
}

// Delayed states that a goroutine was delayed.
type Delayed struct{ Delay run.Delay }

func (c Delayed) String() string {
	return fmt.Sprintf("At %s on %s.", words.Seconds(c.Delay.T), c.Delay)
}

// Preceded counts the faults and the delays of goroutines before a violation, if they are none, or too many to blame.
type Preceded struct {
	At             time.Duration
	Faults, Delays int
	// Shrinkable is set if muster shrink can reduce the run.
	Shrinkable bool
	// Blamed is set if it is known who is at fault, so that only the trigger is in doubt.
	Blamed bool
}

func (c Preceded) String() string {
	if c.Faults == 0 {
		return "No node or link had a fault before that."
	}
	unclear := "The cause"
	if c.Blamed {
		unclear = "The trigger"
	}
	text := unclear + " is not clear from this run, which had " + words.Counted(c.Faults, "fault")
	if c.Delays > 0 {
		text += " and " + words.Plural(c.Delays, "delay of a goroutine", "delays of goroutines")
	}
	if c.Shrinkable {
		return text + " by then; `muster shrink` finds those that matter."
	}
	return text + " by then."
}
