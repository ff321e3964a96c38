package exercise

import (
	"cmp"
	"fmt"
	"time"

	"muster/checker/history"
	"muster/model/run"
	"muster/model/words"
)

// examineClocks follows the clocks that the stage's polls have read. It confirms a fault that has moved all its clocks.
// A step counts only if it is on time, and reaches half of the planned offset. A time server ends the fault if it
// moves a clock back.
func examineClocks(in history.Input, s run.Injection, during period) (found finding) {
	for _, node := range s.Machines {
		var before, moved, back time.Duration
		wasRead := false
		for _, e := range in.Events {
			if e.Name != run.EventClockRead || e.Machine != node || e.T >= during.To {
				continue
			}
			switch offset := time.Duration(e.Number("offset_ms")) * time.Millisecond; {
			case e.T <= s.At:
				before = offset
				wasRead = true
			case isAsPlanned(s, offset-before):
				if moved == 0 && s.Offset != 0 && s.Period == 0 && e.T > during.From+in.Bounds.Sync {
					late := fmt.Sprintf("began late: the clock of %s moved only at %s", node, words.Tenths(e.T))
					found.shortfall = cmp.Or(found.shortfall, late)
				}
				moved = offset - before
			case moved != 0 && s.Period == 0:
				back = cmp.Or(back, e.T)
			}
		}
		if !wasRead || moved == 0 {
			return finding{}
		}
		found.confirmation = fmt.Sprintf("the clock of %s moved by %s", node,
			words.Duration(moved.Abs().Round(time.Second)))
		if back != 0 {
			found.shortfall = cmp.Or(found.shortfall, during.shortfall("the clock of "+node+" was back", back))
		}
		if len(s.Machines) == 1 {
			found.endedAt = back
		}
	}
	return found
}

// isAsPlanned reports whether a clock has moved as far as a fault should have moved it.
func isAsPlanned(s run.Injection, moved time.Duration) bool {
	isStep := s.Offset != 0 && s.Period == 0
	return moved.Abs() >= run.ClockResolution && (!isStep || float64(moved)/float64(s.Offset) >= 0.5)
}
