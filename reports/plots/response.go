package plots

import (
	"math"
	"slices"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"muster/model/stats"
	"muster/model/words"
)

// Response holds what a figure measured at each value of a field.
type Response struct {
	// Field has the Values, in the order of the horizontal axis. By names the field that tells curves apart, if any.
	Field, By string
	Values    []string
	// Sizes holds the Values as ascending numbers. It is shorter than Values unless all of them are numbers.
	Sizes []float64
	// Counts is set if the figure is a count. Otherwise it is in seconds.
	Counts bool
	Curves []Curve
}

// Curve holds the readings for one value of Response.By, in the order of Response.Values.
type Curve struct {
	Name     string
	Readings []Reading
}

// Reading holds the runs with one value.
type Reading struct {
	// At is an index of Response.Values.
	At int
	// Runs is empty if no run measured the figure.
	Runs []Run
	// Limit is nil without an objective.
	Limit *float64
}

// Run is what one run measured. AtLeast marks a lower bound. Value is +Inf for an outage that never ended.
type Run struct {
	Value   float64
	AtLeast bool
}

// longestLabel limits the characters of a value on the axis or in the legend.
const longestLabel = 16

// Picture plots the response. Each panel has up to MostCurves curves.
func (r Response) Picture(name, title string) Picture {
	xs, toScale := r.positions()
	top, limits, open, unmeasured := 0.0, map[float64]bool{}, false, false
	unrecovered := false
	for _, curve := range r.Curves {
		for _, reading := range curve.Readings {
			for _, run := range reading.Runs {
				if math.IsInf(run.Value, 1) {
					unrecovered = true
					continue
				}
				top = max(top, run.Value)
				open = open || run.AtLeast
			}
			unmeasured = unmeasured || len(reading.Runs) == 0
			if reading.Limit != nil {
				top, limits[*reading.Limit] = max(top, *reading.Limit), true
			}
		}
	}
	if top == 0 {
		top = 1
	}
	var panels []*panel
	for curves := range slices.Chunk(r.Curves, MostCurves) {
		p := r.panel(xs, top)
		if unrecovered {
			p.plot.Y.Max = 1.1 * neverAt(top)
			p.plot.Y.Tick.Marker = ticksWithNever(top, "never\nrecovered")
		}
		for i, curve := range curves {
			shift := 7 * (vg.Length(i) - vg.Length(len(curves)-1)/2) // equal values must not hide each other
			p.add(responseCurve{curve, xs, shift, nodeHue(i), len(limits) == 1, neverAt(top)})
			if r.By != "" {
				p.legend = append(p.legend, entry{words.Truncated(curve.Name, longestLabel), nodeHue(i), line})
			}
		}
		panels = append(panels, p)
	}
	caption := "Each triangle is one run. The line joins the medians, and a bar spans the seeds."
	for _, part := range []struct {
		applies  bool
		sentence string
	}{
		{len(limits) > 0, " Dashes mark the limit."},
		{open, " A cross is a lower bound: the run ended while the figure was still growing."},
		{unrecovered, " The runs in the top row never recovered."},
		{unmeasured, " A question mark means that no run could measure it."},
		{!toScale && len(r.Sizes) == len(r.Values), " The horizontal axis is not to scale."},
	} {
		if part.applies {
			caption += part.sentence
		}
	}
	return render(name, title, caption, nil, panels...)
}

// positions returns where each value lies, from 0 to 1. Numbers are to scale unless their labels would collide.
func (r Response) positions() (xs []float64, toScale bool) {
	const smallestGap = 1.0 / 16
	n := len(r.Values)
	if n == 1 {
		return []float64{0.5}, true
	}
	toScale = len(r.Sizes) == n
	for i := 1; i < n && toScale; i++ {
		toScale = r.Sizes[i]-r.Sizes[i-1] > min(smallestGap, 0.9/float64(n))*(r.Sizes[n-1]-r.Sizes[0])
	}
	for i := range n {
		xs = append(xs, float64(i)/float64(n-1))
		if toScale {
			xs[i] = (r.Sizes[i] - r.Sizes[0]) / (r.Sizes[n-1] - r.Sizes[0])
		}
	}
	return xs, toScale
}

