package allowed

import (
	"slices"

	"muster/internal/base/facts"
	"muster/model"
)

// Disabled reports whether any write disabled the instance, or registered it as unhealthy.
func Disabled(actions []facts.Action) bool {
	return slices.ContainsFunc(actions, func(a facts.Action) bool {
		return a.Call == model.Update && !a.Instance.Enabled ||
			a.Call == model.Register && !(a.Instance.Enabled && a.Instance.Healthy)
	})
}
