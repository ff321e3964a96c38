package plots

import (
	"fmt"
	"math"
	"time"

	"gonum.org/v1/plot/vg"
)

// Offset is how far a clock was off at a moment: the machine's clock minus true time.
type Offset struct {
	At, Offset time.Duration
}

// Clock is one machine's clock, with its samples in time order.
type Clock struct {
	Machine string
	Samples []Offset
}

// Clocks shows how far each machine's clock was off.
func Clocks(t Timeline, clocks []Clock) Picture {
	var low, high time.Duration
	for _, clock := range clocks {
		for _, sample := range clock.Samples {
			low, high = min(low, sample.Offset), max(high, sample.Offset)
		}
	}
	maximum := max(high, -low)
	unit, name := time.Second, "s"
	switch {
	case maximum == 0:
		unit, name, maximum = time.Millisecond, "ms", time.Millisecond
	case maximum < time.Millisecond:
		unit, name = time.Microsecond, "µs"
	case maximum < time.Second:
		unit, name = time.Millisecond, "ms"
	}
	p := t.panel("clock minus true time, in "+name, 110)
	p.plot.Y.Min = float64(low-maximum/12) / float64(unit)
	p.plot.Y.Max = float64(high+maximum/12) / float64(unit)
	p.plot.Y.Tick.Marker = ticker(fewTicks)
	p.plot.Add(gridlines{horizontal: true})
	for i, clock := range clocks {
		var points []point
		var largest time.Duration
		for _, sample := range clock.Samples {
			points = append(points, point{sample.At.Seconds(), float64(sample.Offset) / float64(unit)})
			if sample.Offset.Abs() > largest.Abs() {
				largest = sample.Offset
			}
		}
		p.plot.Add(steps{points, t.length().Seconds(), nodeHue(i), lineWidth(i, len(clocks))})
		p.legend = append(p.legend, entry{fmt.Sprintf("%s (%s)", clock.Machine, signed(largest)), nodeHue(i), line})
	}
	return render("clocks", "How far each clock was off",
		"Each machine's wall clock against true time; the legend has its largest offset.",
		newFaultLabels(t), p)
}

func signed(d time.Duration) string {
	switch {
	case d == 0:
		return "correct"
	case d > 0:
		return "+" + coarse(d)
	default:
		return coarse(d)
	}
}

// coarse is like short, with minutes and hours.
func coarse(d time.Duration) string {
	switch {
	case d.Abs() >= time.Hour:
		return fmt.Sprintf("%.4g h", math.Round(10*d.Hours())/10)
	case d.Abs() >= 2*time.Minute:
		return fmt.Sprintf("%.3g min", d.Minutes())
	}
	return short(d)
}

// lineWidth makes earlier lines wider, so that overlapping lines stay visible.
func lineWidth(i, of int) vg.Length { return 1.3 + 1.1*vg.Length(max(0, min(of, 5)-1-i)) }
