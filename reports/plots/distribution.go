package plots

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"muster/checker/verdict"
	"muster/model/stats"
)

// Sample holds the values of one figure over several runs.
type Sample struct {
	Name   string
	Values []float64
}

// Median returns the median of the values, or NaN if there are none.
func (s Sample) Median() float64 { return stats.Median(s.Values) }

// Strip shows every value of each sample as a mark in the sample's own row, and the median as a line. The value +Inf
// stands for an outage that never ended.
func Strip(name, title, caption, unit string, samples []Sample) Picture {
	var names []string
	for _, s := range samples {
		names = append(names, fmt.Sprintf("%s (%d)", s.Name, len(s.Values)))
	}
	top := rangeOf(samples)
	p := namedRows(names, 24, unit, top)
	if slices.ContainsFunc(samples, func(s Sample) bool { return slices.Contains(s.Values, math.Inf(1)) }) {
		p = namedRows(names, 24, unit, 1.12*neverAt(top))
		p.plot.X.Tick.Marker = ticksWithNever(top, verdict.NeverRecovered)
	}
	for i, s := range samples {
		p.add(row{s, -float64(i), nodeHue(0), neverAt(top)})
	}
	p.legend = []entry{{"one run", nodeHue(0), triangle}, {"median", ink, line}}
	return render(name, title, caption, nil, p)
}

// row is a sample's row in a strip.
type row struct {
	sample Sample
	y      float64
	hue    hue
	// never is the place of +Inf.
	never float64
}

func (r row) Plot(c draw.Canvas, p *plot.Plot) {
	toX, toY := p.Transforms(&c)
	y := toY(r.y)
	c.StrokeLine2(draw.LineStyle{Color: rule.solid(), Width: 0.6}, c.Min.X, y, c.Max.X, y)
	var path vg.Path
	for _, v := range r.sample.Values {
		triangle.path(&path, vg.Point{X: toX(min(v, r.never)), Y: y})
	}
	paint(&c, r.hue, triangle, path)
	median := toX(min(r.sample.Median(), r.never))
	c.StrokeLine2(draw.LineStyle{Color: ink.solid(), Width: 1.6}, median, y-8, median, y+8)
}

// rangeOf returns an upper end for an axis from 0 that holds all finite values.
func rangeOf(samples []Sample) float64 {
	maximum := 0.0
	for _, s := range samples {
		for _, v := range s.Values {
			if !math.IsInf(v, 1) {
				maximum = max(maximum, v)
			}
		}
	}
	if maximum == 0 {
		return 1
	}
	return maximum * 1.06
}

// percents labels an axis of shares.
func percents(low, high float64) []plot.Tick {
	var ticks []plot.Tick
	for _, value := range []float64{0, 50, 100} {
		ticks = append(ticks, plot.Tick{Value: value, Label: fmt.Sprintf("%.0f %%", value)})
	}
	return ticks
}
