package checker_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"muster/model/run"
)

// clientsMachine is the machine of all clients.
const clientsMachine = "clients"

// dice draws the choices of one history.
type dice struct{ *rand.Rand }

func newDice(seed, stream uint64) dice { return dice{rand.New(rand.NewPCG(seed, stream))} }

func (d dice) chance(p float64) bool { return d.Float64() < p }

// between returns a whole number of milliseconds from low to high.
func (d dice) between(low, high time.Duration) time.Duration {
	return (low + time.Duration(d.Int64N(int64(high-low)+1))).Truncate(time.Millisecond)
}

// upTo is like between from 0, but often returns a limit, since mistakes in deadlines show there.
func (d dice) upTo(high time.Duration) time.Duration {
	return []time.Duration{0, high, d.between(0, high), d.between(0, high)}[d.IntN(4)]
}

// faults are the harmful steps of a plan. Until is 0 for one that lasts.
type faults []run.Injection

func inForce(f run.Injection, from, to time.Duration) bool {
	return f.At <= to && (f.Until == 0 || from < f.Until)
}

// during returns the faults that are in force at some time of an interval, except for drifts.
func (all faults) during(from, to time.Duration) (found faults) {
	for _, f := range all {
		if f.Kind != run.KindClockDrift && inForce(f, from, to) {
			found = append(found, f)
		}
	}
	return found
}

// on returns the fault of a node's process at a time, or nil.
func (all faults) on(node string, t time.Duration) *run.Injection {
	for i := range all {
		if f := &all[i]; stops(*f) && inForce(*f, t, t) && slices.Contains(f.Machines, node) {
			return f
		}
	}
	return nil
}

// onLink returns the fault of a link at a time, or nil. A plan has one network fault at a time.
func (all faults) onLink(from, to string, t time.Duration) *run.Injection {
	for i := range all {
		if f := &all[i]; f.Links != nil && inForce(*f, t, t) && slices.Contains(f.Links[from], to) {
			return f
		}
	}
	return nil
}

// elapsed returns how much time a node's clock counts in an interval.
func (all faults) elapsed(node string, from, to time.Duration) time.Duration {
	counted := to - from
	for i := range all {
		if f := &all[i]; f.Drift != 0 && f.Machines[0] == node && inForce(*f, from, to) {
			end := to
			if f.Until > 0 {
				end = min(to, f.Until)
			}
			counted += time.Duration(float64(end-max(from, f.At)) * f.Drift / 1e6)
		}
	}
	return counted
}

func stops(f run.Injection) bool { return f.Kind == run.KindKill || f.Kind == run.KindPause }

func cuts(f run.Injection) bool {
	return f.Kind == run.KindIsolate || f.Kind == run.KindPartition || f.Kind == run.KindBridge
}

func losesHeavily(f run.Injection) bool { return f.Kind == run.KindLossyLink && f.Share > 0.1 }

// plan returns the faults and the steps that undo them, as a stage records them.
func (all faults) plan() run.Plan {
	undoing := map[run.Kind]run.Kind{
		run.KindKill: run.KindRestart, run.KindPause: run.KindResume, run.KindClockDrift: run.KindClockReset,
	}
	steps := slices.Clone(all)
	for _, f := range all {
		end := run.Injection{At: f.Until, Kind: run.KindHeal, Text: "undo " + f.Text, HadEffect: true}
		if f.Links == nil {
			end.Kind, end.Machines = undoing[f.Kind], f.Machines
		}
		if f.Until > 0 {
			steps = append(steps, end)
		}
	}
	slices.SortStableFunc(steps, func(a, b run.Injection) int { return int(a.At - b.At) })
	return run.Plan{Format: run.Format, Injections: steps}
}

// A theme is the main fault of a plan. Seeds take the themes in turn, so that a few seeds cover all.
type theme int

const (
	calm theme = iota
	isolation
	partition
	bridge
	heavyLoss
	lastingDelay
	lastingLoss
	kill
	pause
	themes
)

