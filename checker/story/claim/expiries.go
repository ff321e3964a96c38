package claim

import (
	"fmt"
	"time"

	"muster/checker/facts"
	"muster/model/words"
)

// Expired states that nodes removed instances for want of heartbeats.
type Expired struct {
	During    facts.Span
	Instances int
	// Providers name the instances, if they are those of applications.
	Providers []string
	Nodes     []string
	// Silent is the longest time without a heartbeat that a node measured, or 0.
	Silent time.Duration
}

func (c Expired) String() string {
	subject := words.Counted(c.Instances, "instance")
	if len(c.Providers) == 1 {
		subject = "The instance of " + c.Providers[0]
	} else if len(c.Providers) > 1 {
		subject = "The instances of " + words.SomeOf(c.Providers)
	}
	text := fmt.Sprintf("%s expired %s on %s", subject, amid(c.During), words.SomeOf(c.Nodes))
	if c.Silent > 0 {
		text += fmt.Sprintf(", after up to %s without a heartbeat", words.Tenths(c.Silent))
	}
	return text + "."
}

// Back states how many of the expired instances were listed again, and when the last was.
type Back struct {
	Instances, Of int
	By            time.Duration
}

func (c Back) String() string {
	subject := fmt.Sprintf("%d of them %s", c.Instances, words.Were(c.Instances))
	if c.Of == 1 {
		subject = "It was"
	} else if c.Instances == c.Of {
		subject = "All were"
	}
	return fmt.Sprintf("%s back by %s.", subject, words.Tenths(c.By))
}

// Dropped states that nodes dropped silent connections.
type Dropped struct {
	During      facts.Span
	Connections int
	Nodes       []string
}

func (c Dropped) String() string {
	return fmt.Sprintf("%s dropped %s %s.",
		words.SomeOf(c.Nodes), words.Counted(c.Connections, "silent connection"), amid(c.During))
}

// FellSilent states that clients stopped sending on purpose.
type FellSilent struct {
	During  facts.Span
	Clients []string
}

func (c FellSilent) String() string {
	return fmt.Sprintf("%s fell silent %s.", words.SomeOf(c.Clients), amid(c.During))
}

// DeadListed states for how long the instances of clients that died together stayed listed. All times count from a
// client's last sign of life.
type DeadListed struct {
	Clients   []string
	Instances int
	// Longest runs from a last sign of life until the last list of that instance was corrected, or until the end.
	Longest  facts.Span
	ToTheEnd bool
	// AtNodes and AtSubscribers are the longest times in the lists of each. Healthy is the longest as healthy.
	AtNodes, AtSubscribers, Healthy time.Duration
}

func (c DeadListed) String() string {
	subject, about, until := "The instance of "+words.SomeOf(c.Clients), "", words.Tenths(c.Longest.To)
	if c.Instances > 1 {
		subject, about = fmt.Sprintf("%d instances of %s", c.Instances, words.SomeOf(c.Clients)), "up to "
	}
	if c.ToTheEnd {
		until = "the end"
	}
	longest := words.Tenths(c.Longest.Length())
	text := fmt.Sprintf("%s stayed listed for %s%s after the client's last sign of life (%s to %s)",
		subject, about, longest, words.Tenths(c.Longest.From), until)
	nodes, subscribers := words.Tenths(c.AtNodes), words.Tenths(c.AtSubscribers)
	atBoth := c.AtNodes > 0 && c.AtSubscribers > 0
	if atBoth && (c.AtNodes-c.AtSubscribers).Abs() >= facts.Noticeable {
		text += fmt.Sprintf(": %s at nodes and %s at subscribers", nodes, subscribers)
	}
	if healthy := words.Tenths(c.Healthy); healthy != longest {
		return fmt.Sprintf("%s, and as healthy for %s.", text, healthy)
	}
	return text + ", always as healthy."
}

// RareHeartbeats states that clients send their heartbeats too seldom for the registry.
type RareHeartbeats struct {
	// Limit is the age at which nodes remove an instance if Removes is set, and else mark it as unhealthy.
	Every, Limit time.Duration
	Removes      bool
}

func (c RareHeartbeats) String() string {
	does := "mark an instance as unhealthy"
	if c.Removes {
		does = "remove an instance"
	}
	return fmt.Sprintf("Clients send a heartbeat only every %s, and nodes %s after %s without one.",
		words.Bound(c.Every), does, words.Bound(c.Limit))
}
