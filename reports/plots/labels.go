package plots

import (
	"slices"
	"time"

	"gonum.org/v1/plot/vg"
)

// timeScale maps the moments of a run to horizontal positions.
type timeScale struct {
	left, right vg.Length
	length      time.Duration
}

func (s timeScale) x(at time.Duration) vg.Length {
	return s.left + (s.right-s.left)*vg.Length(min(max(at, 0), s.length))/vg.Length(s.length)
}

// placedLabel holds the horizontal positions of a window's box and text.
type placedLabel struct {
	window      Window
	left, right vg.Length
	text        vg.Length
	from, until vg.Length // the extent of box and text together
}

// over places a label at the start of its window, or as far left of it as the text needs.
func (s timeScale) over(w Window) placedLabel {
	left, right, extent := s.x(w.From), s.x(w.Until), widthOf(w.Label)+4
	text := max(s.left, min(left+5, s.right-extent))
	return placedLabel{w, left, right, text, min(left, text), max(right, min(text+extent, s.right))}
}

// beside places a label to the right of a mark with the given radius, or else to its left.
func (s timeScale) beside(w Window, radius vg.Length) placedLabel {
	left, right, extent := s.x(w.From)-radius, s.x(w.From)+radius, widthOf(w.Label)+4
	if right+extent > s.right && left-extent >= s.left {
		return placedLabel{w, left, right, left - extent, left - extent, right}
	}
	return placedLabel{w, left, right, right + 3, left, min(right+extent, s.right)}
}

// bare returns the label without room for its text.
func (l placedLabel) bare() placedLabel {
	l.from, l.until, l.text = l.left, l.right, l.right
	return l
}

// stack puts each label into the first row in which it overlaps no other. crowded are the labels that would need more
// than the given number of rows.
func stack(labels []placedLabel, maximum int) (rows [][]placedLabel, crowded []placedLabel) {
	for _, label := range labels {
		overlaps := func(other placedLabel) bool { return label.from < other.until && other.from < label.until }
		free := slices.IndexFunc(rows, func(row []placedLabel) bool { return !slices.ContainsFunc(row, overlaps) })
		switch {
		case free >= 0:
			rows[free] = append(rows[free], label)
		case len(rows) < maximum:
			rows = append(rows, []placedLabel{label})
		default:
			crowded = append(crowded, label)
		}
	}
	return rows, crowded
}
