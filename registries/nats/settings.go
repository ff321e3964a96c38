package nats

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/internal/manual"
)

var names = strings.Fields(`jetstream.sync_interval jetstream.max_memory_store jetstream.max_file_store
	jetstream.max_outstanding_catchup jetstream.request_queue_limit ping_interval ping_max write_deadline max_payload
	max_pending max_connections max_subscriptions max_control_line lame_duck_duration lame_duck_grace_period
	cluster.ping_interval cluster.ping_max cluster.write_deadline cluster.connect_retries cluster.pool_size
	cluster.compression cluster.no_advertise`)

var known = manual.Manual{
	Server: "nats",
	Names:  names,
	Ignored: manual.Ignoring(map[string]string{
		manual.Reserved: `server_name host net port listen http http_port monitor_port log_file logfile store_dir
			jetstream jetstream.store_dir cluster cluster.name cluster.listen cluster.host cluster.port cluster.routes`,
	}),
	Elsewhere: map[string]string{"ttl": "clients choose the TTL of their keys, with load.lease"},
	Includes:  []string{"include"},
	Fold:      func(name string) string { return manual.Qualified(strings.ReplaceAll(name, "-", "_"), names) },
}

// ranges are the settings that a search varies.
var ranges = []registries.Range{
	// By default a silent route stays for 90 s, and then waits for TCP to retransmit.
	{Setting: "cluster.ping_interval", Min: 3, Max: 5, Unit: "s", Always: true},
	{Setting: "cluster.pool_size", Min: 1, Max: 3, Common: true},
	{Setting: "cluster.compression", Values: []string{"off", "s2_fast"}},
	{Setting: "jetstream.max_outstanding_catchup", Min: 4096, Max: 1 << 20, Size: true},
}

// Assess implements registries.Tunable. No setting changes the timing of JetStream's elections.
func (r Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	reading := known.Read(tuning)
	if !r.custom {
		reading.Preset(run.Change{Name: "jetstream.sync_interval", Value: "always", Default: "2m", Notable: true,
			Optional: true, Why: "the default is documented to lose acknowledged writes in a power cut"})
	}
	reading.Changes = append(reading.Changes, run.Change{
		Name: "the bucket's subject_delete_marker_ttl", Value: "on", Default: "off", Notable: tuning.ServerDefaults,
		Why: "muster's keys have their own TTLs; in a bucket without markers, watchers do not see a key expire",
	})
	synced := cmp.Or(reading.Values["jetstream.sync_interval"], r.ownSettings(tuning))
	reading.Volatile = !strings.HasSuffix(synced, "always")
	reading.Period = routePings(reading)
	unanswered := reading.Number("cluster.ping_max", reading.Number("ping_max", 2))
	silence := reading.Period * time.Duration(1+min(max(unanswered, 0), 1000))
	reading.Timers = []run.Timer{{
		Length: silence, Effect: "a node closes the routes that have stayed silent",
		Setting:   "cluster.ping_interval and cluster.ping_max",
		StartedBy: run.NodesCut | run.NodeFallsSilent, FromStart: true,
		MinFault: silence / 2, // after a heal, TCP may wait as long again
	}}
	return reading.Result()
}

// routePings returns the interval at which a server pings the others. It reads the settings leniently, because the
// server also takes whole seconds without a unit, and checks them itself.
func routePings(reading *manual.Reading) time.Duration {
	const longest = 30 * time.Second
	text := cmp.Or(reading.Values["cluster.ping_interval"], reading.Values["ping_interval"])
	interval, err := time.ParseDuration(text)
	if err != nil {
		interval, err = time.ParseDuration(text + "s")
	}
	if err != nil || interval <= 0 {
		return longest
	}
	return min(interval, longest)
}

// ownSettings returns what the driver puts into the block jetstream.
func (r Registry) ownSettings(tuning registries.Tuning) string {
	if r.custom || tuning.ServerDefaults {
		return r.settings
	}
	return SyncAlways
}

// configuration returns the text of the configuration file, in which the setting a.b is the key b of the block a.
func (r Registry) configuration(tuning registries.Tuning) string {
	values := map[string]string{}
	for name, value := range tuning.Settings {
		if !literal.MatchString(value) && !manual.Bracketed(value) {
			value = strconv.Quote(value)
		}
		values[known.Folded(name)] = value
	}
	return "jetstream { " + r.ownSettings(tuning) + block(values, "jetstream.") + " }" + block(values, "") + "\n"
}

// block takes the settings with a prefix out of values, and returns them with a line for each key. A later key wins.
func block(values map[string]string, prefix string) (text string) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		key, inside := strings.CutPrefix(name, prefix)
		key, _, nested := strings.Cut(key, ".")
		switch value, left := values[name]; {
		case !inside || !left:
		case nested:
			text += "\n" + key + " {" + block(values, prefix+key+".") + " }"
		default:
			text += "\n" + key + ": " + value
			delete(values, name)
		}
	}
	return text
}

// literal matches the scalars that the file takes without quotes. 2m would be two million, so a duration needs them.
var literal = regexp.MustCompile(`^(true|false|-?\d+([KMGT]i?B?|[kmgt]i?b)?)$`)
