package plots

import (
	"cmp"
	"math"
	"strconv"
	"time"

	"gonum.org/v1/plot"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"muster/model/run"
)

// shade returns the opacity of a family's windows. Clock faults and preemption often cover most of a run, so they are
// fainter.
func shade(family run.Family) float64 {
	if family == run.ClockFamily || family == run.SchedulingFamily {
		return 0.07
	}
	return 0.14
}

var faultHues = map[run.Family]hue{
	run.NetworkFamily: faultNetwork, run.MachineFamily: faultMachine, run.ClockFamily: faultClock,
	run.DiskFamily: faultDisk, run.MembershipFamily: faultMembership, run.DefectFamily: faultDefect,
	run.SchedulingFamily: faultScheduling,
}

// faultHue returns the colour of a family of faults. An unknown family gets the network's.
func faultHue(family run.Family) hue { return cmp.Or(faultHues[family], faultNetwork) }

// Window is a period in which a fault was in force.
type Window struct {
	From, Until time.Duration
	Label       string
	// Family selects the colour.
	Family run.Family
}

// Timeline is the axis of true time that all pictures of one run share.
type Timeline struct {
	// Lasted is the end of the axis, which starts at 0.
	Lasted time.Duration
	// Windows are shaded.
	Windows []Window
	// Began is the wall time at 0 in a live run, and zero in a simulated one.
	Began time.Time
}

// Fraction returns the horizontal position of a moment as a share of the picture's width.
func (t Timeline) Fraction(at time.Duration) float64 { return float64(t.scale().x(at) / width) }

func (t Timeline) scale() timeScale { return timeScale{marginLeft, width - marginRight, t.length()} }

// length is never zero, so that a run that ended at once can be drawn.
func (t Timeline) length() time.Duration { return max(t.Lasted, time.Millisecond) }

// panel returns a panel over this axis, with the fault windows shaded.
func (t Timeline) panel(title string, height vg.Length) *panel {
	p := newPanel(title, height, 0, t.length().Seconds())
	p.plot.X.Tick.Marker = ticker(roundTicks)
	p.plot.X.Label.Text = "seconds since the run began"
	if !t.Began.IsZero() {
		p.plot.X.Label.Text += " at " + t.Began.Format(time.TimeOnly)
	}
	p.plot.Add(shading(t.Windows))
	return p
}

type ticker func(min, max float64) []plot.Tick

func (t ticker) Ticks(min, max float64) []plot.Tick { return t(min, max) }

// roundTicks returns up to about a dozen ticks at round values.
func roundTicks(low, high float64) []plot.Tick { return ticksAbout(low, high, 12) }

func fewTicks(low, high float64) []plot.Tick { return ticksAbout(low, high, 4) }

func ticksAbout(low, high float64, maximum int) []plot.Tick {
	span := high - low
	if !(span > 0) || math.IsInf(span, 0) {
		return nil
	}
	step := math.Pow(10, math.Floor(math.Log10(span/float64(maximum))))
	for _, factor := range []float64{1, 2, 5, 10} {
		if span/(step*factor) <= float64(maximum) {
			step *= factor
			break
		}
	}
	var ticks []plot.Tick
	first := math.Ceil(low/step - 1e-9)
	for i := 0.0; (first+i)*step <= high+step*1e-9; i++ {
		value := (first + i) * step
		ticks = append(ticks, plot.Tick{Value: value, Label: strconv.FormatFloat(roundTo(value, step), 'f', -1, 64)})
	}
	return ticks
}

// roundTo removes floating-point noise: 0.30000000000000004 in steps of 0.1 is 0.3.
func roundTo(value, step float64) float64 {
	scale := math.Pow(10, math.Max(0, 2-math.Floor(math.Log10(step))))
	return math.Round(value*scale) / scale
}

// shading paints the fault windows behind everything else.
type shading []Window

func (s shading) Plot(c draw.Canvas, p *plot.Plot) {
	toX, _ := p.Transforms(&c)
	for _, w := range s {
		left, right := toX(w.From.Seconds()), toX(w.Until.Seconds())
		right = max(right, left+1)
		c.SetColor(faultHue(w.Family).faded(shade(w.Family)))
		c.Fill(vg.Rectangle{Min: vg.Point{X: left, Y: c.Min.Y}, Max: vg.Point{X: right, Y: c.Max.Y}}.Path())
		c.StrokeLine2(draw.LineStyle{Color: faultHue(w.Family).faded(0.6), Width: 0.6, Dashes: []vg.Length{3, 2}},
			left, c.Min.Y, left, c.Max.Y)
	}
}

// faultLabels labels the windows above the first panel, in enough rows to avoid overlaps.
type faultLabels [][]placedLabel

const (
	labelHeight vg.Length = 14
	// labelLift centres a label visually: gonum centres the line box, which includes descenders.
	labelLift vg.Length = 2
	// labelRows is the maximum number of rows of labels; the page's table lists all faults.
	labelRows = 5
)

func newFaultLabels(t Timeline) faultLabels {
	var labels []placedLabel
	for _, w := range t.Windows {
		labels = append(labels, t.scale().over(w))
	}
	rows, _ := stack(labels, labelRows)
	return rows
}

func (l faultLabels) height() vg.Length {
	if len(l) == 0 {
		return 0
	}
	return vg.Length(len(l))*labelHeight + 4
}

func (l faultLabels) draw(c draw.Canvas, top vg.Length) {
	sty := style(ink)
	sty.YAlign = draw.YCenter
	for i, row := range l {
		y := top - 2 - vg.Length(i)*labelHeight
		for _, label := range row {
			h := faultHue(label.window.Family)
			c.SetColor(h.faded(0.22))
			c.Fill(vg.Rectangle{Min: vg.Point{X: label.left, Y: y - labelHeight + 1},
				Max: vg.Point{X: max(label.right, label.left+2), Y: y}}.Path())
			c.FillText(sty, vg.Point{X: label.text, Y: y - labelHeight/2 + labelLift}, label.window.Label)
		}
	}
}
