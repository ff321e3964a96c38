package plots

import (
	"cmp"
	"math"
	"slices"
	"time"

	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
)

// This file draws the offsets of wrong clocks in an overview.

// clockHeight is that of a clock's row, whose middle is true time.
const clockHeight vg.Length = 27

// maxClockRows limits the clocks in an overview. The picture of Clocks has all.
const maxClockRows = 7

// clockRows returns a row for each clock that was ever wrong.
func (o Overview) clockRows() (rows []overviewRow) {
	for _, c := range o.Clocks {
		isWrong := slices.ContainsFunc(c.Samples, func(s Offset) bool { return s.Offset != 0 })
		if isWrong && len(rows) < maxClockRows {
			rows = append(rows, overviewRow{
				name: c.Machine + " clock", minor: true, height: clockHeight,
				draw: func(s strip) { s.offsets(c.Samples) },
			})
		}
	}
	return rows
}

// offsets draws a clock above the middle while it is ahead, and below while it is behind. The scale is logarithmic,
// because one clock may be off by a second and then by a day.
func (s strip) offsets(samples []Offset) {
	var largest time.Duration
	for _, sample := range samples {
		largest = max(largest, sample.Offset.Abs())
	}
	s.bar(absent.faded(0.6), 0, s.sheet.length())
	middle := s.Center().Y
	unit := min(time.Second, largest).Seconds()
	heightOf := func(offset time.Duration) vg.Length {
		share := math.Log1p(offset.Abs().Seconds()/unit) / math.Log1p(largest.Seconds()/unit)
		return middle + vg.Length(math.Copysign(share, float64(offset)))*s.Size().Y/2
	}
	outline := []vg.Point{{X: s.sheet.scale.x(samples[0].At), Y: middle}}
	for _, sample := range samples {
		corner := vg.Point{X: s.sheet.scale.x(sample.At), Y: heightOf(sample.Offset)}
		if last := outline[len(outline)-1]; corner.Y != last.Y {
			outline = append(outline, vg.Point{X: corner.X, Y: last.Y}, corner)
		}
	}
	outline = append(outline, vg.Point{X: s.Max.X, Y: outline[len(outline)-1].Y}, vg.Point{X: s.Max.X, Y: middle})
	s.FillPolygon(faultClock.faded(0.55), outline)
	s.StrokeLine2(draw.LineStyle{Color: quiet.solid(), Width: 0.6}, s.Min.X, middle, s.Max.X, middle)
	s.labelOffsets(samples)
}

// labelOffsets writes the largest offset of each period in which the clock was ahead or behind into the row's empty
// half, as far as there is room.
func (s strip) labelOffsets(samples []Offset) {
	free := s.Min.X
	previous := ""
	for len(samples) > 0 {
		first := samples[0]
		largest := first.Offset
		sameSide := func(o Offset) bool {
			return cmp.Compare(o.Offset, 0) == cmp.Compare(first.Offset, 0)
		}
		for ; len(samples) > 0 && sameSide(samples[0]); samples = samples[1:] {
			if samples[0].Offset.Abs() > largest.Abs() {
				largest = samples[0].Offset
			}
		}
		label := signed(largest)
		if (largest - first.Offset).Abs() > largest.Abs()/100 {
			label = "up to " + label
		}
		left := min(s.sheet.scale.x(first.At)+2, s.Max.X-widthOf(label))
		isRepeated := label == previous && left < free+widthOf(label)
		if isRepeated { // a clock that is toggled
			free = max(free, left)
		}
		if largest == 0 || left < free || isRepeated {
			continue
		}
		half := s
		if largest > 0 {
			half.Max.Y = s.Center().Y - 1
		} else {
			half.Min.Y = s.Center().Y
		}
		half.write(ink, label, left, s.Max.X+1)
		free = left + widthOf(label) + 4
		previous = label
	}
}