// minNodes returns the smallest cluster that can have the fault.
func (t theme) minNodes() int {
	switch t {
	case bridge:
		return 3
	case isolation, partition, heavyLoss:
		return 2
	}
	return 1
}

// drawFaults returns a fault of the theme. It may add drifts, and a fault of a process to one of the network or the
// reverse.
func drawFaults(d dice, main theme, nodes []string) (all faults) {
	if main != calm {
		all = append(all, drawFault(d, main, nodes))
	}
	other := kill + theme(d.IntN(2))
	if main >= kill {
		other = isolation + theme(d.IntN(int(kill-isolation)))
	}
	if main != calm && len(nodes) >= other.minNodes() && d.chance(0.35) {
		all = append(all, drawFault(d, other, nodes))
	}
	for _, node := range nodes {
		if d.chance(0.2) {
			f := run.Injection{
				At: d.between(time.Second, 40*time.Second), Kind: run.KindClockDrift, Machines: []string{node},
				Drift:     []float64{-1e5, 1e5, float64(1 + d.IntN(1e5)), -float64(1 + d.IntN(1e5))}[d.IntN(4)],
				HadEffect: true,
			}
			if d.chance(0.3) {
				f.Until = f.At + d.between(5*time.Second, time.Minute)
			}
			f.Text = fmt.Sprintf("drift of %s by %.0f ppm", node, f.Drift)
			all = append(all, f)
		}
	}
	return all
}

func drawFault(d dice, t theme, nodes []string) run.Injection {
	nodes = slices.Clone(nodes)
	d.Shuffle(len(nodes), func(i, j int) { nodes[i], nodes[j] = nodes[j], nodes[i] })
	f := run.Injection{At: d.between(12*time.Second, 45*time.Second), Machines: nodes, HadEffect: true}
	f.Until = f.At + d.between(time.Second, 50*time.Second)
	split := 1 + d.IntN(max(1, len(nodes)-1))
	f.Sides = [][]string{nodes[:split], nodes[split:]}
	switch t {
	case isolation:
		f.Kind, f.Machines, f.Sides = run.KindIsolate, nodes[:1], [][]string{nodes[:1], nodes[1:]}
	case partition:
		f.Kind = run.KindPartition
	case bridge:
		half := 1 + len(nodes)/2
		f.Kind, f.Sides = run.KindBridge, [][]string{nodes[1:half], nodes[half:]}
	case heavyLoss:
		f.Kind, f.Share = run.KindLossyLink, 0.3+0.6*d.Float64()
	case lastingDelay:
		f.Kind, f.Delay = run.KindSlowLink, 250*time.Millisecond
		if d.chance(0.5) {
			f.Delay = time.Millisecond + d.upTo(399*time.Millisecond)
		}
	case lastingLoss:
		f.Kind, f.Share = run.KindLossyLink, min(0.05, 0.01+0.08*d.Float64())
	case kill, pause:
		f.Kind, f.Machines, f.Sides = run.KindKill, nodes[:1+d.IntN(len(nodes))*d.IntN(2)], nil
		if t == pause {
			f.Kind = run.KindPause
		}
	}
	if t == lastingDelay || t == lastingLoss {
		f.At, f.Until = f.At-10*time.Second, 0
		if len(nodes) == 1 || d.chance(0.4) {
			f.Machines, f.Sides = append(nodes, clientsMachine), nil
			for _, machine := range f.Machines {
				f.Sides = append(f.Sides, []string{machine})
			}
		}
	} else if d.chance(0.1) {
		f.Until = 0
	}
	f.Links = linksBetween(f.Sides)
	f.Text = fmt.Sprint(f.Kind, " ", f.Machines, f.Sides, " ", f.Delay, " ", f.Share)
	return f
}

func linksBetween(sides [][]string) map[string][]string {
	if sides == nil {
		return nil
	}
	links := map[string][]string{}
	for i, side := range sides {
		for _, machine := range side {
			links[machine] = slices.Concat(slices.Concat(sides[:i]...), slices.Concat(sides[i+1:]...))
		}
	}
	return links
}
