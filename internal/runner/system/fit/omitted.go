package fit

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/history"
	"muster/checker/verdict"
	"muster/internal/runner/system"
	"muster/model"
	"muster/model/run"
	"muster/scenarios"
)

// reasons says why a step of fitting leaves something out. The keys are the names of properties, conditions and fields.
// The empty key has the reason for all others.
type reasons map[string]string

// omitted compares a scenario before and after a step of fitting, and returns what the step left out. The steps do not
// report their own omissions, so a new rule in a step cannot remove anything unnoticed.
func omitted(before, after scenarios.Scenario, why reasons) (all []run.Omission) {
	add := func(kind run.OmissionKind, what, field string) {
		// The faults are what a user chooses a built-in scenario for.
		ofPlan := field == "plan" || field == fieldRoles
		all = append(all, run.Omission{
			Kind: kind, What: what, Why: cmp.Or(why[what], why[field], why[""]),
			OfDefault: !ofPlan && before.IsDefault(field),
		})
	}
	for _, property := range checker.Properties {
		_, expected := before.Expect[property]
		if _, still := after.Expect[property]; expected && !still {
			add(run.NotChecked, string(property), "expect")
		}
	}
	for _, condition := range before.Sometimes {
		if !slices.Contains(after.Sometimes, condition) {
			add(run.NotRequired, string(condition), "sometimes")
		}
	}
	for _, kind := range before.Plan.Kinds() {
		if !slices.Contains(after.Plan.Kinds(), kind) {
			add(run.NotInjected, string(kind), "plan")
		}
	}
	lost := lostFields(before, after)
	for _, field := range lostVariety(before.Load.Variety, after.Load.Variety) {
		add(run.NotApplied, field, fieldVariety)
	}
	for _, field := range slices.Sorted(maps.Keys(lost)) {
		if lost[field] {
			add(run.NotApplied, field, field)
		}
	}
	return all
}

// The fields that have reasons of their own.
const (
	fieldPersistent  = "load.persistent_clients"
	fieldReadModes   = "load.read_modes"
	fieldHeartbeats  = "load.heartbeat_interval"
	fieldVariety     = "load.variety"
	fieldSubscribers = "load.subscribers"
	fieldCompaction  = "load.compact_interval"
	fieldAsNacos     = "cluster.as_nacos"
	fieldStartWithin = "cluster.start_within"
	fieldUnevenLinks = "cluster.uneven_links"
	fieldTimeout     = "load.timeout"
	fieldRandomNodes = "load.random_nodes"
	fieldRoaming     = "load.variety.roaming"
	fieldRoles       = "the roles leader and follower"

	fieldConnectTimeout     = "load.connect_timeout"
	fieldEphemeralReadModes = "load.ephemeral_read_modes"
)

// lostFields reports, for each field that fitting may change, whether it was set and is no longer in force.
func lostFields(before, after scenarios.Scenario) map[string]bool {
	was, is := before.Cluster, after.Cluster
	return map[string]bool{
		fieldPersistent:  after.Load.PersistentClients < before.Load.PersistentClients,
		fieldReadModes:   after.Load.PersistentClients > 0 && asksLeader(before) && !asksLeader(after),
		fieldHeartbeats:  before.Load.EphemeralClients > 0 && after.Load.BeatInterval != before.Load.BeatInterval,
		fieldCompaction:  after.Load.CompactInterval < before.Load.CompactInterval,
		fieldSubscribers: after.Load.Subscribers < before.Load.Subscribers,
		fieldRandomNodes: before.Load.RandomNodes && !after.Load.RandomNodes,
		fieldRoles:       AimsAtRoles(before) && !AimsAtRoles(after) && len(after.Plan) == len(before.Plan),
		// The catalog's bounds describe muster's node, and are meant to be replaced by the system's bounds.
		"bounds":             !before.IsBuiltIn() && overridden(before.Bounds, after.Bounds),
		fieldConnectTimeout:  after.Load.ConnectTimeout < before.Load.ConnectTimeout,
		"load.scripted":      len(after.Load.Scripted) < len(before.Load.Scripted),
		"load.servers":       after.Load.Servers < before.Load.Servers,
		"cluster.accounts":   was.Accounts != nil && is.Accounts == nil,
		"cluster.arguments":  len(is.Arguments) < len(was.Arguments),
		fieldAsNacos:         was.AsNacos && !is.AsNacos,
		FieldNacosRelease:    was.NacosRelease != "" && is.NacosRelease == "",
		"cluster.disk":       was.Disk != "" && is.Disk != was.Disk,
		fieldUnevenLinks:     is.UnevenLinks < was.UnevenLinks,
		"cluster.failpoints": len(is.Failpoints) < len(was.Failpoints),
		"cluster.settings":   len(is.Settings) < len(was.Settings),
		"cluster.zones":      len(is.Zones) < len(was.Zones),
		"cluster.spares":     is.Spares < was.Spares,
		fieldStartWithin:     is.StartWithin < was.StartWithin && !before.IsDefault(fieldStartWithin),
	}
}

