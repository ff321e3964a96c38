package measure

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"muster/checker/history"
	"muster/checker/internal/conclude"
	"muster/checker/internal/exercise"
	"muster/checker/verdict"
	"muster/model/words"
)

// Objectives are a user's limits on the impacts of a run; [ImpactMeaning] defines each by its key. A property asks
// whether the registry kept its promise. An objective asks whether that was good enough, so nothing excuses a miss. A
// nil field sets no limit.
type Objectives struct {
	DeadListed        *time.Duration `json:"dead_listed_ns,omitempty"`
	DeadHealthy       *time.Duration `json:"dead_healthy_ns,omitempty"`
	UnreachableListed *time.Duration `json:"unreachable_listed_ns,omitempty"`
	LiveMissing       *time.Duration `json:"live_missing_ns,omitempty"`
	LiveUnhealthy     *time.Duration `json:"live_unhealthy_ns,omitempty"`
	ListedTwice       *time.Duration `json:"listed_twice_ns,omitempty"`
	EmptyLists        *int           `json:"empty_lists,omitempty"`
	ChangeDelay       *time.Duration `json:"change_delay_ns,omitempty"`
	WriteOutage       *time.Duration `json:"write_outage_ns,omitempty"`
	ReadOutage        *time.Duration `json:"read_outage_ns,omitempty"`
	WriteLatency      *time.Duration `json:"write_latency_ns,omitempty"`
	ReadLatency       *time.Duration `json:"read_latency_ns,omitempty"`
	FailedCalls       *int           `json:"failed_calls,omitempty"`
	RequestOutage     *time.Duration `json:"request_outage_ns,omitempty"`
	RequestLatency    *time.Duration `json:"request_latency_ns,omitempty"`
	FailedHeartbeats  *int           `json:"failed_heartbeats,omitempty"`
	ClientsAtNode     *int           `json:"clients_at_node,omitempty"`
	Elections         *int           `json:"elections,omitempty"`
	Leaderless        *time.Duration `json:"leaderless_ns,omitempty"`
}

// ZoneObjectives are objectives that cover only the clients and the nodes of one zone, or only the Subscribers.
type ZoneObjectives struct {
	Zone   string     `json:"zone"`
	Limits Objectives `json:"limits" example:"{write_outage: 5s}"`
}

// field returns the field that limits an impact. The result is not valid for an unknown name.
func (o *Objectives) field(name verdict.Property) reflect.Value {
	all := reflect.ValueOf(o).Elem()
	for i := range all.NumField() {
		key, _, _ := strings.Cut(all.Type().Field(i).Tag.Get("json"), ",")
		if strings.TrimSuffix(key, "_ns") == string(name) {
			return all.Field(i)
		}
	}
	return reflect.Value{}
}

// Limit returns the limit on an impact, in the impact's unit, and whether there is one.
func (o Objectives) Limit(name verdict.Property) (limit float64, set bool) {
	field := o.field(name)
	if !field.IsValid() || field.IsNil() {
		return 0, false
	}
	if d, isTime := field.Interface().(*time.Duration); isTime {
		return milliseconds(*d), true
	}
	return float64(field.Elem().Int()), true
}

// Only returns the objectives without all but the named one, which need not be among them.
func (o Objectives) Only(name verdict.Property) (only Objectives) {
	if field := o.field(name); field.IsValid() {
		only.field(name).Set(field)
	}
	return only
}

// Loosened returns the objectives with those of other that they lack, or that allow more.
func (o Objectives) Loosened(other Objectives) Objectives {
	for _, name := range ImpactNames() {
		own, isSet := o.Limit(name)
		if limit, exists := other.Limit(name); exists && (!isSet || limit > own) {
			o.field(name).Set(other.field(name))
		}
	}
	return o
}

// Judge compares the impact with a limit in its unit. name is the kind's own, or that for one zone.
func (k impactKind) Judge(in history.Input, name verdict.Property, limit float64) verdict.Verdict {
	bound := verdict.FormatImpact(limit, k.Unit)
	if k.Unit == verdict.UnitTime {
		bound = words.Bound(fromMilliseconds(limit))
	}
	v := verdict.Verdict{
		Property: name, Objective: &verdict.Objective{Limit: limit, Unit: k.Unit},
		Guarantee: fmt.Sprintf("%s is at most %s. No fault allows a higher value.",
			words.Capitalized(ImpactMeaning(name)), bound),
	}
	impact, why := k.of(in, name)
	if why.Exists() {
		return conclude.UndecidedBy(v, why)
	}
	if why := beyondReach(in, k.Name, limit); why.Exists() && impact.Value <= limit {
		return conclude.UndecidedBy(v, why)
	}
	v.Objective.Measured = &impact.Impact
	measured := fmt.Sprintf("%s, for a limit of %s", impact.Impact, bound)
	looksEqual := verdict.FormatImpact(impact.Value, k.Unit) == verdict.FormatImpact(limit, k.Unit)
	if impact.Value > limit && looksEqual && !impact.NeverRecovered {
		measured = fmt.Sprintf("%s, for a limit of %s", words.Bound(fromMilliseconds(impact.Value)), bound)
	}
	if impact.Worst != nil {
		measured, v.Evidence = measured+": "+impact.Worst.Text, []verdict.Evidence{*impact.Worst}
	}
	var lacking conclude.Doubt
	if needs := evidence[k.Name]; needs != nil {
		lacking = needs(in, impact)
	}
	switch unobserved, isUnobserved := k.unobserved(in, name); {
	case impact.Value > limit:
		return conclude.Violated(v, verdict.CauseOverLimit, "%s", measured)
	case in.Run.Interrupted != "":
		return conclude.Undecided(v, verdict.CauseInterrupted, "the run was interrupted; until then, %s", measured)
	case lacking.Exists():
		v.Objective.Measured = nil
		return conclude.UndecidedBy(v, lacking)
	case isUnobserved:
		return conclude.Undecided(v, verdict.CauseUnobserved, "%s; %s", unobserved, adviceOnUnobserved(in))
	case impact.UpTo > limit:
		remedy := "set load.steady_calls.roaming_interval to 250ms"
		if load, _ := in.Load(); load.Variety.QuietFor > 0 {
			remedy = "remove load.variety.quiet_for, since no client calls in that phase"
		}
		return conclude.Undecided(v, verdict.CauseLoadStopped, "%s; to decide it, %s", measured, remedy)
	case impact.AtLeast && slices.Contains(ofOutages, k.Name):
		return conclude.Undecided(v, verdict.CauseLoadStopped, "%s; to decide it, make clients call through each "+
			"fault and its recovery: leave out lasts and load.steady_calls", measured)
	case impact.AtLeast:
		return conclude.Undecided(v, verdict.CauseTooShort, "%s; to decide it, raise lasts or leave it out", measured)
	}
	v = exercise.WithSkipped(in.Plan, conclude.Holds(v, "%s", measured))
	return conclude.Without(v, unmeasuredPart(in, k.Name))
}
