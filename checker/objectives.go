package checker

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"muster/internal/base/words"
)

// Objectives are a user's limits on the impacts of a run; [ImpactMeaning] defines each by its key. A property asks
// whether the registry kept its promise. An objective asks whether that was good enough, so nothing excuses a miss. A
// nil field sets no limit.
type Objectives struct {
	DeadListed       *time.Duration `json:"dead_listed_ns,omitempty"`
	DeadHealthy      *time.Duration `json:"dead_healthy_ns,omitempty"`
	LiveMissing      *time.Duration `json:"live_missing_ns,omitempty"`
	LiveUnhealthy    *time.Duration `json:"live_unhealthy_ns,omitempty"`
	ListedTwice      *time.Duration `json:"listed_twice_ns,omitempty"`
	EmptyLists       *int           `json:"empty_lists,omitempty"`
	ChangeDelay      *time.Duration `json:"change_delay_ns,omitempty"`
	WriteOutage      *time.Duration `json:"write_outage_ns,omitempty"`
	ReadOutage       *time.Duration `json:"read_outage_ns,omitempty"`
	WriteLatency     *time.Duration `json:"write_latency_ns,omitempty"`
	ReadLatency      *time.Duration `json:"read_latency_ns,omitempty"`
	FailedCalls      *int           `json:"failed_calls,omitempty"`
	FailedHeartbeats *int           `json:"failed_heartbeats,omitempty"`
	ClientsAtNode    *int           `json:"clients_at_node,omitempty"`
	Elections        *int           `json:"elections,omitempty"`
	Leaderless       *time.Duration `json:"leaderless_ns,omitempty"`
}

// field returns the field that limits an impact. The result is not valid for an unknown name.
func (o *Objectives) field(name Property) reflect.Value {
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
func (o Objectives) Limit(name Property) (limit float64, set bool) {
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
func (o Objectives) Only(name Property) (only Objectives) {
	if field := o.field(name); field.IsValid() {
		only.field(name).Set(field)
	}
	return only
}

// Objective is the part of a Verdict that only objectives have.
type Objective struct {
	// Limit is the highest value that meets the objective. Unit is that of the Impact.
	Limit float64 `json:"limit"`
	Unit  string  `json:"unit"`
	// Measured is nil if the run could not show the impact.
	Measured *Impact `json:"measured,omitempty"`
}

func (k impactKind) judge(in runInput, limit float64) Verdict {
	bound := FormatImpact(limit, k.unit)
	if k.unit == unitTime {
		bound = words.Bound(fromMilliseconds(limit))
	}
	v := Verdict{
		Property: k.name, Objective: &Objective{Limit: limit, Unit: k.unit},
		Guarantee: fmt.Sprintf("%s is at most %s. Nothing excuses a higher value.",
			words.Capitalized(k.meaning), bound),
	}
	impact, why := k.of(in)
	if why.exists() {
		return v.undecidedBy(why)
	}
	v.Objective.Measured = &impact
	measured := fmt.Sprintf("%s, for a limit of %s", impact, bound)
	if impact.Value > limit && FormatImpact(impact.Value, k.unit) == FormatImpact(limit, k.unit) {
		measured = fmt.Sprintf("%s, for a limit of %s", words.Bound(fromMilliseconds(impact.Value)), bound)
	}
	if impact.Worst != nil {
		measured, v.Evidence = measured+": "+impact.Worst.Text, []Evidence{*impact.Worst}
	}
	switch {
	case impact.Value > limit:
		return v.violated(CauseOverLimit, "%s", measured)
	case in.Run.Interrupted != "":
		return v.undecided(CauseInterrupted, "the run was interrupted; until then, %s", measured)
	case impact.AtLeast && slices.Contains([]Property{"write_outage", "read_outage"}, k.name):
		return v.undecided(CauseLoadStopped, "%s; to decide it, make clients call through each fault and its "+
			"recovery, with load.operations_per_second, load.stop and lasts", measured)
	case impact.AtLeast:
		return v.undecided(CauseTooShort, "%s; to decide it, raise lasts", measured)
	}
	v = withSkipped(in.Plan, v.holds("%s", measured))
	if lists := in.followed(); strings.HasPrefix(string(k.name), "dead_") && lists.Deaths+lists.ServersDown == 0 {
		return v.without(doubtf(CauseNothingToJudge,
			"no client died, so only deregistrations count; see load.silences"))
	}
	return v
}
