package plots

import (
	"cmp"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Extent is the range and median of a figure's values.
type Extent struct{ Least, Median, Greatest float64 }

// Pair holds one figure from two sources. A source without values is nil.
type Pair struct {
	Name       string
	One, Other *Extent
}

// Most returns the greatest value of both sides; 0 without any.
func (p Pair) Most() float64 {
	maximum := 0.0
	for _, side := range []*Extent{p.One, p.Other} {
		if side != nil {
			maximum = max(maximum, side.Greatest)
		}
	}
	return maximum
}

// Beside plots each pair as a row with two bars from least to greatest, each with a line at the median.
func Beside(name, title, caption, unit, one, other string, pairs []Pair) Picture {
	maximum := 0.0
	var names []string
	for _, pair := range pairs {
		maximum, names = max(maximum, pair.Most()), append(names, pair.Name)
	}
	p := namedRows(names, 26, unit, cmp.Or(maximum, 1)*1.06)
	for i, pair := range pairs {
		p.add(besideRow{pair, -float64(i)})
	}
	p.legend = []entry{{one, calm, block}, {other, nodeHue(0), block}, {"median", ink, line}}
	return render(name, title, caption, nil, p)
}

// besideRow is a pair's row.
type besideRow struct {
	pair Pair
	y    float64
}

func (r besideRow) Plot(c draw.Canvas, p *plot.Plot) {
	toX, toY := p.Transforms(&c)
	y := toY(r.y)
	const thick, narrowest vg.Length = 7, 2
	for _, side := range []struct {
		extent *Extent
		bottom vg.Length
		hue    hue
	}{{r.pair.One, y + 1, calm}, {r.pair.Other, y - 1 - thick, nodeHue(0)}} {
		if side.extent == nil {
			continue
		}
		left, right := toX(side.extent.Least), toX(side.extent.Greatest)
		right = max(right, left+narrowest)
		c.FillPolygon(side.hue.solid(), []vg.Point{
			{X: left, Y: side.bottom}, {X: right, Y: side.bottom}, {X: right, Y: side.bottom + thick},
			{X: left, Y: side.bottom + thick},
		})
		median := toX(side.extent.Median)
		c.StrokeLine2(draw.LineStyle{Color: ink.solid(), Width: 1.6}, median, side.bottom-1,
			median, side.bottom+thick+1)
	}
}
