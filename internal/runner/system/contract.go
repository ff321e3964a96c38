package system

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/system/storecase"
	"muster/model/run"
	"muster/model/words"
	"muster/registries"
)

// Contract says what a system can do, what it promises, and how long it takes.
type Contract struct {
	Can    Capabilities
	Timers Timers
	// Design says what the system guarantees. Read its times from Timers.
	Design registries.Promises
	// Properties are those by which the system is judged under faults.
	Properties []verdict.Property
	// Unpromised names the properties by which it is never judged, unless a scenario file expects them.
	Unpromised []string
	// Weaknesses are the tolerances that its design needs. Tolerances, if not empty, replace them.
	Weaknesses *run.Weaknesses
	Tolerances []string
	Traits     *run.Traits
	// Triggers are those of its known bugs. Searches leave them out, unless DrawsTriggers is set.
	Triggers      []registries.Trigger
	DrawsTriggers bool
}

// HasWeakness reports whether the system's design needs a tolerance in every run.
func (c Contract) HasWeakness(tolerance verdict.Tolerance) bool {
	if len(c.Tolerances) > 0 || c.Weaknesses == nil {
		return slices.Contains(c.Tolerances, string(tolerance))
	}
	return slices.Contains(c.Weaknesses.Always, string(tolerance))
}

// Avoids reports whether searches leave out a condition.
func (c Contract) Avoids(condition registries.Condition) bool {
	triggers := func(t registries.Trigger) bool { return t.Condition == condition }
	return !c.DrawsTriggers && slices.ContainsFunc(c.Triggers, triggers)
}

// TriggerNote says what a search does with the triggers of the system's known bugs. It is empty if there are none.
func (d Description) TriggerNote() string {
	var all []string
	for _, t := range d.Triggers {
		if t.Settings == nil || d.Server.Settings.File == "" { // an operator's settings stay as they are
			all = append(all, fmt.Sprintf("%s (%s)", t.Condition, t.Bug))
		}
	}
	switch {
	case len(all) == 0 || d.Clients.Applications.Any(): // their cases have none
		return ""
	case d.DrawsTriggers:
		return "a failure may be a known bug, because cases may have " + words.ListOf(all)
	}
	return "left out, because they trigger known bugs: " + strings.Join(all, ", ") + "; --known-triggers adds them"
}

// triggersOf returns the triggers of the bugs that a version of a registry may have.
func triggersOf(facts registries.Facts, version string) []registries.Trigger {
	return slices.DeleteFunc(slices.Clone(facts.Triggers), func(t registries.Trigger) bool {
		return t.Fixed != nil && t.Fixed(version)
	})
}

// Promises reports whether the system is judged by a property under faults.
func (c Contract) Promises(property verdict.Property) bool {
	return slices.Contains(c.Properties, property)
}

// WhyUnpromised returns the reason why the catalog and searches do not judge the system by a property.
func (d Description) WhyUnpromised() string {
	if d.Server.Is(KindFile) {
		return d.Server.Name + " does not promise it"
	}
	return "muster knows of no such promise by " + d.Server.Name
}

// promisedBy returns Contract.Properties for a registry.
func promisedBy(facts registries.Facts) []verdict.Property {
	return slices.DeleteFunc(slices.Clone(checker.Properties), func(p verdict.Property) bool {
		return !promises(facts, p)
	})
}

// promises reports whether a registry is judged by a property under faults.
func promises(facts registries.Facts, property verdict.Property) bool {
	if slices.Contains(facts.Unpromised, string(property)) {
		return false
	}
	if facts.Store != nil && slices.Contains(storecase.Properties(*facts.Store), property) {
		return true
	}
	switch promises := facts.Promises; property {
	case verdict.OneLeader:
		return promises.Terms
	case verdict.Pushed:
		return !promises.NoWatch // without a promised time, only wrong and stuck subscribers count
	case verdict.NoLoss, verdict.NoGhost, verdict.AsWritten, verdict.Available:
		return promises.Agrees
	case verdict.Converged:
		return promises.Agrees || promises.Reconciles
	case verdict.Kept:
		return promises.Agrees && !promises.MayOmit
	case verdict.Spread:
		return promises.Agrees && !promises.MayLag
	case verdict.MonotonicReads:
		return promises.Sessions
	case verdict.Expiry:
		return !promises.Preserves
	case verdict.Durable:
		return promises.Persistent
	case verdict.Unblocked:
		return facts.Guest != nil
	case verdict.Linearizable:
		return promises.Persistent && promises.Linearizable
	}
	return property == verdict.Scoped || property == verdict.Exercised
}
