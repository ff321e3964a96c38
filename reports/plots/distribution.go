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

// Strip shows every value of each sample as a mark in the sample's own row, and the median as a line. The value +Inf
// stands for an outage that never ended.
func Strip(name, title, caption, unit string, samples []Sample) Picture {
	var names []string
	for _, s := range samples {
		names = append(names, fmt.Sprintf("%s (%d)", s.Name, len(s.Values)))
	}
	top := rangeOf(samples)
	never := 1.25 * top // +Inf is drawn beyond all times, at a tick of its own
	p := namedRows(names, unit, top)
	if slices.ContainsFunc(samples, func(s Sample) bool { return slices.Contains(s.Values, math.Inf(1)) }) {
		p.plot.X.Max = 1.12 * never
		times := slices.DeleteFunc(roundTicks(0, top), func(t plot.Tick) bool { return t.Value > top })
		p.plot.X.Tick.Marker = append(plot.ConstantTicks(times), plot.Tick{Value: never, Label: verdict.NeverRecovered})
	}
	for i, s := range samples {
		p.plot.Add(row{s, -float64(i), never})
	}
	p.legend = []entry{{"one run", nodeHue(0), triangle}, {"median", ink, line}}
	return render(name, title, caption, nil, p)
}

// row is a sample's row in a strip.
type row struct {
	sample Sample
	y      float64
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
	paint(&c, nodeHue(0), triangle, path)
	median := toX(min(stats.Median(r.sample.Values), r.never))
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
