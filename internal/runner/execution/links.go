package execution

import (
	"errors"
	"fmt"
	"slices"

	"muster/model/run"
)

// InjectionOn returns a fault to inject on named machines, for worlds without roles. The caller sets any parameters.
// all lists every machine, number counts faults from 1, and seed decides random choices.
func InjectionOn(kind run.Kind, sides [][]string, all []string, number int, seed uint64) (Injection, error) {
	c := newRoster(all, seeding{seed, string(kind)})
	injection := Injection{Number: number, Kind: kind, Machines: slices.Concat(sides...)}
	if names := kind.Fault().Names; names != "" && names != run.NamesOne {
		injection.Sides = sides
	}
	return injection, errors.Join(c.overlap(injection), c.resolveLinks(&injection))
}

// resolveLinks fills in the sides and directed links that a fault of links affects.
func (c *roster) resolveLinks(injection *Injection) error {
	rest := without(c.members(), injection.Machines)
	switch kind := injection.Kind.Fault(); {
	case !kind.Has(run.AffectsLinks):
		return nil
	case kind.IsOneWay():
		for _, from := range injection.Sides[0] {
			for _, to := range injection.Sides[1] {
				injection.Links = append(injection.Links, Link{from, to})
			}
		}
		return nil
	case kind.Split == run.SplitRing:
		injection.Machines = c.shuffled(injection.Number, c.members())
		injection.Links = linksAcross(injection.Machines)
		return nil
	case kind.Split == run.SplitBridge:
		if len(rest) < 2 {
			return fmt.Errorf("a bridge at %s needs at least two other nodes", injection.Machines[0])
		}
		rest = c.shuffled(injection.Number, rest)
		injection.Sides = [][]string{rest[:len(rest)/2], rest[len(rest)/2:]}
		injection.Machines = append(injection.Machines, rest...)
	case kind.Split == run.SplitZone:
		if len(c.beside) == 0 {
			return errors.New("the clients on this stage are not assigned to zones")
		}
		injection.Machines = append(injection.Machines, c.clientsBeside(injection.Machines)...)
		injection.Sides = [][]string{injection.Machines, append(rest, without(c.workloads, injection.Machines)...)}
	case len(injection.Sides) > 0:
	case len(injection.Machines) == 0:
		injection.Everywhere = true
		injection.Machines = slices.Concat(c.members(), c.clients())
		injection.Sides = slices.Collect(slices.Chunk(slices.Clone(injection.Machines), 1))
	default:
		injection.Sides = slices.Collect(slices.Chunk(slices.Clone(injection.Machines), 1))
		if len(rest) > 0 {
			injection.Sides = append(injection.Sides, rest)
		}
	}
	injection.Links = linksBetween(injection.Sides...)
	return nil
}

// linksBetween returns all directed links between machines on different sides.
func linksBetween(sides ...[]string) []Link {
	var links []Link
	for i, side := range sides {
		for _, other := range sides[i+1:] {
			for _, one := range side {
				for _, another := range other {
					links = append(links, Link{one, another}, Link{another, one})
				}
			}
		}
	}
	return links
}

// linksOf returns directed links in the form of run.Injection.Links.
func linksOf(directed []Link) map[string][]string {
	if len(directed) == 0 {
		return nil
	}
	links := map[string][]string{}
	for _, link := range directed {
		links[link.From] = append(links[link.From], link.To)
	}
	return links
}

// linksAcross returns the links to cut in a ring. Each machine keeps enough neighbours on both sides to form a majority
// with them.
func linksAcross(ring []string) []Link {
	n := len(ring)
	majority := n/2 + 1
	perSide := majority / 2 // neighbours on each side: half of the other majority-1, rounded up
	var links []Link
	for i := range ring {
		for j := i + 1; j < n; j++ {
			if distance := min(j-i, n-(j-i)); distance > perSide {
				links = append(links, Link{ring[i], ring[j]}, Link{ring[j], ring[i]})
			}
		}
	}
	return links
}

// shuffled returns machines in an order drawn for one fault.
func (c *roster) shuffled(number int, machines []string) []string {
	order := slices.Clone(machines)
	random := c.seeding.stream(fmt.Sprintf("strike %d: order", number))
	random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	return order
}
