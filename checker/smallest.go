package checker

import "slices"

// smallest reduces non-linearizable steps to a minimal non-linearizable subset, as far as the budget allows.
//
// It removes only what cannot create a violation: a list, a whole instance, or a write that no remaining list may have
// seen. So the subset proves that the full history is not linearizable.
func smallest(steps []step, b *budget) []step {
	try := func(fewer []step) bool {
		if search(fewer, b) != unordered {
			return false
		}
		steps = fewer
		return true
	}
	afford := func() bool { // an attempt goes over all steps, even if it needs no search
		b.steps -= len(steps)
		return b.spend()
	}
	for progress := true; progress; {
		progress = false
		for size := len(steps) / 2; size > 0; size /= 2 {
			for from := 0; from < len(steps) && afford(); {
				to := min(from+size, len(steps))
				fewer := thinned(steps, from, to)
				if gone := len(steps) - len(fewer); gone > 0 && try(fewer) {
					to, progress = to-gone, true
				}
				from = to
			}
		}
		for _, key := range keysOf(steps) {
			if !afford() {
				return steps
			}
			fewer := slices.DeleteFunc(slices.Clone(steps), func(s step) bool { return s.write.Key() == key })
			for i := range fewer {
				fewer[i].listing = fewer[i].listing.Without(key)
			}
			progress = try(fewer) || progress
		}
	}
	return steps
}

// thinned returns the steps without the lists in steps[from:to], and without the writes there that no other list may
// have seen.
func thinned(steps []step, from, to int) (fewer []step) {
	others := slices.Concat(steps[:from], steps[to:])
	writes, seen := writesIn(steps), map[*step]bool{}
	for key, on := range writes {
		for _, s := range observationsOf(others, key) {
			causes, _ := on.explain(s)
			if len(causes) == 0 && s.shows != "" { // without its write, a stale list would look made up
				seen[on.lastShowing(s)] = true
			}
			for _, w := range causes {
				seen[w] = true
			}
		}
	}
	for i, s := range steps {
		if i < from || i >= to || !s.reads && (seen[&steps[i]] || writes[s.write.Key()].updated) {
			fewer = append(fewer, s)
		}
	}
	return fewer
}
