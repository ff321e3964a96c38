package plots

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// narrowWidth is the width of pictures that stay readable on a phone.
const narrowWidth vg.Length = 290

// Builds shows the value of each run of a base and of a changed build, in a narrow picture.
func Builds(title, unit string, base, changed []float64) Picture {
	samples := []Sample{{Values: base}, {Values: changed}}
	top := rangeOf(samples)
	p := buildRows(unit, top)
	p.add(row{samples[0], 0, nodeHue(0), top}, row{samples[1], -1, nodeHue(1), top})
	p.legend = []entry{{"one run", faint, triangle}, {"median", ink, line}}
	return renderIn(narrowWidth, "builds", title, "", nil, p)
}

// FailedRuns is like Builds for a failure. A run that has the failure has the value 1, and any other 0.
func FailedRuns(title string, base, changed []float64) Picture {
	p := buildRows("runs", float64(max(len(base), len(changed), 4)))
	p.add(failedRow{base, 0}, failedRow{changed, -1})
	p.legend = []entry{{"fails", bad, block}, {"passes", calm, block}}
	return renderIn(narrowWidth, "builds", title, "", nil, p)
}

func buildRows(unit string, xmax float64) *panel {
	p := namedRows([]string{"base", "changed"}, 26, unit, xmax)
	p.plot.Y.Padding = 9 // many values are 0, and their marks must not touch the names
	p.plot.X.Label.TextStyle.XAlign = draw.XCenter
	p.plot.X.Tick.Marker = ticker(func(low, high float64) (ticks []plot.Tick) {
		all := roundTicks(low, high)
		for i := 0; i < len(all); i += 1 + (len(all)-1)/7 {
			ticks = append(ticks, all[i])
		}
		return ticks
	})
	return p
}

// failedRow has a box for each run.
type failedRow struct {
	runs []float64
	y    float64
}

func (r failedRow) Plot(c draw.Canvas, p *plot.Plot) {
	toX, toY := p.Transforms(&c)
	for i, failed := range r.runs {
		box := vg.Rectangle{
			Min: vg.Point{X: toX(float64(i) + 0.08), Y: toY(r.y) - 7},
			Max: vg.Point{X: toX(float64(i) + 0.92), Y: toY(r.y) + 7},
		}
		c.SetColor(calm.solid())
		if failed > 0 {
			c.SetColor(bad.solid())
		}
		c.Fill(box.Path())
	}
}
