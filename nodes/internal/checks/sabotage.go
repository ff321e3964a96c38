package checks

import (
	"slices"

	"muster/nodes/defect"
	"muster/nodes/imitation"
)

// Sabotaged reports whether a defect is on, or has been. A failpoint that only sets a behaviour of package
// imitation does not count.
func Sabotaged() bool {
	return slices.ContainsFunc(defect.Listed(), func(name defect.Name) bool {
		return !slices.Contains(imitation.Nacos(), imitation.Behaviour(name))
	})
}
