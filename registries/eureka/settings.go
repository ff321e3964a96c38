package eureka

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"muster/model/run"
	"muster/registries"
	"muster/registries/internal/manual"
)

// The settings that decide bounds.
const (
	preservation    = "eureka.server.enable-self-preservation"
	eviction        = "eureka.server.eviction-interval-timer-in-ms"
	cacheUpdate     = "eureka.server.response-cache-update-interval-ms"
	thresholdUpdate = "eureka.server.renewal-threshold-update-interval-ms"
	syncWait        = "eureka.server.registry-sync-retry-wait-ms"
)

const ownRenewal = "eureka.instance.lease-renewal-interval-in-seconds"

var names = append(strings.Fields(`eureka.server.renewal-percent-threshold eureka.server.registry-sync-retries
	eureka.server.expected-client-renewal-interval-seconds
	eureka.server.use-read-only-response-cache eureka.server.response-cache-auto-expiration-in-seconds
	eureka.server.wait-time-in-ms-when-sync-empty eureka.server.peer-node-read-timeout-ms
	eureka.server.peer-node-connect-timeout-ms eureka.server.max-time-for-replication`),
	preservation, eviction, cacheUpdate, syncWait, thresholdUpdate)

var known = manual.Manual{
	Server: "eureka", Names: names, Silent: true, Parse: manual.Property, Fold: fold,
	Ignored: manual.Ignoring(map[string]string{
		manual.Reserved: `server.address server.port eureka.instance.hostname eureka.instance.instance-id
			eureka.client.service-url.*`,
	}),
	Elsewhere: map[string]string{
		"eureka.instance.lease-expiration-duration-in-seconds": "clients choose it, with load.lease",
		ownRenewal: "clients choose it, with load.heartbeat_interval",
	},
}

// fold returns the full and usual form of a name.
func fold(name string) string { return manual.Qualified(hyphenated(name), names) }

// hyphenated returns the form that Spring recommends for a name such as eureka.server.enableSelfPreservation.
func hyphenated(name string) string {
	var folded strings.Builder
	for _, r := range strings.ReplaceAll(name, "_", "-") {
		if unicode.IsUpper(r) {
			folded.WriteByte('-')
		}
		folded.WriteRune(unicode.ToLower(r))
	}
	return folded.String()
}

// read reads a tuning, and adds muster's own settings.
func (registry Registry) read(tuning registries.Tuning) *manual.Reading {
	const short, oneRate = "runs are short", "self-preservation expects the rate at which muster's clients renew"
	milliseconds := func(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
	interval := strconv.Itoa(max(1, int(cmp.Or(tuning.Renewal, renewal).Seconds())))
	r := known.Read(tuning)
	// A server counts renewals once a minute, and each search evicts up to 15 % of the instances. With
	// self-preservation, faster searches would evict all of them before the count drops.
	if !registry.Preserving {
		r.Preset(
			run.Change{Name: preservation, Value: "false", Default: "true", Notable: true, Optional: true, Why: short},
			run.Change{Name: eviction, Value: milliseconds(evictEvery), Default: "60000", Notable: true,
				Optional: true, Why: short},
		)
	}
	r.Preset(
		run.Change{Name: cacheUpdate, Value: milliseconds(refreshEvery), Default: "30000", Notable: true,
			Optional: true, Why: short},
		run.Change{Name: "eureka.server.expected-client-renewal-interval-seconds", Value: interval, Default: "30",
			Notable: true, Why: oneRate},
		// The servers are instances too.
		run.Change{Name: ownRenewal, Value: interval, Default: "30", Why: oneRate},
	)
	return r
}

// Assess implements registries.Tunable. A longer timer extends the recovery by its excess over muster's value. A longer
// lease extends it by twice that, because Eureka keeps an instance for two leases.
func (registry Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	r := registry.read(tuning)
	r.Changes = append(r.Changes, manual.JavaChange(java))
	if tuning.Lease == 0 {
		r.Changes = append(r.Changes, run.Change{Name: "load.lease", Value: lease.String(), Default: "90s",
			Notable: true, Why: "muster's clients ask for it; write your own in the scenario"})
	}
	longerLease := max(0, cmp.Or(tuning.Lease, lease)-lease)
	r.Sync = r.Longer(cacheUpdate, time.Millisecond, refreshEvery)
	r.Slack = r.Sync + r.Longer(eviction, time.Millisecond, evictEvery) + longerLease
	r.Recovery = r.Slack + longerLease + r.Longer(syncWait, time.Millisecond, syncRetry)
	r.Keeps = r.Is(preservation, true) && !registry.Preserving
	r.Period = max(r.Time(eviction, time.Millisecond, evictEvery), r.Time(cacheUpdate, time.Millisecond, refreshEvery))
	if r.Keeps || registry.Preserving {
		r.Period = max(r.Period, time.Minute) // it counts renewals by the minute
		r.Timer = r.Time(thresholdUpdate, time.Millisecond, 15*time.Minute)
		r.TimerEffect = "adjusts the renewals that self-preservation expects"
		r.TimerSetting = thresholdUpdate
	}
	return r.Result()
}

// TunedCommand implements registries.Tunable. Each setting becomes an argument for Spring, which would join two values
// of one name. So it replaces the earlier one.
func (registry Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, _ string,
) (registries.Command, error) {
	arguments, err := placement(fetched, members, self)
	form := func(name, value string) string { return "--" + name + "=" + value }
	presets := manual.EachChange(registry.read(tuning).Changes, form)
	nameOf := func(argument string) string {
		name, _, _ := manual.Property([]string{argument})
		return fold(name)
	}
	for _, argument := range slices.Concat(presets, tuning.Arguments, known.Each(tuning, form)) {
		replaced := func(earlier string) bool { return nameOf(earlier) != "" && nameOf(earlier) == nameOf(argument) }
		arguments = manual.WithJava(slices.DeleteFunc(arguments, replaced), []string{argument})
	}
	return registries.Command{Arguments: arguments}, err
}
