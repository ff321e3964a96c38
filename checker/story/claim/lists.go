package claim

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"muster/checker/facts"
	"muster/model/words"
)

// states describes each flaw.
var states = map[facts.Flaw]string{
	facts.FlawMissing: "missing", facts.FlawUnhealthy: "listed as unhealthy", facts.FlawLingering: "still listed",
	facts.FlawLost: "missing", facts.FlawUndeleted: "listed after deregistration",
	facts.FlawOutdated: "listed in an old version", facts.FlawTwice: "listed twice",
}

// describeClass returns the words for the instances with a class of flaws, and for their state.
func describeClass(class facts.Flaw) (noun, state string) {
	switch class {
	case facts.FlawLost:
		return "persistent instance", "stale"
	case facts.FlawLingering:
		return "deregistered instance", states[class]
	case facts.FlawTwice:
		return "instance", states[class]
	}
	return "live instance", states[class]
}

// WrongLists states when, where and for how long instances had one class of flaws.
type WrongLists struct {
	Class    facts.Flaw
	During   facts.Span
	ToTheEnd bool
	// Longest is the longest time for which one instance was wrong in one place.
	Longest time.Duration
	Flaws   Flaws
	// Live counts all instances that were live meanwhile, if the flaw is one of live instances.
	Live int
	// Places has those with the most wrong instances first.
	Places []Place
}

// Place holds the nodes and subscribers that had the same number of instances wrong.
type Place struct {
	Instances          int
	Nodes, Subscribers []string
}

func (c WrongLists) String() string {
	noun, state := describeClass(c.Class)
	n := 0
	for flaw, count := range c.Flaws {
		n += count
		if len(c.Flaws) == 1 {
			state = states[flaw]
		}
	}
	when, subject, length := lasting(c.During, c.ToTheEnd), words.Counted(n, noun), ""
	if c.Live > 0 {
		subject = share(n, c.Live, noun)
	}
	if words.Tenths(c.Longest) != words.Tenths(0) {
		length = ", for up to " + words.Tenths(c.Longest)
	}
	text := fmt.Sprintf("%s, %s %s %s", words.Capitalized(when), subject, words.Were(n), state)
	if len(c.Places) == 1 && c.Places[0].Instances == n {
		return fmt.Sprintf("%s at %s%s.", text, c.Places[0].names(), length)
	}
	var places []string
	for i, p := range c.Places {
		if i == words.MaxNames {
			places = append(places, "fewer elsewhere")
			break
		}
		each := ""
		if len(p.Nodes)+len(p.Subscribers) > 1 {
			each = " each"
		}
		places = append(places, fmt.Sprintf("%d%s at %s", p.Instances, each, p.names()))
	}
	return fmt.Sprintf("%s%s: %s.", text, length, strings.Join(places, "; "))
}

func (p Place) names() string {
	var both []string
	if len(p.Nodes) > 0 {
		both = append(both, words.SomeOf(p.Nodes))
	}
	if len(p.Subscribers) == 1 {
		both = append(both, "subscriber "+p.Subscribers[0])
	} else if len(p.Subscribers) > 1 {
		both = append(both, "subscribers "+words.SomeOf(p.Subscribers))
	}
	return strings.Join(both, " and at ")
}

// Flaws counts instances by the flaw of their first lapse.
type Flaws map[facts.Flaw]int

func (c Flaws) String() string {
	var parts []string
	for _, f := range slices.Sorted(maps.Keys(c)) {
		parts = append(parts, fmt.Sprintf("%d %s %s", c[f], words.Were(c[f]), states[f]))
	}
	return "Of these, " + words.ListOf(parts) + "."
}

// Owners holds the client of each wrong instance.
type Owners []string

func (c Owners) String() string {
	if len(c) == 1 {
		return fmt.Sprintf("It belongs to %s.", c[0])
	}
	return fmt.Sprintf("They belong to %s.", words.SomeOf(c))
}

// Remaining counts the instances that were wrong until the end.
type Remaining struct{ Instances int }

func (c Remaining) String() string {
	return fmt.Sprintf("At the end, %d %s still affected.", c.Instances, words.Were(c.Instances))
}

// WrongLookUps holds the client of each look-up that got such a list.
type WrongLookUps []string

func (c WrongLookUps) String() string {
	return fmt.Sprintf("%s by %s got such a list.", words.Counted(len(c), "look-up"), words.SomeOf(c))
}

// EmptyLists counts the wrong lists without any instance that reached clients.
type EmptyLists struct {
	During          facts.Span
	LookUps, Pushes int
}

func (c EmptyLists) String() string {
	var parts []string
	if c.LookUps > 0 {
		parts = append(parts, words.Counted(c.LookUps, "look-up"))
	}
	if c.Pushes > 0 {
		parts = append(parts, words.Plural(c.Pushes, "push", "pushes"))
	}
	return fmt.Sprintf("Clients were given empty lists %s, in %s.", period(c.During), words.ListOf(parts))
}

// NoneMissing states that every list had all live ephemeral instances.
type NoneMissing struct {
	Live       int
	EndedEarly bool
}

func (c NoneMissing) String() string {
	text := fmt.Sprintf("No list lacked a live ephemeral instance (of %d)", c.Live)
	if c.EndedEarly {
		text += " before the run ended early"
	}
	return text + "."
}
