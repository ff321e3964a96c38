// Package claim holds what stories state, as data. Package story derives claims from a run, and each claim's String
// method words it from its fields alone. So tests compare fields with the run's records, and never parse a sentence.
package claim

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/model/words"
)

// Claim is one statement about a run.
type Claim interface{ String() string }

// Lesser counts the episodes of one kind that a story does not describe.
type Lesser struct {
	// Like is the first claim about one of them.
	Like     Claim
	Episodes int
	During   facts.Span
}

func (c Lesser) String() string {
	var what string
	switch like := c.Like.(type) {
	case WrongLists:
		noun, state := describeClass(like.Class)
		what = fmt.Sprintf("%ss were also %s", words.Capitalized(noun), state)
	case Outage:
		what = "Calls also failed"
		if like.Node != "" {
			what = "All calls to some node also failed"
		} else if like.Use != "" {
			what = "All calls of some kind also failed"
		}
	case MissedHeartbeats:
		what = "Heartbeats also failed"
	case FellSilent:
		what = "Clients also fell silent"
	case Unserved:
		what = "Subscriptions also failed"
	case DeadListed:
		what = "Dead instances also stayed listed"
	case ProvidersMissing:
		what = "Live providers were also missing"
	case DeadProviders:
		what = "Stopped providers also stayed listed"
	case Leaderless:
		what = "The cluster also had no leader"
	default:
		what = "Nodes also expired instances or connections"
	}
	return fmt.Sprintf("%s in %s %s.", what, words.Counted(c.Episodes, "lesser episode"), amid(c.During))
}

// period formats how long something lasted: "from 15.0 s to 36.0 s", or "at 15.0 s".
func period(s facts.Span) string {
	if words.Tenths(s.From) == words.Tenths(s.To) {
		return "at " + words.Tenths(s.From)
	}
	return fmt.Sprintf("from %s to %s", words.Tenths(s.From), words.Tenths(s.To))
}

// lasting is like period for something that may have lasted until the end.
func lasting(s facts.Span, toTheEnd bool) string {
	if toTheEnd {
		return fmt.Sprintf("from %s until the end", words.Tenths(s.From))
	}
	return period(s)
}

// continuing returns a sentence as the rest of another. A name at its beginning keeps its case.
func continuing(text string) string {
	ordinary := []string{"The", "From", "At", "No", "Every", "All", "Calls", "Clients", "Heartbeats", "Nodes",
		"Subscriptions"}
	if first, _, _ := strings.Cut(text, " "); slices.Contains(ordinary, first) {
		return strings.ToLower(first) + text[len(first):]
	}
	return text
}

// amid formats when several things occurred: "between 15.0 s and 36.0 s", or "at 15.0 s".
func amid(s facts.Span) string {
	if words.Tenths(s.From) == words.Tenths(s.To) {
		return "at " + words.Tenths(s.From)
	}
	return fmt.Sprintf("between %s and %s", words.Tenths(s.From), words.Tenths(s.To))
}

// share formats a part of a whole: "2 of 6 clients", "both clients", "all 6 clients".
func share(n, of int, noun string) string {
	switch {
	case n < of:
		return fmt.Sprintf("%d of %s", n, words.Counted(of, noun))
	case n == 2:
		return "both " + noun + "s"
	case n > 2:
		return "all " + words.Counted(n, noun)
	}
	return words.Counted(n, noun)
}
