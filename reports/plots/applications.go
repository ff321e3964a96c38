package plots

import (
	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// applicationLooks holds the states of providers and consumers, in the order of the legend.
var applicationLooks = []stateLook{
	{Listed, "listed", calm, ink},
	{UpToDate, "up to date", calm, ink},
	{Served, "requests succeed", calm, ink},
	{PartlyListed, "partly listed", unsure, paper},
	{OutOfDate, "out of date", unsure, paper},
	{SomeFail, "some requests fail", unsure, paper},
	{Unlisted, "not listed", bad, paper},
	{NoList, "no list", bad, paper},
	{AllFail, "requests fail", bad, paper},
	{DownButListed, "down, but listed", outage, paper},
	{Running, "running", quiet, ink},
	{Paused, "paused", faultClock, paper},
	{Down, "down", gone, paper},
	{NotStarted, "not started", absent, faint},
}

// caption returns the label of a stretch in this look, with the stretch's text if both fit into a width.
func (l stateLook) caption(s Stretch, room vg.Length) string {
	if full := l.label + ": " + s.Text; s.Text != "" && widthOf(full) <= room {
		return full
	}
	return l.label
}

// Applications shows a lane for each provider and consumer, with the faults that were aimed at it.
func Applications(t Timeline, lanes []Lane) Picture {
	p := t.panel("", vg.Length(32*len(lanes)))
	p.plot.Y.Min, p.plot.Y.Max = -float64(len(lanes))+0.5, 0.5
	scale := t.scale()
	for _, look := range applicationLooks {
		boxes := stateBoxes(lanes, look.state, func(s Stretch) string {
			return look.caption(s, scale.x(s.Until)-scale.x(s.From)-5)
		})
		if len(boxes) == 0 {
			continue
		}
		p.plot.Add(spans{boxes: boxes, hue: look.hue, textHue: look.text})
		if last := len(p.legend) - 1; last >= 0 && p.legend[last].hue == look.hue {
			p.legend[last].label += " or " + look.label
		} else {
			p.legend = append(p.legend, entry{look.label, look.hue, block})
		}
	}
	for i, lane := range lanes {
		for _, w := range lane.Faults {
			p.plot.Add(spans{boxes: []span{thinBox(i, w.From, w.Until)}, hue: faultHue(w.Family)})
		}
	}
	p.plot.HideY()
	p.plot.Add(laneNames(lanes))
	return render("applications", "Providers and consumers",
		"Whether the nodes that answer list each provider, and whether each consumer is up to date: it has every "+
			"running provider that all of them list, and no dead one that they have dropped. The thin line below a "+
			"lane marks the faults that were aimed at that application. A lane of requests follows its consumer.",
		newFaultLabels(t), p)
}

// laneNames writes the names of lanes into the left margin. As the labels of an axis, they would have too little room.
type laneNames []Lane

func (lanes laneNames) Plot(c draw.Canvas, p *plot.Plot) {
	_, toY := p.Transforms(&c)
	for i, lane := range lanes {
		row := strip{Canvas: c}
		row.Min.Y, row.Max.Y = toY(-float64(i)-0.12), toY(-float64(i)+0.38)
		row.write(ink, lane.Node, 2, c.Min.X)
	}
}

// applicationStates draws the states of a provider or a consumer in an overview.
func (s strip) applicationStates(stretches []Stretch) {
	for _, one := range stretches {
		for _, look := range applicationLooks {
			if look.state != one.State {
				continue
			}
			left, right := s.bar(look.hue.solid(), one.From, one.Until)
			if text := look.caption(one, right-left-4); widthOf(text) <= right-left-4 {
				s.write(look.text, text, left+4, right)
			}
			if right-left >= cellWidth/2 { // a narrower one is too small to click
				s.link(Area{At: (one.From + one.Until) / 2, Label: look.caption(one, width)}, left, right)
			}
		}
	}
}
