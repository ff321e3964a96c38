package facts

import (
	"regexp"
	"slices"
	"time"

	"muster/model/run"
)

// FaultsByEffect splits a plan's faults into effective ones, and idle ones that had no effect or were skipped. Steps
// that undo or prepare a fault are in neither list. The exception is a skipped restart in a plan without faults: it is
// meant as a fault, but stops no node.
func FaultsByEffect(plan run.Plan) (effective, idle []run.Injection) {
	hasFault := slices.ContainsFunc(plan.Injections, run.Injection.Harms)
	for _, s := range plan.Injections {
		switch loneRestart := !hasFault && s.Kind.HasOnly(run.Boots) && s.Skipped != ""; {
		case !s.Harms() && !loneRestart:
		case s.Skipped == "" && s.HadEffect:
			effective = append(effective, s)
		default:
			idle = append(idle, s)
		}
	}
	return effective, idle
}

// RecordsEffects reports whether a run's plan.json says for certain which faults took effect. It does not if a user's
// commands injected them, or if the run is unfinished: a fault's effect is recorded only when it ends.
func RecordsEffects(r run.Run) bool {
	return r.Options[run.OptionCommands] == "" && r.Ending().Kind != run.Unfinished
}

// InForce returns when a fault was in force. One that was never undone ends at Never.
func InForce(s run.Injection) Span {
	if s.Until == 0 && s.Kind.Lasts() {
		return Span{From: s.At, To: Never}
	}
	return Span{From: s.At, To: max(s.At, s.Until)}
}

// Unsupported reports whether a step was skipped because the stage has no means to inject it.
func Unsupported(s run.Injection) bool { return s.SkipCause == run.SkipUnsupported }

// NacosRestart is how long a node that imitates Nacos takes to restart (node/restartsLikeJava).
const NacosRestart = 10 * time.Second

// HitsNode reports whether a fault affects a machine other than those of the clients and the applications.
func HitsNode(r run.Run, s run.Injection) bool {
	return slices.ContainsFunc(s.Machines, func(name string) bool {
		return !slices.ContainsFunc(r.Machines, func(m run.Machine) bool {
			isClient := m.Role == "workload" || m.IsApplication()
			return m.Name == name && isClient
		})
	})
}

// SearchedScenario is the name of the scenarios whose plans a search has drawn, also in the files that it saves.
const SearchedScenario = "explored"

// IsSearched reports whether a name is that of a scenario from a search or a comparison, also after shrinking.
func IsSearched(name string) bool { return searchedName.MatchString(name) }

var searchedName = regexp.MustCompile(`^(` + SearchedScenario + `|case-[0-9a-f]{8})(-shrunk|-reduced)*$`)
