package scenarios

import (
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"muster/model"
	"muster/model/api"
	"muster/model/document"
)

// MaxNodes limits the nodes of a cluster, including spares. Every node talks to every other, so the processor time and
// memory of a run grow with the square of their number.
const MaxNodes = 100

// MaxCalls limits the operations, heartbeats and observations that a scenario file may ask for in one run. Checkers
// hold the whole history in memory.
const MaxCalls = 10_000_000

// Limit bounds the magnitude of a number, a duration in nanoseconds, or the length of a list, a map or a string. Zero
// is always within it. The zero Limit bounds nothing.
type Limit struct{ Least, Most float64 }

const (
	day  = float64(24 * time.Hour)
	year = 365 * day
)

// longestRun is the limit of a run's length.
const longestRun = 30 * day

// interval is the limit of a time after which something repeats.
var interval = Limit{float64(time.Millisecond), year}

// zoneDelay is the limit of the delay between two zones. A slower link does not work with the default bounds.
var zoneDelay = Limit{Most: float64(time.Second)}

// limits holds the limits that differ from the default for their type, by path. Numbers have no default limit: a number
// that is missing here is a share, or is bounded by another field.
var limits = map[string]Limit{
	"name":                          {Most: 200},
	"lasts":                         {Most: longestRun},
	"shift":                         {Most: day},
	"shift_within":                  {float64(time.Millisecond), day},
	"draw.stretch":                  {Most: 1000},
	"cluster.nodes":                 {Most: MaxNodes},
	"cluster.spares":                {Most: MaxNodes - 1},
	"cluster.accounts.file":         {Most: 1 << 20},
	"cluster.zones":                 {Most: MaxNodes},
	"cluster.zones.nodes":           {Most: MaxNodes},
	"cluster.zone_delay":            zoneDelay,
	"cluster.uneven_links":          zoneDelay,
	"cluster.zone_links.delay":      zoneDelay,
	"applications.providers":        {Most: 20},
	"applications.consumers":        {Most: 20},
	"applications.request.rate":     {0.1, 100},
	"applications.request.timeout":  {float64(time.Millisecond), float64(time.Minute)},
	"applications.request.statuses": {Most: 599},
	"applications.grace_period":     {Most: float64(time.Hour)},
	"load.ephemeral_clients":        {Most: model.MaxClients},
	"load.ephemeral_services":       {Most: model.MaxClients},
	"load.instances_per_client":     {Most: model.MaxInstancesPerClient},
	"load.persistent_clients":       {Most: model.MaxClients},
	"load.persistent_services":      {Most: model.MaxClients},
	"load.subscribers":              {Most: model.MaxClients},
	"load.servers":                  {Most: model.MaxClients},
	"load.variety.providers":        {Most: model.MaxClients},
	"load.variety.consumers":        {Most: model.MaxClients},
	"load.variety.operators":        {Most: model.MaxClients},
	"load.variety.rivals":           {Most: model.MaxClients},
	"load.variety.batchers":         {Most: model.MaxClients},
	"load.variety.newest_api":       {Most: 3},
	"load.variety.grpc_share":       {Most: 1},
	"load.operations_per_second":    {0.0001, 1_000_000},
	"load.timeout":                  interval,
	"load.heartbeat_interval":       interval,
	"load.observe_interval":         interval,
	"load.failover_probe":           interval,
	"load.lease":                    {float64(time.Second), day},
	"load.unhealthy_after":          {float64(time.Millisecond), day},
	"load.retry.pause":              {float64(time.Millisecond), day},
	"load.retry.max_pause":          {float64(time.Millisecond), day},
	"load.retry.attempts_per_node":  {Most: 1e9},
	"load.watch_for":                interval,
	"load.compact_interval":         interval,
	"load.scripted.number":          {Most: model.MaxClients},
	"load.scripted.node":            {Most: MaxNodes},
	"load.scripted.owner":           {Most: MaxNodes},
	"load.scripted.actions.every":   interval,
	"load.scripted.actions.weight":  {Most: 1e9},
	"bounds.retained":               {Most: float64(time.Minute)},
	"bounds.retained_copies":        {Most: float64(time.Minute)},
	"bounds.extra_trips":            {Most: 1e6},
	"bounds.min_operations":         {Most: 1e9},
	"load.zones":                    {Most: MaxNodes},
	"zone_objectives":               {Most: MaxNodes},
	"objectives.empty_lists":        {Most: 1e9},
	"objectives.failed_calls":       {Most: 1e9},
	"objectives.failed_heartbeats":  {Most: 1e9},
	"objectives.clients_at_node":    {Most: 1e9},
	"objectives.elections":          {Most: 1e9},

	"load.store_features.defragment_interval": interval,
	"load.store_features.watch_stall":         interval,
	"load.store_features.transfer_interval":   interval,

	"plan":                             {Most: 50_000},
	"plan.fault.offset":                {Most: 200 * year}, // a wall clock in nanoseconds ends in 2262
	"plan.fault.drift_ppm":             {Most: 1_000_000},  // clock.FastestDrift
	"plan.fault.rate_bytes_per_second": {Most: 1e15},
	"plan.fault.room_bytes":            {Most: 1e15},
	"plan.fault.bits":                  {Most: 1_000_000},
	"plan.fault.port":                  {Most: 65535},
	"plan.fault.weight":                {0.01, api.MaxWeight}, // Nacos raises a lower one
	"plan.fault.threshold":             {Most: 1},
	"plan.fault.turn.fault":            {Most: 50_000},
	"plan.fault.turn.number":           {Most: 50_000},
	"plan.fault.period":                interval,
}

