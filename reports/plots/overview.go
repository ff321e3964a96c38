package plots

import (
	"fmt"
	"slices"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// Overview is a whole run in one picture: violations, faults, and a block of rows for each node.
//
//	violations                ◆ durable
//	faults          [isolate n1 (leader)   ]
//	n1       [leader   ][candidate          ][follower    ]
//	  writes ▪▪▪▪▪▪▪××××××××××××××××××××××××▪▪▪▪▪▪▪▪▪▪▪▪▪▪
//	  out of date        [missing              ]
type Overview struct {
	Timeline
	// Violations are in the order of their importance.
	Violations []Violation
	// Kinds are the kinds of operations, in the order of their rows.
	Kinds  []string
	Blocks []Block
	// Clocks get a row each, if they were ever wrong.
	Clocks []Clock
	// Note says what the picture leaves out, if anything.
	Note string
	// Narrow selects the layout for a phone.
	Narrow bool
}

// Violation is the moment at which a property was violated.
type Violation struct {
	At       time.Duration
	Property string
	// Node and Group name the block that showed it, if any. Without a Group, it is marked in each block of the node.
	Node, Group string
}

// Block is one node or application in an Overview.
type Block struct {
	Lane
	// Group is the heading of consecutive blocks, if they have one.
	Group string
	// Application is set for a provider or a consumer.
	Application bool
	// Address is shown next to the node's name, if it is not empty.
	Address    string
	Operations []Operation
	// WrongLists are the periods in which the node's lists were out of date. They are sorted and disjoint.
	WrongLists []Window
}

// Area is a labelled rectangle of a picture, on which a page can put a link.
type Area struct {
	// Left, Top, Width and Height are shares of the picture's size.
	Left, Top, Width, Height float64
	// At is the moment that the area stands for. If that is a period, Until is its end.
	At, Until time.Duration
	Label     string
	// Node names the block that the area is in, if any. Violation is set if Label is a violated property.
	Node      string
	Violation bool
}

// Sizes of an overview, in points.
const (
	phoneWidth  vg.Length = 340
	barHeight   vg.Length = 16
	stripHeight vg.Length = 12.5
	blockGap    vg.Length = 7
	indent      vg.Length = 9
)

// overviewRow is one line of an overview. A row without draw is a gap.
type overviewRow struct {
	name, remark string
	// node and group name the row's block. A minor row is indented below the first row of its block.
	node, group string
	minor       bool
	height      vg.Length
	draw        func(strip)
}

// Draw returns the picture, the area that its time axis spans, and the areas of its violations, faults and wrong lists.
func (o Overview) Draw() (picture Picture, axis Area, areas []Area) {
	full := width
	left := widthOf(outOfDate) + indent
	ticks := 12
	if o.Narrow {
		full = phoneWidth
		ticks = 5
	}
	blocks := append(o.clockRows(), o.blockRows()...)
	for _, r := range blocks {
		left = max(left, indent+widthOf(r.name)+widthOf(r.remark))
	}
	left = min(left+nameGap, full/3)
	scale := timeScale{left, full - marginRight, o.length()}
	sheet := &sheet{Overview: o, scale: scale, rows: slices.Concat(o.violationRows(scale), o.faultRows(scale), blocks)}

	legend := o.legend(full - left - marginRight)
	sheet.legend = legend[1:]
	p := newPanel("", blockGap+stripHeight*vg.Length(len(sheet.legend)), 0, o.length().Seconds())
	for _, r := range sheet.rows {
		p.height += r.height
	}
	if o.Began.IsZero() { // the axis has room for two lines
		p.height -= textSize + blockGap
	}
	p.left = left
	p.plot.HideY()
	p.plot.X.Tick.Marker = o.ticks(scale, ticks)
	p.legend = legend[0]
	p.plot.Add(sheet)
	p.notes = append(p.notes, o.note)
	picture = renderIn(full, "overview", "Overview of the run", o.Note, nil, p)
	whole := vg.Point{X: full, Y: titleHeight + p.height + axisHeight}
	for _, a := range sheet.areas {
		areas = append(areas, a.within(whole))
	}
	return picture, sheet.data.within(whole), areas
}

// legend returns the colours that the picture uses, in at least one line of at most a width.
func (o Overview) legend(room vg.Length) [][]entry {
	var all []entry
	add := func(isUsed bool, entries ...entry) {
		if isUsed && !slices.Contains(all, entries[0]) {
			all = append(all, entries...)
		}
	}
	add(len(o.Violations) > 0, entry{"violation", bad, diamond})
	for _, b := range o.Blocks {
		add(len(b.Operations) > 0, callLegend...)
	}
	for _, b := range o.Blocks {
		add(len(b.WrongLists) > 0, entry{"list out of date", wrong, block})
	}
	for _, b := range o.Blocks {
		for _, s := range b.Stretches {
			isStopped := s.State == Down || s.State == Paused
			add(!b.Application && s.State == Leader, entry{"leader", good, block})
			add(!b.Application && s.State == Candidate, entry{"candidate", quiet, block})
			add(!b.Application && isStopped, entry{"down or paused", gone, block})
		}
	}
	for _, w := range o.Windows {
		add(w.Family != "", entry{string(w.Family) + " fault", faultHue(w.Family), faultBar})
	}
	lines := [][]entry{nil}
	used := widthOf(o.note())
	for _, e := range all {
		if used += e.width(); used > room {
			lines = append(lines, nil)
			used = e.width()
		}
		lines[len(lines)-1] = append(lines[len(lines)-1], e)
	}
	return lines
}

// ticks labels the axis in seconds, and in a live run also with the time of day.
func (o Overview) ticks(scale timeScale, maximum int) (ticks plot.ConstantTicks) {
	for _, tick := range ticksAbout(0, o.length().Seconds(), maximum) {
		tick.Label += " s"
		at := time.Duration(tick.Value * float64(time.Second))
		clock := o.Began.Add(at).Format(time.TimeOnly)
		if !o.Began.IsZero() && scale.x(at)+widthOf(clock)/2 <= scale.right+marginRight {
			tick.Label += "\n" + clock
		}
		ticks = append(ticks, tick)
	}
	return ticks
}

// outOfDate names the row of a block's WrongLists.
const outOfDate = "out of date"

// blockRows returns the rows of all blocks, below the headings of their groups.
func (o Overview) blockRows() (rows []overviewRow) {
	for i, b := range o.Blocks {
		continuesGroup := i > 0 && o.Blocks[i-1].Group == b.Group
		beginsGroup := b.Group != "" && !continuesGroup
		rows = append(rows, overviewRow{height: blockGap})
		if beginsGroup {
			rows = append(rows, overviewRow{name: b.Group, height: barHeight, draw: strip.divider})
		}
		for _, r := range o.rowsOf(b) {
			r.group = b.Group
			rows = append(rows, r)
		}
	}
	return rows
}

// rowsOf returns the rows of a block. One without states has no row of its own, so each row names it.
func (o Overview) rowsOf(b Block) (rows []overviewRow) {
	prefix := ""
	head := overviewRow{name: b.Node, node: b.Node, height: barHeight, draw: func(s strip) { s.roles(b.Stretches) }}
	if !o.Narrow {
		head.remark = b.Address
	}
	switch {
	case b.Application:
		head.draw = func(s strip) { s.applicationStates(b.Stretches) }
		rows = append(rows, head)
	case len(b.Stretches) == 0 && len(b.Operations) > 0:
		prefix = b.Node + " "
	default:
		rows = append(rows, head)
	}
	add := func(name string, height vg.Length, draw func(strip)) {
		rows = append(rows, overviewRow{name: prefix + name, node: b.Node, minor: true, height: height, draw: draw})
	}
	if len(b.Faults) > 0 {
		add("faults", stripHeight+1, func(s strip) { s.faults(b.Faults) })
	}
	for _, kind := range o.Kinds {
		if len(b.Operations) > 0 && o.uses(b.Group, kind) {
			add(kind, stripHeight, func(s strip) { s.calls(b.Operations, kind) })
		}
	}
	if len(b.WrongLists) > 0 {
		add(outOfDate, barHeight-1, func(s strip) { s.wrongLists(b.WrongLists) })
	}
	return rows
}

// uses reports whether a group has calls of a kind. All its blocks then get that row, so that they can be compared.
func (o Overview) uses(group, kind string) bool {
	ofKind := func(call Operation) bool { return call.Kind == kind }
	return slices.ContainsFunc(o.Blocks, func(b Block) bool {
		return b.Group == group && slices.ContainsFunc(b.Operations, ofKind)
	})
}

// maxLabelRows limits the rows of violations, and those of faults.
const maxLabelRows = 3

func (o Overview) violationRows(scale timeScale) []overviewRow {
	var labels []placedLabel
	for _, v := range o.Violations {
		labels = append(labels, scale.beside(Window{From: v.At, Until: v.At, Label: v.Property}, diamondRadius))
	}
	return labelledRows("violations", labels, strip.violation)
}

func (o Overview) faultRows(scale timeScale) []overviewRow {
	if len(o.Windows) == 0 {
		return []overviewRow{{name: "faults", height: barHeight, draw: func(s strip) {
			s.write(faint, "none", s.Min.X+4, s.Max.X)
		}}}
	}
	var labels []placedLabel
	for _, w := range o.Windows {
		labels = append(labels, scale.over(w))
	}
	if _, crowded := stack(labels, maxLabelRows); len(crowded) == 0 {
		return labelledRows("faults", labels, strip.fault)
	}
	// Too many to name in full: a row for each family keeps the picture short.
	rows := []overviewRow{{name: fmt.Sprint(len(labels), " faults"), height: stripHeight, draw: func(strip) {}}}
	for _, w := range o.Windows {
		if !slices.ContainsFunc(rows, func(r overviewRow) bool { return r.name == string(w.Family) }) {
			rows = append(rows, overviewRow{
				name: string(w.Family), minor: true, height: stripHeight + 1,
				draw: func(s strip) { s.faultsOf(w.Family) },
			})
		}
	}
	return rows
}

// labelledRows stacks labels into rows. Those that find no room get one more row, without their texts.
func labelledRows(name string, labels []placedLabel, drawOne func(strip, placedLabel)) (rows []overviewRow) {
	stacked, crowded := stack(labels, maxLabelRows)
	if len(crowded) > 0 {
		for i := range crowded {
			crowded[i] = crowded[i].bare()
		}
		stacked = append(stacked, crowded)
	}
	for _, labels := range stacked {
		rows = append(rows, overviewRow{name: name, height: barHeight, draw: func(s strip) {
			for _, label := range labels {
				drawOne(s, label)
			}
		}})
		name = ""
	}
	return rows
}

// sheet is the plotter of an overview. It records the areas that it draws.
type sheet struct {
	Overview
	scale timeScale
	rows  []overviewRow
	// legend holds the lines of the legend after its first.
	legend [][]entry
	data   drawnArea
	areas  []drawnArea
}

// drawnArea is an Area in the canvas's coordinates.
type drawnArea struct {
	Area
	box vg.Rectangle
}

// within returns the area's place in a picture of the given size.
func (a drawnArea) within(whole vg.Point) Area {
	size := a.box.Size()
	a.Left, a.Top = float64(a.box.Min.X/whole.X), float64(1-a.box.Max.Y/whole.Y)
	a.Width, a.Height = float64(size.X/whole.X), float64(size.Y/whole.Y)
	return a.Area
}

func (s *sheet) Plot(c draw.Canvas, p *plot.Plot) {
	for _, line := range s.legend {
		c.Max.Y -= stripHeight
		drawLegend(c, line, vg.Point{X: c.Min.X, Y: c.Max.Y + 3})
	}
	s.data.box = c.Rectangle
	for _, tick := range p.X.Tick.Marker.Ticks(p.X.Min, p.X.Max) {
		x := c.X(p.X.Norm(tick.Value))
		c.StrokeLine2(draw.LineStyle{Color: rule.solid(), Width: 0.6}, x, c.Min.Y, x, c.Max.Y)
	}
	top := c.Max.Y - 2
	var blocks []strip // each spans the rows of a block
	for _, r := range s.rows {
		one := strip{Canvas: c, sheet: s, node: r.node, group: r.group}
		one.Min.Y, one.Max.Y = top-r.height+1.5, top
		top -= r.height
		if r.draw == nil {
			continue
		}
		one.name(r)
		r.draw(one)
		if n := len(blocks); n > 0 && blocks[n-1].node == r.node && blocks[n-1].group == r.group {
			blocks[n-1].Min.Y = one.Min.Y
		} else if r.node != "" {
			blocks = append(blocks, one)
		}
	}
	for _, v := range s.Violations {
		for i, b := range blocks {
			x := s.scale.x(v.At)
			if i == 0 {
				c.StrokeLine2(draw.LineStyle{Color: bad.solid(), Width: 1}, x, c.Min.Y, x, b.Max.Y+blockGap)
			}
			if b.node == v.Node && (v.Group == "" || v.Group == b.group) {
				c.StrokeLine2(draw.LineStyle{Color: bad.solid(), Width: 3}, x, b.Min.Y, x, b.Max.Y)
				b.diamond(x)
			}
		}
	}
}

func (o Overview) note() string {
	if o.Narrow { // the legend takes the whole line
		return ""
	}
	return o.Note
}
