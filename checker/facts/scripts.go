package facts

import (
	"math"
	"slices"
	"time"

	"muster/model"
)

// AmbiguousScripts reports whether scripts use instances in a way that the checkers do not model: a service with both
// kinds of instance, a connection whose registrations replace each other, or one ephemeral address that two live
// clients hold, one of them over a connection.
func AmbiguousScripts(scripts []model.Scripted) bool {
	for i, a := range scripts {
		from, until := holding(a)
		if from == until {
			continue
		}
		if a.Ephemeral && a.Protocol == model.GRPC && slices.ContainsFunc(a.Actions, func(action model.Action) bool {
			return action.Do == model.Register && action.Every > 0
		}) {
			return true
		}
		for _, b := range scripts[:i] {
			otherFrom, otherUntil := holding(b)
			twice := a.Ephemeral && a.Number == b.Number && a.Owner == b.Owner && from < otherUntil &&
				otherFrom < until && (a.Protocol == model.GRPC || b.Protocol == model.GRPC)
			if a.Service == b.Service && b.Ephemeral && twice {
				return true
			}
		}
	}
	return MixesKinds(scripts)
}

// MixesKinds reports whether scripts register both ephemeral and persistent instances in one service.
func MixesKinds(scripts []model.Scripted) bool {
	ephemeral := map[string]bool{}
	for _, script := range scripts {
		if from, until := holding(script); from != until {
			if other, found := ephemeral[script.Service]; found && other != script.Ephemeral {
				return true
			}
			ephemeral[script.Service] = script.Ephemeral
		}
	}
	return false
}

// silentLease is how long a node with the default timers may list the instance of a silent client.
const silentLease = 38 * time.Second

// holding returns when a script first registers, and when its instance is gone. Both are 0 if it registers nothing.
func holding(script model.Scripted) (from, until time.Duration) {
	for _, action := range script.Actions {
		switch {
		case action.Do == model.Register && until == 0:
			from, until = action.At, math.MaxInt64
		case action.Do == model.Register:
			until = math.MaxInt64
		case action.Do == model.ClientSilent && (script.Protocol != model.GRPC || !action.HangUp):
			until = min(until, action.At+silentLease)
		case until > 0 && (action.Do == model.Deregister || action.Do == model.ClientSilent):
			until = action.At
		}
	}
	return from, until
}
