package plots

import (
	"fmt"
	"slices"
	"time"
)

// Second counts the outcomes of the operations invoked in one second.
type Second struct {
	// At is the start of the second.
	At                time.Duration
	OK, Fail, Unknown int
}

// Outage is a period in which no operation of a kind succeeded.
type Outage struct{ From, Until time.Duration }

// Available is the availability of one kind of operation.
type Available struct {
	Kind    string
	Seconds []Second
	Outages []Outage
}

// longRun is the length from which a second is narrower than a pixel. Pictures then omit what could not be seen.
const longRun = 15 * time.Minute

// summed adds up seconds, which are in order, into periods of a length.
func summed(seconds []Second, length time.Duration) (sums []Second) {
	for _, s := range seconds {
		if at := s.At.Truncate(length); len(sums) == 0 || sums[len(sums)-1].At != at {
			sums = append(sums, Second{At: at})
		}
		sum := &sums[len(sums)-1]
		sum.OK, sum.Fail, sum.Unknown = sum.OK+s.OK, sum.Fail+s.Fail, sum.Unknown+s.Unknown
	}
	return sums
}

// Availability shows, second by second, which share of the operations succeeded, and marks the outages. In a long run
// each bar covers several seconds.
func Availability(t Timeline, kinds []Available) Picture {
	width, period := time.Second, "second"
	if t.length() > longRun {
		width = (t.length()/longRun + 1) * time.Second
		period = fmt.Sprintf("%.0f seconds", width.Seconds())
	}
	var panels []*panel
	for _, kind := range kinds {
		p := t.panel(kind.Kind, 74)
		p.plot.Y.Min, p.plot.Y.Max = 0, 118
		p.plot.Y.Tick.Marker = ticker(percents)
		bars := make([][]span, len(outcomes))
		sums := summed(kind.Seconds, width)
		for _, second := range sums {
			total := float64(second.OK + second.Fail + second.Unknown)
			if total == 0 {
				continue
			}
			base := 0.0
			for i, count := range []int{second.OK, second.Fail, second.Unknown} {
				share := 100 * float64(count) / total
				if share > 0 {
					// Leave a gap between bars.
					from := second.At.Seconds()
					bars[i] = append(bars[i], span{from + 0.04, from + width.Seconds() - 0.04, base, base + share, ""})
				}
				base += share
			}
		}
		p.plot.Add(gridlines{horizontal: true})
		for i, look := range outcomes {
			if len(bars[i]) == 0 {
				continue
			}
			h := look.hue
			if look.outcome == OK {
				h = calm // muted, so that failures stand out
			}
			p.plot.Add(spans{boxes: bars[i], hue: h})
			p.legend = append(p.legend, entry{look.label, h, block})
		}
		if idle := idleSpans(sums, width, t.length()); len(idle) > 0 {
			p.plot.Add(spans{boxes: idle, hue: absent})
			p.legend = append(p.legend, entry{"no calls", absent, block})
		}
		var outages []span
		for _, o := range kind.Outages {
			outages = append(outages, span{o.From.Seconds(), o.Until.Seconds(), 103, 116, ""})
		}
		if len(outages) > 0 {
			p.plot.Add(spans{boxes: outages, hue: outage})
			p.legend = append(p.legend, entry{"none succeeded", outage, block})
		}
		panels = append(panels, p)
	}
	return render("availability", "Whether clients were served",
		"The share of the operations invoked in each "+period+" that succeeded, failed or had an unknown outcome; "+
			"grey means that nobody called. The bar on top marks the periods in which none succeeded at any node that "+
			"was tried.",
		newFaultLabels(t), panels...)
}

// idleSpans returns the boxes between some sums. They are as high as a full bar, because a low one reads as an outage.
func idleSpans(sums []Second, width, end time.Duration) (idle []span) {
	var from time.Duration
	for _, s := range append(slices.Clip(sums), Second{At: end, OK: 1}) {
		if s.OK+s.Fail+s.Unknown == 0 {
			continue
		}
		if from < s.At {
			idle = append(idle, span{from.Seconds(), s.At.Seconds(), 0, 100, ""})
		}
		from = s.At + width
	}
	return idle
}
