package reports

import "muster/checker/verdict"

// violation shows why a history has no valid order.
type violation struct {
	Property  verdict.Property
	Conflicts []shownConflict
}

// violations returns the conflicts of the evidence.
func (s *shownRun) violations() (all []violation) {
	for _, v := range s.byUrgency() {
		shown := violation{Property: v.Property}
		for _, e := range v.Evidence {
			if e.Conflict != nil {
				shown.Conflicts = append(shown.Conflicts, showConflict(e))
			}
		}
		if len(shown.Conflicts) > 0 {
			all = append(all, shown)
		}
	}
	return all
}
