package etcd

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/run"
	"muster/registries"
	"muster/registries/internal/manual"
)

var settings = manual.Manual{
	Server: "etcd",
	Names: strings.Fields(`election-timeout heartbeat-interval pre-vote initial-election-tick-advance snapshot-count
		snapshot-catchup-entries max-snapshots max-wals quota-backend-bytes backend-batch-interval backend-batch-limit
		max-txn-ops max-request-bytes max-concurrent-streams grpc-keepalive-min-time grpc-keepalive-interval
		grpc-keepalive-timeout raft-read-timeout raft-write-timeout strict-reconfig-check auto-compaction-mode
		auto-compaction-retention watch-progress-notify-interval unsafe-no-fsync feature-gates log-level verify`),
	Ignored: manual.Ignoring(map[string]string{
		manual.Reserved: `name data-dir wal-dir listen-client-urls listen-peer-urls advertise-client-urls
			initial-advertise-peer-urls initial-cluster initial-cluster-state`,
		"etcd accepts this flag of its first versions, and ignores it": `cluster-active-size cluster-remove-delay
			cluster-sync-interval config force max-result-buffer max-retry-attempts peer-heartbeat-interval
			peer-election-timeout retry-interval snapshot v vv`,
	}),
	Elsewhere: map[string]string{"ttl": leaseAdvice, "lease-ttl": leaseAdvice},
	Includes:  []string{"config-file"},
	Fold: func(name string) string { // also ETCD_ELECTION_TIMEOUT
		return strings.ReplaceAll(strings.ToLower(strings.TrimPrefix(strings.TrimLeft(name, "-"), "ETCD_")), "_", "-")
	},
	Parse: manual.Flag,
}

const leaseAdvice = "clients choose their lease, with load.lease"

const quota = "quota-backend-bytes"

// catchUp is the number of entries that a snapshot leaves in the log. It is new in 3.6.
const catchUp = "snapshot-catchup-entries"

// verify selects etcd's checks of its own invariants. It is a variable, and has no flag.
const verify = "ETCD_VERIFY"

// ranges are the settings that a search varies.
var ranges = []registries.Range{
	{Setting: "election-timeout", Min: 1000, Max: 1600},
	{Setting: "snapshot-count", Min: 8, Max: 60, Compacts: true},
	{Setting: catchUp, Min: 1, Max: 10, Compacts: true},
	{Setting: "auto-compaction-retention", Min: 2, Max: 10, Unit: "s", Compacts: true, Retains: true},
	{Setting: "max-snapshots", Min: 1, Max: 5, Size: true},
	{Setting: "backend-batch-limit", Min: 1, Max: 100, Size: true},
	{Setting: "backend-batch-interval", Min: 20, Max: 1000, Unit: "ms"},
	// The checks make a run half as long again, so only a quarter of a search's cases have them.
	{Setting: verify, Values: []string{"assert", "none", "none", "none"}, Common: true, Always: true, Checks: true},
}