// LimitOf returns the limit of the field at a path without indexes and without _ns, such as "plan.fault.bits". t is the
// field's type.
func LimitOf(path string, t reflect.Type) Limit {
	path = strings.Replace(path, "zone_objectives.limits.", "objectives.", 1)
	switch limit, listed := limits[strings.Replace(path, "load.zones.clients.", "load.", 1)]; {
	case listed:
		return limit
	case t == reflect.TypeFor[time.Duration]():
		return Limit{Most: year}
	case t.Kind() == reflect.String:
		return Limit{Most: 64 << 10}
	case t.Kind() == reflect.Slice || t.Kind() == reflect.Map:
		return Limit{Most: 10_000}
	}
	return Limit{}
}

// Format writes a bound or a value of a field of type t: "30 days", "1ms", "0.5".
func (l Limit) Format(number float64, t reflect.Type) string {
	switch {
	case t != reflect.TypeFor[time.Duration]() && math.Abs(number) < 1e21 && math.Abs(number) > 1e-9:
		return strconv.FormatFloat(number, 'f', -1, 64)
	case t != reflect.TypeFor[time.Duration]():
		return fmt.Sprint(number)
	case number < 0:
		return "-" + l.Format(-number, t)
	case number > year && math.Mod(number, year) == 0:
		return fmt.Sprintf("%.0f years", number/year)
	case number > day && math.Mod(number, day) == 0:
		return fmt.Sprintf("%.0f days", number/day)
	}
	return time.Duration(min(number, 9.2e18)).String()
}

// inDays writes a time as the errors about limits do.
func inDays(d time.Duration) string { return Limit{}.Format(float64(d), reflect.TypeOf(d)) }

// beyondLimits returns a problem for each part of a value that exceeds its limit. path is the value's path for LimitOf,
// and field is the same with indexes.
func beyondLimits(v reflect.Value, path, field string) (wrong []problem) {
	size, unit := 0.0, ""
	switch {
	case v.IsZero():
		return nil
	case v.Kind() == reflect.Pointer:
		return beyondLimits(v.Elem(), path, field)
	case v.Kind() == reflect.Struct:
		for i := range v.NumField() {
			member := v.Type().Field(i)
			key := "" // an embedded struct has none
			if keys := document.Keys(member); keys != nil {
				key = keys[0]
			} else if !member.Anonymous {
				continue // no file has it
			}
			if key != "" && path != "" {
				key = "." + key
			}
			wrong = append(wrong, beyondLimits(v.Field(i), path+key, field+key)...)
		}
		return wrong
	case v.Kind() == reflect.Slice || v.Kind() == reflect.Map:
		size, unit = float64(v.Len()), " entries"
	case v.Kind() == reflect.String:
		size, unit = float64(v.Len()), " bytes"
	case v.CanInt():
		size = float64(v.Int())
	case v.CanFloat():
		size = v.Float()
	}
	limit := LimitOf(path, v.Type())
	beyond := func(side string, bound float64) []problem {
		return []problem{{field, fmt.Errorf("%s must be at %s %s%s, got %s", path[strings.LastIndexByte(path, '.')+1:],
			side, limit.Format(bound, v.Type()), unit, limit.Format(size, v.Type()))}}
	}
	switch {
	case limit.Most > 0 && size > limit.Most:
		return beyond("most", limit.Most)
	case limit.Most > 0 && size < -limit.Most && v.Type() == reflect.TypeFor[time.Duration]():
		return beyond("least", -limit.Most)
	case size > 0 && size < limit.Least:
		return beyond("least", limit.Least)
	case v.Kind() == reflect.Slice:
		for i := range v.Len() {
			wrong = append(wrong, beyondLimits(v.Index(i), path, fmt.Sprintf("%s[%d]", field, i))...)
		}
	}
	return wrong
}

// longestDraw keeps a drawn plan within the limit of plans.
const longestDraw = 24 * time.Hour

// limitProblems returns the limits that a scenario exceeds.
func (s Scenario) limitProblems() []problem {
	if wrong := beyondLimits(reflect.ValueOf(s), "", ""); len(wrong) > 0 {
		return wrong
	}
	if all := s.Cluster.Nodes + s.Cluster.Spares; all > MaxNodes {
		return []problem{{"cluster.spares",
			fmt.Errorf("nodes and spares together must be at most %d, got %d", MaxNodes, all)}}
	}
	for i, step := range s.Plan {
		if end := step.At + step.Within + step.Fault.For; end >= time.Duration(longestRun) {
			return []problem{{fmt.Sprintf("plan[%d]", i), fmt.Errorf("step %d ends at %s, but the longest run lasts %s",
				i+1, inDays(end), inDays(time.Duration(longestRun)))}}
		}
	}
	if s.Draw != nil && s.Draw.Until-s.Draw.From > longestDraw {
		return []problem{{"draw.until",
			fmt.Errorf("until must be at most %v after from, got %v", longestDraw, s.Draw.Until-s.Draw.From)}}
	}
	return nil
}
