package checker

import (
	"muster/checker/internal/incident"
	"muster/checker/verdict"
)

// Incidents returns the incidents of some verdicts, the worst kind first. One that violates several properties appears
// once. A late incident is part of a stuck one at the same viewers and time, since these have not recovered.
func Incidents(verdicts []verdict.Verdict) (all []verdict.Incident) {
	for _, v := range verdicts {
		all = append(all, v.Incidents...)
	}
	return incident.WithoutFalseRecoveries(incident.Group(all))
}
