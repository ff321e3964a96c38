package plots

import (
	"image/color"
	"slices"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"muster/model/run"
)

// strip is the part of the canvas that belongs to one row of an overview.
type strip struct {
	draw.Canvas
	sheet       *sheet
	node, group string
}

// name writes a row's name into the left margin.
func (s strip) name(r overviewRow) {
	if r.minor {
		s.write(faint, r.name, 2+indent, s.Min.X)
		return
	}
	s.write(ink, r.name, 2, s.Min.X)
	s.write(faint, r.remark, indent+widthOf(r.name), s.Min.X)
}

// divider draws the line that follows the heading of a group.
func (s strip) divider() {
	s.StrokeLine2(draw.LineStyle{Color: ink.solid(), Width: 0.8}, s.Min.X, s.Center().Y, s.Max.X, s.Center().Y)
}

// write draws as much of a text as fits between two positions, unless that is too little to read.
func (s strip) write(h hue, text string, left, right vg.Length) {
	const fewest, narrowestLetter = 6, 2
	for letters := []rune(text); widthOf(text) > right-left; text = string(letters) + "…" {
		keep := min(len(letters)-1, int((right-left)/narrowestLetter))
		if keep < fewest {
			return
		}
		letters = letters[:keep]
	}
	label := style(h)
	label.YAlign = draw.YCenter
	s.FillText(label, vg.Point{X: left, Y: s.Center().Y + labelLift/2}, text)
}

func (s strip) box(left, right vg.Length) vg.Rectangle {
	return vg.Rectangle{Min: vg.Point{X: left, Y: s.Min.Y}, Max: vg.Point{X: right, Y: s.Max.Y}}
}

// bar fills a period, and returns its ends. Even an instant is visible.
func (s strip) bar(c color.Color, from, until time.Duration) (left, right vg.Length) {
	left = s.sheet.scale.x(from)
	right = max(s.sheet.scale.x(until), left+1.5)
	s.SetColor(c)
	s.Fill(s.box(left, right).Path())
	return left, right
}

func (s strip) link(a Area, left, right vg.Length) {
	a.Node = s.node
	s.sheet.areas = append(s.sheet.areas, drawnArea{a, s.box(left, right)})
}

const diamondRadius vg.Length = 6

func (s strip) diamond(x vg.Length) {
	y := s.Center().Y
	corners := func(r vg.Length) []vg.Point {
		return []vg.Point{{X: x - r, Y: y}, {X: x, Y: y + r}, {X: x + r, Y: y}, {X: x, Y: y - r}}
	}
	s.FillPolygon(paper.solid(), corners(diamondRadius+1.5))
	s.FillPolygon(bad.solid(), corners(diamondRadius))
}

func (s strip) violation(l placedLabel) {
	s.diamond((l.left + l.right) / 2)
	s.write(bad, l.window.Label, l.text, l.until)
	s.link(Area{At: l.window.From, Label: l.window.Label, Violation: true}, l.from, l.until)
}

func (s strip) fault(l placedLabel) {
	w := l.window
	s.bar(faultHue(w.Family).faded(0.3), w.From, w.Until)
	if l.text >= l.left { // otherwise the edge would cross the text
		s.bar(faultHue(w.Family).solid(), w.From, w.From)
	}
	s.write(ink, w.Label, l.text, l.until)
	s.link(Area{At: w.From, Until: w.Until, Label: w.Label}, l.from, l.until)
}

// faultsOf draws the faults of one family.
func (s strip) faultsOf(family run.Family) {
	s.faults(slices.DeleteFunc(slices.Clone(s.sheet.Windows), func(w Window) bool { return w.Family != family }))
}

// faults draws some faults in one row. Each label ends at the next fault.
func (s strip) faults(faults []Window) {
	for i, w := range faults {
		label, next := s.sheet.scale.over(w).bare(), s.Max.X
		if i+1 < len(faults) {
			next = s.sheet.scale.x(faults[i+1].From)
		}
		s.fault(label)
		s.write(ink, w.Label, label.left+5, next)
	}
}