// lostVariety returns the fields of a variety that were set and no longer are.
func lostVariety(before, after model.Variety) (fields []string) {
	was, is := reflect.ValueOf(before), reflect.ValueOf(after)
	for i := range was.NumField() {
		if !was.Field(i).IsZero() && is.Field(i).IsZero() {
			name, _, _ := strings.Cut(was.Type().Field(i).Tag.Get("json"), ",")
			fields = append(fields, fieldVariety+"."+strings.TrimSuffix(name, "_ns"))
		}
	}
	return fields
}

// asksLeader reports whether some queries of persistent services need the leader.
func asksLeader(s scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Load.ReadModesOf(false), model.ReadMode.NeedsLeader)
}

// AimsAtRoles reports whether a fault is aimed at the leader or a follower.
func AimsAtRoles(s scenarios.Scenario) bool {
	return slices.ContainsFunc(s.Plan, func(step scenarios.Step) bool {
		roles := step.Fault.Roles()
		return slices.Contains(roles, scenarios.Leader) || slices.Contains(roles, scenarios.Follower) ||
			slices.Contains(roles, scenarios.Followers)
	})
}

// overridden reports whether a bound that was set has another value now.
func overridden(before, after history.Bounds) bool {
	changed := func(was, is time.Duration) bool { return was != 0 && is != was }
	return changed(before.Converge, after.Converge) || changed(before.UnhealthyAfter, after.UnhealthyAfter) ||
		changed(before.RemovedAfter, after.RemovedAfter) || changed(before.ExpirySlack, after.ExpirySlack)
}

// protocolReasons explains what Scenario.Over leaves out.
func protocolReasons(protocol model.Protocol) reasons {
	return reasons{
		"":                      "gRPC clients send no heartbeats and receive no datagrams",
		string(verdict.NoGhost): "after a crash of all nodes, gRPC clients may deregister nothing",
		"bounds":                "--protocol " + string(protocol) + " has its own times of expiry",
	}
}

// imitationReasons explains what imitate leaves out.
func imitationReasons() reasons {
	why := contractReasons(realNacos())
	why[fieldAsNacos] = "only muster's own node has that mode"
	why[FieldNacosRelease] = why[fieldAsNacos]
	return why
}

// contractReasons explains what ToContract leaves out.
func contractReasons(d system.Description) reasons {
	name := d.Server.Name
	why := reasons{
		"":                  d.WhyUnpromised(),
		fieldPersistent:     name + " promises no persistence, so these clients register ephemeral instances",
		fieldReadModes:      name + " offers no linearizable reads",
		fieldHeartbeats:     fmt.Sprintf("the clients of %s renew every %v", name, d.Timers.Renewal),
		fieldVariety:        "the clients of " + name + " do not offer it",
		fieldRandomNodes:    "the clients of " + name + " stay at their node",
		fieldConnectTimeout: "only the clients of Nacos's HTTP API have it",
		"cluster.arguments": "they are flags of muster's own node",
		"load.scripted":     "they use Nacos's API, so providers take their place",
		fieldSubscribers:    name + " promises no pushes",
		fieldRoles:          name + " has no leader, so any node takes their place",
	}
	if !d.Design.Persistent {
		why[string(verdict.Durable)] = name + " promises no persistence"
	}
	if p := d.Design; p.Preserves && p.Agrees && !slices.Contains(d.Unpromised, string(verdict.Converged)) {
		why[string(verdict.Converged)] = "with self-preservation, nodes may disagree on dead instances"
	}
	why[string(verdict.Linearizable)] = why[fieldReadModes]
	for _, condition := range checker.Conditions() {
		why[string(condition)] = "muster cannot observe or expect it in " + name
	}
	return why
}

// processReasons explains what forRealProcesses leaves out.
func processReasons() reasons {
	return reasons{
		"":                     "only simulated nodes can be measured",
		"cluster.disk":         "real processes cannot lose power",
		fieldUnevenLinks:       "real processes get delays only from cluster.zones",
		fieldStartWithin:       "real processes start as fast as their host allows",
		string(verdict.Steady): "a busy host disturbs real processes even without a fault",
	}
}

// targetReasons explains what toTarget leaves out.
func targetReasons() reasons {
	const localReads = "the target offers no linearizable reads over HTTP"
	why := reasons{
		"":                           "--target uses the nodes as they are",
		string(verdict.Linearizable): localReads,
		fieldReadModes:               localReads,
		string(verdict.LocalReads):   "Nacos does not promise it",
		string(verdict.Running):      "muster cannot see the processes of a target",
		fieldVariety:                 "a run on a target stays in its own namespace",
	}
	for _, condition := range checker.Conditions() {
		why[string(condition)] = "muster cannot read the logs of a target"
	}
	return why
}
