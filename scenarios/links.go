package scenarios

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

// resolveLinks fills in the sides and directed links that a network fault affects.
func (c *roster) resolveLinks(injection *Injection) error {
	switch injection.Kind {
	case run.KindIsolate, run.KindBlindBalancer:
		for _, machine := range injection.Machines {
			injection.Sides = append(injection.Sides, []string{machine})
		}
		if rest := without(c.members(), injection.Machines); len(rest) > 0 {
			injection.Sides = append(injection.Sides, rest)
		}
		injection.Links = linksBetween(injection.Sides...)
	case run.KindBridge:
		rest := c.shuffled(injection.Number, without(c.members(), injection.Machines))
		if len(rest) < 2 {
			return fmt.Errorf("a bridge at %s needs at least two other nodes", injection.Machines[0])
		}
		injection.Sides = [][]string{rest[:len(rest)/2], rest[len(rest)/2:]}
		injection.Machines = append(injection.Machines, rest...)
		injection.Links = linksBetween(injection.Sides...)
	case run.KindMajorityRing:
		injection.Machines = c.shuffled(injection.Number, c.members())
		injection.Links = linksAcross(injection.Machines)
	case run.KindCut:
		for _, from := range injection.Sides[0] {
			for _, to := range injection.Sides[1] {
				injection.Links = append(injection.Links, Link{from, to})
			}
		}
	case run.KindZone:
		zone, rest := injection.Machines, without(c.members(), injection.Machines)
		for _, workload := range c.workloads {
			if slices.Contains(injection.Machines, c.beside[workload]) {
				zone = append(zone, workload)
			} else {
				rest = append(rest, workload)
			}
		}
		if len(c.beside) == 0 {
			return errors.New("the clients on this stage are not assigned to zones")
		}
		injection.Machines, injection.Sides = zone, [][]string{zone, rest}
		injection.Links = linksBetween(injection.Sides...)
	default:
		return c.resolveLinksBetween(injection)
	}
	return nil
}

// resolveLinksBetween selects the links between a fault's sides, or all links if it has none.
func (c *roster) resolveLinksBetween(injection *Injection) error {
	switch names := injection.Kind.Fault().Names; {
	case injection.Kind.Family() != run.NetworkFamily, names == "", names == run.NamesOne, names == run.NamesNobody:
		return nil // it targets machines, or is a heal
	case len(injection.Sides) == 0:
		injection.Everywhere = true
		injection.Machines = slices.Concat(c.members(), c.clients())
		for _, machine := range injection.Machines {
			injection.Sides = append(injection.Sides, []string{machine})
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
