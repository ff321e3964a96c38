package explore

import (
	"fmt"
	"math"
	"slices"
	"time"

	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// worth scores the faults of a case before it runs. Rarely tried traits score higher, and so do failovers.
func (c *corpus) worth(of Case) float64 {
	if of.Fuzz { // audits notice stopped work without a failover
		return c.rarity(traitsOf(of))
	}
	if of.Single { // there are few such plans, and a dead node deserves as many tries as a silent one
		return c.rarity(traitsOf(of)) * (0.5 + float64(min(failovers(of), 1)))
	}
	return math.Cbrt(c.rarity(traitsOf(of))) * (0.5 + float64(failovers(of)))
}

// rarity scores traits; rarely tried ones score higher.
func (c *corpus) rarity(traits []string) (sum float64) {
	for _, trait := range traits {
		times := 1 + c.Tried[trait]
		sum += 1 / float64(times*times)
	}
	return sum
}

// failovers counts the faults after which another node has to take over the leadership or, with providers, the clients.
// A fault counts only if the cluster has recovered from the previous one. It counts twice if its target keeps running
// without noticing.
func failovers(c Case) (count int) {
	plan, noticed, recovered := c.foreground(), 0, time.Duration(0)
	if c.provides() {
		noticed = 1
	}
	disrupts := func(s scenarios.Step) bool {
		kind := s.Fault.Kind
		endsSessions := kind.Has(run.ResetsConnections) && c.Scenario.Load.Protocol == model.GRPC
		return silences(kind) || kind.Stops() || endsSessions
	}
	for i, step := range plan {
		if !disrupts(step) {
			continue
		}
		fault, until := step.Fault, endOf(plan[i:])
		alone := until
		if next := slices.IndexFunc(plan[i+1:], disrupts); next >= 0 {
			alone = min(until, plan[i+1+next].At)
		}
		switch {
		case step.At < recovered || !c.provides() && !targetsLeader(fault):
		case !silences(fault.Kind):
			count++
		case alone-step.At > 2*timeouts[noticed]:
			count += 2
		}
		recovered = max(recovered, until+timeouts[noticed])
	}
	return count
}

// silences reports whether a kind of fault makes a running node unreachable.
func silences(kind run.Kind) bool { return classOf(kind) == "cut" || kind.Has(run.Pauses) }

func targetsLeader(fault scenarios.Fault) bool {
	return slices.Contains(slices.Concat(fault.On, slices.Concat(fault.Sides...)), scenarios.Leader)
}

// traitsOf returns what a case is going to try, as far as that is known before it runs: its faults, their overlaps, and
// the pairs of a usage and a recovery. A recovery is a class of faults with a timeout that the fault outlasts.
func traitsOf(c Case) (traits []string) {
	plan, recoveries := c.foreground(), map[string]bool{}
	add := func(words ...any) { traits = append(traits, fmt.Sprintln(words...)) }
	for i, step := range plan {
		fault, class := step.Fault, classOf(step.Fault.Kind)
		if class == "" {
			continue
		}
		leader, length := targetsLeader(fault), lengthOf(plan[i:])
		if length == 0 && fault.Kind.Lasts() && fault.Kind.UndoneBy()[0] != run.KindRestart {
			add(class, "briefly") // nodes hardly notice it, whatever it is combined with
			continue
		}
		for outlasted := range length + 1 { // a long fault leaves less time for others, so it counts several times
			add(fault.Kind, leader, outlasted)
			recoveries[fmt.Sprintln(class, outlasted)] = true
		}
		if c.Single {
			recoveries[fmt.Sprintln(class, "alone")] = true
		}
		if c.Standing != nil && step.At == c.Until {
			for _, earlier := range plan[:i] {
				add(class, len(fault.On) > 1, "stays after", scenarios.ClassOf(earlier.Fault.Kind), c.Single)
			}
		}
		add(class, leader, len(fault.On) > 1, length)
		for _, other := range plan[:i].InForce() {
			add(class, leader, "during", classOf(other.Fault.Kind))
		}
	}
	for _, usage := range c.uses() {
		for recovery := range recoveries {
			traits = append(traits, recovery+usage)
		}
	}
	if c.Fuzz { // no checker has judged what clients see under these faults
		for i := range traits {
			traits[i] += "fuzz"
		}
	}
	slices.Sort(traits)
	return slices.Compact(traits)
}

// timeouts are the approximate times until an election starts, a peer is down, an instance is unhealthy, and an
// instance is removed.
var timeouts = []time.Duration{1500 * time.Millisecond, 8 * time.Second, 20 * time.Second, 38 * time.Second}

// lengthOf returns how many timeouts the first fault of a plan outlasts.
func lengthOf(plan scenarios.Plan) int {
	outlasted, _ := slices.BinarySearch(timeouts, endOf(plan)-plan[0].At)
	return outlasted
}

// endOf returns when the first fault of a plan is undone, or its own time if it does not last.
func endOf(plan scenarios.Plan) time.Duration {
	remedies := plan[0].Fault.Kind.UndoneBy()
	end := slices.IndexFunc(plan, func(s scenarios.Step) bool { return slices.Contains(remedies, s.Fault.Kind) })
	return plan[max(end, 0)].At
}
