package scenarios

import (
	"errors"
	"fmt"
	"slices"

	"muster/model/run"
)

// StrikeOn returns a fault to inject on named machines, for worlds without roles. The caller sets any parameters. all
// lists every machine, number counts faults from 1, and seed decides random choices.
func StrikeOn(kind run.Kind, sides [][]string, all []string, number int, seed uint64) (Strike, error) {
	c := newCast(all, seeding{seed, string(kind)})
	strike := Strike{Number: number, Kind: kind, Machines: slices.Concat(sides...)}
	if names := kind.Fault().Names; names != "" && names != run.NamesOne {
		strike.Sides = sides
	}
	return strike, errors.Join(c.overlap(strike), c.resolveLinks(&strike))
}

// resolveLinks fills in the sides and directed links that a network fault affects.
func (c *cast) resolveLinks(strike *Strike) error {
	switch strike.Kind {
	case run.KindIsolate, run.KindBlindBalancer:
		for _, machine := range strike.Machines {
			strike.Sides = append(strike.Sides, []string{machine})
		}
		if rest := without(c.members(), strike.Machines); len(rest) > 0 {
			strike.Sides = append(strike.Sides, rest)
		}
		strike.Ways = linksBetween(strike.Sides...)
	case run.KindBridge:
		rest := c.shuffled(strike.Number, without(c.members(), strike.Machines))
		if len(rest) < 2 {
			return fmt.Errorf("a bridge at %s needs at least two other nodes", strike.Machines[0])
		}
		strike.Sides = [][]string{rest[:len(rest)/2], rest[len(rest)/2:]}
		strike.Machines = append(strike.Machines, rest...)
		strike.Ways = linksBetween(strike.Sides...)
	case run.KindMajorityRing:
		strike.Machines = c.shuffled(strike.Number, c.members())
		strike.Ways = linksAcross(strike.Machines)
	case run.KindCut:
		for _, from := range strike.Sides[0] {
			for _, to := range strike.Sides[1] {
				strike.Ways = append(strike.Ways, Way{from, to})
			}
		}
	case run.KindZone:
		zone, rest := strike.Machines, without(c.members(), strike.Machines)
		for _, workload := range c.workloads {
			if slices.Contains(strike.Machines, c.beside[workload]) {
				zone = append(zone, workload)
			} else {
				rest = append(rest, workload)
			}
		}
		if len(c.beside) == 0 {
			return errors.New("the clients on this stage are not assigned to zones")
		}
		strike.Machines, strike.Sides = zone, [][]string{zone, rest}
		strike.Ways = linksBetween(strike.Sides...)
	default:
		return c.resolveLinksBetween(strike)
	}
	return nil
}

// resolveLinksBetween selects the links between a fault's sides, or all links if it has none.
func (c *cast) resolveLinksBetween(strike *Strike) error {
	switch names := strike.Kind.Fault().Names; {
	case strike.Kind.Family() != run.NetworkFamily, names == "", names == run.NamesNobody:
		return nil // it targets machines, or is a heal
	case len(strike.Sides) == 0:
		strike.Everywhere = true
		strike.Machines = slices.Concat(c.members(), c.workloads)
		for _, machine := range strike.Machines {
			strike.Sides = append(strike.Sides, []string{machine})
		}
	}
	strike.Ways = linksBetween(strike.Sides...)
	return nil
}

// linksBetween returns all directed links between machines on different sides.
func linksBetween(sides ...[]string) []Way {
	var ways []Way
	for i, side := range sides {
		for _, other := range sides[i+1:] {
			for _, one := range side {
				for _, another := range other {
					ways = append(ways, Way{one, another}, Way{another, one})
				}
			}
		}
	}
	return ways
}

// linksOf returns directed links in the form of run.Strike.Links.
func linksOf(ways []Way) map[string][]string {
	if len(ways) == 0 {
		return nil
	}
	links := map[string][]string{}
	for _, way := range ways {
		links[way.From] = append(links[way.From], way.To)
	}
	return links
}

// linksAcross returns the links to cut in a ring. Each machine keeps enough neighbours on both sides to form a majority
// with them.
func linksAcross(ring []string) []Way {
	n := len(ring)
	majority := n/2 + 1
	perSide := majority / 2 // neighbours on each side: half of the other majority-1, rounded up
	var ways []Way
	for i := range ring {
		for j := i + 1; j < n; j++ {
			if distance := min(j-i, n-(j-i)); distance > perSide {
				ways = append(ways, Way{ring[i], ring[j]}, Way{ring[j], ring[i]})
			}
		}
	}
	return ways
}

// shuffled returns machines in an order drawn for one fault.
func (c *cast) shuffled(number int, machines []string) []string {
	order := slices.Clone(machines)
	random := c.seeding.stream(fmt.Sprintf("strike %d: order", number))
	random.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	return order
}
