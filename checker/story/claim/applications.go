package claim

import (
	"fmt"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model/words"
)

// OfOwnClients restricts a claim to muster's own clients, in a run that also has applications.
type OfOwnClients struct{ Claim Claim }

func (c OfOwnClients) String() string {
	return "Among muster's own clients, " + continuing(c.Claim.String())
}

// ProvidersMissing states when and where lists lacked providers that were alive.
type ProvidersMissing struct {
	During   facts.Span
	ToTheEnd bool
	// Longest is the longest time for which one provider was missing in one place.
	Longest time.Duration
	Gaps    []Gap
}

// Gap holds the nodes and consumers that lacked the same Providers. Consumers that showed no list have no Providers.
type Gap struct{ Holders, Providers []string }

func (c ProvidersMissing) String() string {
	var gaps []string
	for i, gap := range c.Gaps {
		switch {
		case i == words.MaxNames:
			gaps = append(gaps, "other lists were incomplete too")
		case i > words.MaxNames:
		case len(gap.Providers) == 0:
			gaps = append(gaps, words.SomeOf(gap.Holders)+" showed no list")
		default:
			gaps = append(gaps, words.SomeOf(gap.Holders)+" lacked "+words.SomeOf(gap.Providers))
		}
	}
	return fmt.Sprintf("%s, live providers were missing for up to %s: %s.",
		words.Capitalized(lasting(c.During, c.ToTheEnd)), words.Tenths(c.Longest), strings.Join(gaps, "; "))
}

// EmptyAtConsumers states that consumers showed empty lists while providers were alive.
type EmptyAtConsumers struct {
	During    facts.Span
	Consumers []string
}

func (c EmptyAtConsumers) String() string {
	return fmt.Sprintf("%s showed an empty list %s.", words.SomeOf(c.Consumers), amid(c.During))
}

// NoProviderMissing states that every list had all live providers.
type NoProviderMissing struct{ EndedEarly bool }

func (c NoProviderMissing) String() string {
	if c.EndedEarly {
		return "No list lacked a live provider before the run ended early."
	}
	return "No list lacked a live provider."
}

// DeadProviders is DeadListed for providers, which are its Clients. All times count from a provider's stop.
type DeadProviders DeadListed

func (c DeadProviders) String() string {
	length, they, until := words.Tenths(c.Longest.Length()), "it was", words.Tenths(c.Longest.To)
	if len(c.Clients) > 1 {
		length, they = "up to "+length, "they were"
	}
	if c.ToTheEnd {
		until = "the end"
	}
	text := fmt.Sprintf("%s stayed listed for %s after %s stopped (%s to %s)",
		words.SomeOf(c.Clients), length, they, words.Tenths(c.Longest.From), until)
	if c.AtNodes > 0 && c.AtSubscribers > 0 && (c.AtNodes-c.AtSubscribers).Abs() >= facts.Noticeable {
		text += fmt.Sprintf(": %s at nodes and %s at consumers", words.Tenths(c.AtNodes), words.Tenths(c.AtSubscribers))
	}
	return text + "."
}

// ClosingChange states when the last provider was started and killed. Killed is 0 if the run ended before that.
type ClosingChange struct {
	Provider        string
	Started, Killed time.Duration
}

func (c ClosingChange) String() string {
	text := fmt.Sprintf("To see whether the lists still follow a change, muster started %s at %s",
		c.Provider, words.Tenths(c.Started))
	if c.Killed == 0 {
		return text + "."
	}
	return fmt.Sprintf("%s and killed it at %s.", text, words.Tenths(c.Killed))
}

// Mismatch states for how long an application or a node was out of step with the others.
type Mismatch struct {
	Machines []string
	// Did follows their names: "had an old list".
	Did      string
	During   facts.Span
	ToTheEnd bool
}

func (c Mismatch) String() string {
	return fmt.Sprintf("%s, %s %s.", words.Capitalized(lasting(c.During, c.ToTheEnd)), words.SomeOf(c.Machines), c.Did)
}