// Assess implements registries.Tunable. A round of an election takes up to two timeouts, and a split vote needs a
// second round. A new leader extends each lease by one timeout, and no lease is shorter than one and a half,
// rounded down to whole heartbeat intervals.
func (registry Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	known := settings
	known.Ignored = maps.Clone(known.Ignored)
	if before36(tuning.Version) {
		known.Ignored[catchUp] = "it needs etcd 3.6"
	}
	if tuning.Simulated {
		given := settings.Read(tuning).Values
		const fromLog = "muster finds the leader of simulated nodes in their usual log"
		known.Ignored["log-outputs"], known.Ignored["log-format"] = fromLog, fromLog
		if level := given["log-level"]; level != "debug" && level != "info" {
			known.Ignored["log-level"] = fromLog
		}
		bytes, err := strconv.ParseInt(given[quota], 10, 64)
		if fits := 0 < bytes && bytes <= maxSimulatedQuota; err == nil && !fits {
			known.Ignored[quota] = "a simulated machine has memory for a quota of at most 128 MiB"
		}
	}
	if tooLargeToVerify(tuning) && settings.Read(tuning).Values[settings.Folded(verify)] != "none" {
		known.Ignored[settings.Folded(verify)] = fmt.Sprintf("etcd's assertions are too slow with more than %d leases",
			maxVerified)
	}
	r := known.Read(tuning)
	if err := checkSize(tuning); err != nil {
		return r.Effect, err
	}
	r.Changes = changes(tuning, r)
	election := r.Time("election-timeout", time.Millisecond, time.Second)
	r.Election = election
	r.Retention = retention(r.Values)
	r.Slack = max(0, election-time.Second)
	r.Recovery, r.Startup = 4*r.Slack, 4*r.Slack
	tick := max(r.Time("heartbeat-interval", time.Millisecond, 100*time.Millisecond), time.Millisecond)
	ticks := election / tick * 3 / 2
	shortest := (ticks*tick + time.Second - 1).Truncate(time.Second)
	if shortest > cmp.Or(tuning.Lease, registry.Facts().Promises.Lease) {
		r.Lease = shortest
	}
	return r.Result()
}

// retention returns for how long the server keeps its history, or 0 if that is not a time. A bare number is hours.
func retention(values map[string]string) time.Duration {
	if values["auto-compaction-mode"] == "revision" {
		return 0
	}
	text := values["auto-compaction-retention"]
	kept, err := time.ParseDuration(text)
	if err != nil {
		kept, _ = time.ParseDuration(text + "h") // the server reports an invalid value
	}
	return max(kept, 0)
}

// changes returns what muster changes, apart from the variables of simulated machines.
func changes(tuning registries.Tuning, r *manual.Reading) (all []run.Change) {
	if _, set := r.Values[quota]; tuning.Simulated && !set {
		all = append(all, run.Change{Name: quota, Value: strconv.Itoa(simulatedQuota(tuning)), Default: "2147483648",
			Why: "a simulated machine holds the whole quota in its memory"})
	}
	if tuning.Simulated && before36(tuning.Version) {
		all = append(all, run.Change{Name: "election-timeout", Value: "one heartbeat longer at each further node",
			Notable: true, Why: "before 3.6, members that start in the same nanosecond split their votes for ever"})
	}
	return all
}

// TunedCommand implements registries.Tunable. Each setting becomes a flag.
func (registry Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	command, err := registry.Command(fetched, members, self, data)
	level := settings.Read(tuning).Values[settings.Folded(verify)]
	if tooLargeToVerify(tuning) {
		level = "none" // also in etcd-store, which switches the checks on
	}
	if level != "" {
		command.Environment = append(command.Environment, verify+"="+level)
	}
	tuning.Settings = maps.Clone(tuning.Settings)
	maps.DeleteFunc(tuning.Settings, func(name, _ string) bool {
		tooNew := settings.Folded(name) == catchUp && before36(tuning.Version) // a search draws it for all versions
		return tooNew || settings.Folded(name) == settings.Folded(verify)
	})
	flags := settings.Each(tuning, func(name, value string) string { return "--" + name + "=" + value })
	if tuning.Simulated && before36(tuning.Version) {
		flags = append(flags, restagger(tuning, self)...)
	}
	command.Arguments = slices.Concat(command.Arguments, forSize(tuning), tuning.Arguments, flags)
	return command, err
}

// restagger returns the flag that does what staggerElections does, if a tuning's settings override that.
func restagger(tuning registries.Tuning, self int) []string {
	given := settings.Read(registries.Tuning{Settings: tuning.Settings})
	timeout := given.Number("election-timeout", 0)
	if timeout == 0 {
		return nil
	}
	return []string{"--election-timeout=" + strconv.Itoa(timeout+self*given.Number("heartbeat-interval", 100))}
}
