package plots

import (
	"fmt"
	"math"
	"time"

	"gonum.org/v1/plot"
)

// View is what one node showed at a moment.
type View struct {
	At time.Duration
	// Known is false while the node does not answer. The other fields are then meaningless.
	Known bool
	// Listed counts the instances that it lists. Missing counts those that only other nodes list.
	Listed, Missing int
}

// shows reports whether a view draws the same as another.
func (v View) shows(other View) bool {
	other.At = v.At
	return v == other
}

// NodeViews are the views of one node, in time order.
type NodeViews struct {
	Node  string
	Views []View
}

// Views shows each node's view of the ephemeral instances: how many it lists, and by how many it differs from the
// union.
func Views(t Timeline, nodes []NodeViews) Picture {
	listed := t.panel("instances that the node lists", 110)
	missing := t.panel("instances that only other nodes list", 90)
	maxListed, maxMissing := 1, 1
	for i, node := range nodes {
		var listedPoints, missingPoints []point
		for j, v := range node.Views {
			// Package reports drops repeated views as it collects them, to save memory. Other callers need not.
			if t.length() > longRun && j > 0 && v.shows(node.Views[j-1]) {
				continue
			}
			l, m := math.NaN(), math.NaN()
			if v.Known {
				l, m = float64(v.Listed), float64(v.Missing)
				maxListed, maxMissing = max(maxListed, v.Listed), max(maxMissing, v.Missing)
			}
			listedPoints = append(listedPoints, point{v.At.Seconds(), l})
			missingPoints = append(missingPoints, point{v.At.Seconds(), m})
		}
		width := lineWidth(i, len(nodes))
		end := t.length().Seconds()
		listed.plot.Add(steps{listedPoints, end, nodeHue(i), width})
		missing.plot.Add(steps{missingPoints, end, nodeHue(i), width})
		listed.legend = append(listed.legend, entry{node.Node, nodeHue(i), line})
		missing.legend = append(missing.legend, entry{node.Node, nodeHue(i), line})
	}
	listed.countTo(maxListed)
	missing.countTo(maxMissing)
	return render("views", "What each node lists",
		"Each node's lists of the ephemeral services, as its observer saw them; a gap means that the node did not "+
			"answer. Observers do not poll at the same instant, so a difference shorter than their interval "+
			"means little. Where nodes agree, their lines overlap.",
		newFaultLabels(t), listed, missing)
}

// countTo gives a panel a vertical axis of whole numbers from 0.
func (p *panel) countTo(maximum int) {
	p.plot.Y.Min, p.plot.Y.Max = -0.05*float64(maximum), 1.1*float64(maximum)
	p.plot.Y.Tick.Marker = ticker(wholeTicks)
	p.plot.Add(gridlines{horizontal: true})
}

func wholeTicks(low, high float64) []plot.Tick {
	var ticks []plot.Tick
	for _, tick := range ticksAbout(low, high, 5) {
		if tick.Value == math.Trunc(tick.Value) && tick.Value >= 0 {
			ticks = append(ticks, plot.Tick{Value: tick.Value, Label: fmt.Sprint(int(tick.Value))})
		}
	}
	return ticks
}
