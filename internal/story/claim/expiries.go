package claim

import (
	"fmt"
	"time"

	"muster/internal/base/facts"
	"muster/internal/base/words"
)

// Expired states that nodes removed instances for want of heartbeats.
type Expired struct {
	During    facts.Span
	Instances int
	Nodes     []string
	// Silent is the longest time without a heartbeat that a node measured, or 0.
	Silent time.Duration
}

func (c Expired) String() string {
	text := fmt.Sprintf("%s expired %s on %s",
		words.Counted(c.Instances, "instance"), amid(c.During), words.SomeOf(c.Nodes))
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

// Outlived states the longest time for which a node listed an instance of a silent client.
type Outlived struct{ For time.Duration }

func (c Outlived) String() string {
	return fmt.Sprintf("Nodes listed a silent instance for up to %s.", words.Tenths(c.For))
}
