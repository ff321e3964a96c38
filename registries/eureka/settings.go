package eureka

import (
	"cmp"
	"slices"
	"strings"
	"time"
	"unicode"

	"muster/registries"
	"muster/registries/internal/manual"
)

// The settings that decide bounds.
const (
	preservation = "eureka.server.enable-self-preservation"
	eviction     = "eureka.server.eviction-interval-timer-in-ms"
	cacheUpdate  = "eureka.server.response-cache-update-interval-ms"
	syncWait     = "eureka.server.registry-sync-retry-wait-ms"
)

var names = append(strings.Fields(`eureka.server.renewal-percent-threshold eureka.server.registry-sync-retries
	eureka.server.renewal-threshold-update-interval-ms eureka.server.expected-client-renewal-interval-seconds
	eureka.server.use-read-only-response-cache eureka.server.response-cache-auto-expiration-in-seconds
	eureka.server.wait-time-in-ms-when-sync-empty eureka.server.peer-node-read-timeout-ms
	eureka.server.peer-node-connect-timeout-ms eureka.server.max-time-for-replication`),
	preservation, eviction, cacheUpdate, syncWait)

var known = manual.Manual{
	Server: "eureka", Names: names, Silent: true, Parse: manual.Property, Fold: fold,
	Ignored: manual.Ignoring(map[string]string{
		manual.Reserved: `server.address server.port eureka.instance.hostname eureka.instance.instance-id
			eureka.client.service-url.*`,
	}),
	Elsewhere: map[string]string{
		"eureka.instance.lease-expiration-duration-in-seconds": "clients choose it, with load.lease",
		"eureka.instance.lease-renewal-interval-in-seconds":    "clients choose it, with load.heartbeat_interval",
	},
}

// fold returns the form that Spring recommends for a name such as eureka.server.enableSelfPreservation.
func fold(name string) string {
	var folded strings.Builder
	for _, r := range strings.ReplaceAll(name, "_", "-") {
		if unicode.IsUpper(r) {
			folded.WriteByte('-')
		}
		folded.WriteRune(unicode.ToLower(r))
	}
	return manual.Qualified(folded.String(), names)
}

// Assess implements registries.Tunable. Each time counts as in converges, and a lease counts twice.
func (registry Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	r := known.Read(tuning)
	longerLease := max(0, cmp.Or(tuning.Lease, lease)-lease)
	r.Sync = r.Longer(cacheUpdate, time.Millisecond, refreshEvery)
	r.Slack = r.Sync + r.Longer(eviction, time.Millisecond, evictEvery) + longerLease
	r.Recovery = r.Slack + longerLease + r.Longer(syncWait, time.Millisecond, syncRetry)
	r.Keeps = r.Is(preservation, true) && !registry.Preserving
	return r.Result()
}

// TunedCommand implements registries.Tunable. Each setting becomes an argument for Spring, which would join two values
// of one name. So it replaces the earlier one.
func (registry Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	command, err := registry.Command(fetched, members, self, data)
	settings := known.Each(tuning, func(name, value string) string { return "--" + name + "=" + value })
	nameOf := func(argument string) string {
		name, _, _ := manual.Property([]string{argument})
		return fold(name)
	}
	for _, argument := range slices.Concat(tuning.Arguments, settings) {
		replaced := func(earlier string) bool { return nameOf(earlier) != "" && nameOf(earlier) == nameOf(argument) }
		command.Arguments = manual.WithJava(slices.DeleteFunc(command.Arguments, replaced), []string{argument})
	}
	return command, err
}
