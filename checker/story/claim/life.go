package claim

import (
	"fmt"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model"
	"muster/model/words"
)

// Acknowledged states that a node acknowledged a write.
type Acknowledged struct {
	Node, Client string
	Call         model.Call
	Instance     model.InstanceKey
	At           time.Duration
}

func (c Acknowledged) String() string {
	return fmt.Sprintf("%s acknowledged %s's %s of %s at %s", c.Node, c.Client, words.Nouns[c.Call],
		strings.TrimSuffix(c.Instance.String(), "#"+model.DefaultCluster), words.Tenths(c.At))
}

// Listed states when some nodes listed an instance after a write. The times are those of the first node.
type Listed struct {
	Nodes []string
	// Version is set if only the written version counts.
	Version bool
	Periods []Listing
}

// Listing is a period in which a node listed an instance.
type Listing struct {
	During                            facts.Span
	Unhealthy, FromTheWrite, ToTheEnd bool
	// Absent is the time of the next list, if that lacks the instance and came much later. Otherwise it is 0.
	Absent time.Duration
}

func (c Listed) String() string {
	const maxPeriods = 3
	what := "listed it"
	if c.Version {
		what = "listed that version"
	}
	if len(c.Periods) == 0 {
		return fmt.Sprintf("%s never %s after that", words.ListOf(c.Nodes), what)
	}
	var when []string
	for _, l := range c.Periods[:min(len(c.Periods), maxPeriods)] {
		when = append(when, l.describe())
	}
	if more := len(c.Periods) - maxPeriods; more > 0 {
		when = append(when, fmt.Sprintf("and %s more", words.Counted(more, "time")))
	}
	return fmt.Sprintf("%s %s %s", words.ListOf(c.Nodes), what, strings.Join(when, ", "))
}

func (l Listing) describe() (text string) {
	from := "from " + words.Tenths(l.During.From) + " "
	if l.FromTheWrite {
		from = ""
	}
	if l.Unhealthy {
		text = "as unhealthy "
	}
	switch {
	case l.ToTheEnd:
		text += from + "until the end"
	case l.During.Length() < time.Second:
		text += "at " + words.Tenths(l.During.From)
	default:
		text += from + "until " + words.Tenths(l.During.To)
	}
	if l.Absent > 0 {
		text += " (not at " + words.Tenths(l.Absent) + ")"
	}
	return text
}
