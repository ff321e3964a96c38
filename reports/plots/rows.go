package plots

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
)

// namedRows returns a panel with labelled rows at y = 0, -1, -2, … and a horizontal axis from 0 to xmax.
func namedRows(names []string, unit string, xmax float64) *panel {
	const rowHeight = 24
	p := newPanel("", rowHeight*vg.Length(len(names)), 0, xmax)
	p.plot.X.Label.Text = unit
	p.plot.X.Tick.Marker = ticker(roundTicks)
	p.plot.Y.Min, p.plot.Y.Max = -float64(len(names))+0.5, 0.5
	p.plot.Add(gridlines{vertical: true})
	var ticks plot.ConstantTicks
	for i, name := range names {
		name = shortened(name)
		p.left = max(p.left, widthOf(name)+nameGap)
		ticks = append(ticks, plot.Tick{Value: -float64(i), Label: name})
	}
	p.plot.Y.Tick.Marker = ticks
	return p
}

const (
	// nameGap lies between a row's name and its data.
	nameGap vg.Length = 8
	// widestName leaves half of the picture to the data.
	widestName = width/2 - nameGap
)

// shortened elides the middle of a name until it fits. Both ends are needed to identify a row.
func shortened(name string) string {
	whole := []rune(name)
	for left := len(whole) - 1; widthOf(name) > widestName; left-- {
		name = string(whole[:left/2]) + "…" + string(whole[len(whole)-(left-left/2):])
	}
	return name
}