// roles draws a node's states. Only the leader and the nodes that do not run stand out.
func (s strip) roles(stretches []Stretch) {
	for _, one := range joined(stretches) {
		look := roleLooks[one.State]
		left, right := s.bar(look.hue.solid(), one.From, one.Until)
		if left += 4; widthOf(look.label) <= right-left {
			s.write(look.text, look.label, left, right)
		}
	}
}

// roleLooks is paler than the picture of Lanes, so that the calls below a role stand out.
var roleLooks = map[State]struct {
	label     string
	hue, text hue
}{
	Leader: {"leader", good, paper}, Candidate: {"candidate", quiet, ink}, Follower: {"follower", absent, faint},
	Running: {"running", absent, faint}, Paused: {"paused", gone, paper}, Down: {"down", gone, paper},
}

// joined merges consecutive stretches that differ only in their term.
func joined(stretches []Stretch) (all []Stretch) {
	for _, one := range stretches {
		if n := len(all); n > 0 && all[n-1].State == one.State && all[n-1].Until == one.From {
			all[n-1].Until = one.Until
		} else {
			all = append(all, one)
		}
	}
	return all
}

func (s strip) wrongLists(periods []Window) {
	for i, w := range periods {
		left, right := s.bar(wrong.solid(), w.From, w.Until)
		next := s.Max.X
		if i+1 < len(periods) {
			next = s.sheet.scale.x(periods[i+1].From)
		}
		switch needed := widthOf(w.Label) + 4; {
		case needed > right-left && needed <= next-right:
			s.write(wrong, w.Label, right+3, next)
		case needed > right-left && i == 0 && needed <= left-s.Min.X:
			s.write(wrong, w.Label, left-needed, left)
		default:
			s.write(paper, w.Label, left+4, right)
		}
		s.link(Area{At: w.From, Until: w.Until, Label: w.Label}, left, right)
	}
}

// callLegend is indexed by Outcome. The hues differ in lightness too.
var callLegend = []entry{
	OK: {"call ok", calm, block}, Fail: {"failed", bad, block}, Unknown: {"unknown or slow", hung, block},
}

// cellWidth is the width of the period whose calls are drawn together.
const cellWidth vg.Length = 7

// calls draws a cell for each short period in which calls of a kind were in progress. The outcomes that occurred share
// its height equally, so that one failure among many successes is visible.
func (s strip) calls(operations []Operation, kind string) {
	cells := outcomesByCell(operations, kind, s.sheet.length(), int(s.Size().X/cellWidth))
	step := s.Size().X / vg.Length(len(cells))
	paths := make([]vg.Path, len(callLegend))
	for i, seen := range cells {
		left := s.Min.X + vg.Length(i)*step
		box, height := s.box(left, left+step-0.8), s.Size().Y/vg.Length(len(seen))
		for _, outcome := range seen {
			box.Max.Y = box.Min.Y + height
			paths[outcome] = append(paths[outcome], box.Path()...)
			box.Min.Y = box.Max.Y
		}
	}
	for outcome, path := range paths {
		paint(&s.Canvas, callLegend[outcome].hue, block, path)
	}
}

// outcomesByCell divides a run into n periods, and returns the sorted outcomes of the calls in progress in each.
func outcomesByCell(operations []Operation, kind string, length time.Duration, n int) [][]Outcome {
	cells := make([][]Outcome, n)
	cellOf := func(t time.Duration) int { return min(max(int(t.Seconds()/length.Seconds()*float64(n)), 0), n-1) }
	for _, o := range operations {
		if o.Kind != kind {
			continue
		}
		for i, last := cellOf(o.Invoked), cellOf(o.Invoked+max(o.Took, 0)); i <= last; i++ {
			if at, found := slices.BinarySearch(cells[i], o.Outcome); !found {
				cells[i] = slices.Insert(cells[i], at, o.Outcome)
			}
		}
	}
	return cells
}