// panel returns a panel with both axes, for values up to top.
func (r Response) panel(xs []float64, top float64) *panel {
	const margin = 0.08
	title := "seconds"
	if r.Counts {
		title = "count"
	}
	if r.By != "" {
		title += ", for each " + words.Truncated(r.By, 3*longestLabel)
	}
	p := newPanel(title, 170, -margin, 1+margin)
	p.plot.X.Label.Text = words.Truncated(r.Field, 6*longestLabel)
	p.plot.Y.Min, p.plot.Y.Max = -0.05*top, 1.08*top
	p.plot.Y.Tick.Marker = ticker(func(_, high float64) []plot.Tick {
		return slices.DeleteFunc(roundTicks(0, high), func(t plot.Tick) bool {
			return r.Counts && t.Value != math.Trunc(t.Value)
		})
	})
	var ticks plot.ConstantTicks
	free := math.Inf(-1)
	for i, value := range r.Values {
		label := words.Truncated(value, longestLabel)
		half := float64((widthOf(label)+4)/(width-marginLeft-marginRight)) * (0.5 + margin)
		if xs[i]-half >= free {
			ticks, free = append(ticks, plot.Tick{Value: xs[i], Label: label}), xs[i]+half
		}
	}
	p.plot.X.Tick.Marker = ticks
	p.add(gridlines{horizontal: true})
	return p
}

// responseCurve draws a curve with its runs and limits.
type responseCurve struct {
	Curve
	xs    []float64
	shift vg.Length
	hue   hue
	// oneLimit is set if all readings of the picture have the same limit.
	oneLimit bool
	// never is the place of +Inf.
	never float64
}

func (r responseCurve) Plot(c draw.Canvas, p *plot.Plot) {
	toX, finiteToY := p.Transforms(&c)
	toY := func(value float64) vg.Length { return finiteToY(min(value, r.never)) }
	var previous *vg.Point
	for i, reading := range r.Readings {
		x := toX(r.xs[reading.At]) + r.shift
		dashed := draw.LineStyle{Color: r.hue.solid(), Width: 1.2, Dashes: []vg.Length{5, 3}}
		switch limit := reading.Limit; {
		case limit == nil:
		case !r.oneLimit:
			c.StrokeLine2(dashed, x-22, toY(*limit), x+22, toY(*limit))
		case i == 0:
			dashed.Color = bad.solid()
			c.StrokeLine2(dashed, c.Min.X, toY(*limit), c.Max.X, toY(*limit))
			label := style(bad)
			label.XAlign, label.YAlign = draw.XRight, draw.YBottom
			c.FillText(label, vg.Point{X: c.Max.X, Y: toY(*limit) + 1}, "limit")
		}
		if len(reading.Runs) == 0 {
			label := style(r.hue)
			label.XAlign, label.YAlign = draw.XCenter, draw.YBottom
			c.FillText(label, vg.Point{X: x, Y: toY(0)}, "?")
			previous = nil
			continue
		}
		var values []float64
		var exact, open vg.Path
		for _, run := range reading.Runs {
			values = append(values, run.Value)
			if run.AtLeast {
				cross.path(&open, vg.Point{X: x, Y: toY(run.Value)})
			} else {
				triangle.path(&exact, vg.Point{X: x, Y: toY(run.Value)})
			}
		}
		c.StrokeLine2(draw.LineStyle{Color: r.hue.faded(0.3), Width: 5}, x, toY(slices.Min(values)), x,
			toY(slices.Max(values)))
		median := vg.Point{X: x, Y: toY(stats.Median(values))}
		if previous != nil {
			c.StrokeLine2(draw.LineStyle{Color: r.hue.solid(), Width: 1.6}, previous.X, previous.Y, median.X, median.Y)
		}
		previous = &median
		paint(&c, r.hue, triangle, exact)
		paint(&c, r.hue, cross, open)
	}
}
