package nacos

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/api"
	"muster/registries"
	"muster/registries/internal/manual"
)

// The settings that decide bounds.
const (
	electionTimeout = "nacos.core.protocol.raft.data.election_timeout_ms"
	syncDelay       = "nacos.core.protocol.distro.data.sync.delayMs"
	syncTimeout     = "nacos.core.protocol.distro.data.sync.timeoutMs"
	syncRetry       = "nacos.core.protocol.distro.data.sync.retryDelayMs"
	verifyInterval  = "nacos.core.protocol.distro.data.verify.intervalMs"
	loadRetry       = "nacos.core.protocol.distro.data.load.retryDelayMs"
	pushDelay       = "nacos.naming.push.pushTaskDelay"
	clientExpiry    = "nacos.naming.client.expired.time"
	expireInstance  = "nacos.naming.expireInstance"
	pushTimeout     = "nacos.naming.push.pushTaskTimeout"
	pushRetry       = "nacos.naming.push.pushTaskRetryDelay"
	failuresAllowed = "nacos.core.member.fail-access-cnt"
	emptyServiceAge = "nacos.naming.clean.empty-service.expired-time"
	metadataAge     = "nacos.naming.clean.expired-metadata.expired-time"
	serviceChecks   = "nacos.naming.clean.empty-service.interval"
	metadataChecks  = "nacos.naming.clean.expired-metadata.interval"
	metadataLength  = "nacos.naming.service.metadata.length"
	cleanServices   = "nacos.naming.empty-service.auto-clean"
	warmup          = "nacos.naming.data.warmup"
)

// The flags of muster's node that decide bounds.
const (
	syncClients    = "sync-clients"
	syncBytes      = "sync-bytes"
	verifyClients  = "verify-clients"
	reportEvery    = "report-every"
	pushQueue      = "push-queue"
	commitInterval = "commit-interval"
	appendEntries  = "append-entries"
)

var nodeFlags = []string{syncClients, syncBytes, verifyClients, reportEvery, pushQueue, commitInterval, appendEntries}

// reserved are the settings that the stage decides.
const reserved = `nacos.server.main.port server.port nacos.server.ip nacos.inetutils.ip-address server.address
	nacos.member.list nacos.standalone`

// shared are the other settings that muster's node has too. A test compares them with its table.
var shared = append(strings.Fields(`nacos.server.contextPath server.servlet.contextPath server.servlet.context-path
	nacos.core.auth.enabled nacos.plugin.auth.nacos.token.secret.key nacos.core.auth.plugin.nacos.token.secret.key
	nacos.core.auth.default.token.secret.key nacos.plugin.auth.nacos.token.expire.seconds
	nacos.core.auth.plugin.nacos.token.expire.seconds nacos.core.auth.default.token.expire.seconds
	nacos.core.auth.server.identity.key nacos.core.auth.server.identity.value nacos.core.param.check.enabled
	management.endpoints.web.exposure.include`),
	electionTimeout, syncDelay, syncTimeout, syncRetry, verifyInterval, loadRetry, clientExpiry, expireInstance,
	pushDelay, pushTimeout, pushRetry, failuresAllowed, emptyServiceAge, metadataAge, serviceChecks, metadataChecks,
	cleanServices, metadataLength, warmup)

// onlyNacos are the settings that operators tune and muster's node lacks.
const onlyNacos = `nacos.core.protocol.distro.data.verify.timeoutMs
	nacos.core.protocol.distro.data.load.timeoutMs nacos.core.protocol.raft.data.snapshot_interval_secs
	nacos.core.protocol.raft.data.read_index_type nacos.core.protocol.raft.data.rpc_request_timeout_ms
	nacos.remote.server.grpc.sdk.keep-alive-time nacos.remote.server.grpc.sdk.keep-alive-timeout
	nacos.remote.server.grpc.cluster.keep-alive-time nacos.remote.server.grpc.cluster.keep-alive-timeout`

var known = manual.Manual{
	Server: "nacos", Names: slices.Concat(shared, strings.Fields(onlyNacos)), Silent: true, Parse: manual.Property,
	Ignored: manual.Ignoring(map[string]string{manual.Reserved: reserved + " nacos.home"}),
	Elsewhere: map[string]string{
		"preserved.heart.beat.interval":                "clients choose it, with load.heartbeat_interval",
		"preserved.heart.beat.timeout":                 "clients choose it, with load.unhealthy_after",
		"preserved.ip.delete.timeout":                  "clients choose it, with load.lease",
		"nacos.core.protocol.raft.election_timeout_ms": "did you mean " + electionTimeout + "?",
	},
}

// Assess implements registries.Tunable.
func (Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	r := read(known, tuning, true)
	r.Changes = changes(tuning.Version)
	return assess(r, true)
}

// AssessCompatible is Assess for another implementation, which may have any of Nacos's settings. Unless it imitates
// Nacos, it is taken to follow their documented meaning.
func AssessCompatible(tuning registries.Tuning) (registries.Effect, error) {
	return assess(read(known, tuning, tuning.AsNacos), tuning.AsNacos)
}

// clientMetadata is the length of metadata that suffices for muster's clients, apart from the load's longest.
const clientMetadata = 256

// minElectionMillis is the shortest election timeout of Nacos (JRaftServer.init).
const minElectionMillis = 5000

// read reads a tuning. It ignores a limit under which a correct node would refuse muster's clients, and with likeNacos
// the values that Nacos ignores.
func read(m manual.Manual, tuning registries.Tuning, likeNacos bool) *manual.Reading {
	r, ignored := m.Read(tuning), map[string]string{}
	below := func(name string, limit int) bool {
		value, err := strconv.Atoi(r.Values[name])
		return err == nil && value >= 0 && value < limit
	}
	if below(metadataLength, clientMetadata) {
		ignored[metadataLength] = fmt.Sprintf("muster's clients need a limit of at least %d", clientMetadata)
	}
	if likeNacos && below(electionTimeout, minElectionMillis) {
		ignored[electionTimeout] = fmt.Sprintf("Nacos raises it to %d", minElectionMillis)
	}
	uncertain := map[string]string{}
	for _, name := range []string{cleanServices, clientExpiry, warmup} {
		if _, set := r.Values[name]; !set || !likeNacos {
			continue
		}
		switch version := versionOf(tuning); {
		case version == "":
			uncertain[name] = "muster cannot tell the version of this release, and " + unread[name].why
		case unread[name].includes(version):
			ignored[name] = unread[name].why
		}
	}
	if len(ignored) > 0 {
		m.Ignored = maps.Clone(m.Ignored)
		maps.Copy(m.Ignored, ignored)
		r = m.Read(tuning)
	}
	if len(uncertain) > 0 {
		r.Uncertain = uncertain
	}
	return r
}

// AssessNode is Assess for muster's own node, which has some of Nacos's settings. A name without a dot is one of its
// flags, which it checks itself.
func AssessNode(tuning registries.Tuning) (registries.Effect, error) {
	node := known
	node.Server, node.Names = "muster's node", slices.Concat(shared, nodeFlags)
	node.Unknown = "muster's node does not have this setting; docs/reference/node.md lists those that it has"
	node.Ignored = manual.Ignoring(map[string]string{manual.Reserved: reserved, node.Unknown: onlyNacos})
	node.Parse = func(arguments []string) (name, value string, length int) {
		if strings.HasPrefix(arguments[0], "-D") {
			return manual.Property(arguments)
		}
		if name, value, length = manual.Flag(arguments); !slices.Contains(nodeFlags, name) {
			return "", "", 0
		}
		return name, value, length
	}
	for name := range tuning.Settings {
		if !strings.Contains(name, ".") {
			node.Names = append(slices.Clip(node.Names), name)
		}
	}
	maps.Copy(node.Ignored, manual.Ignoring(map[string]string{
		manual.Reserved: "addr listen members members-file data", "the profile is chosen with --profile": "profile",
	}))
	r := read(node, tuning, tuning.AsNacos)
	r.Trips = extraTrips(r, tuning.Instances)
	// An idle follower learns of a commit within two intervals.
	r.Sync = 2 * r.Longer(commitInterval, 0, 100*time.Millisecond)
	if r.Number(pushQueue, smallQueue) < smallQueue { // a push that finds no room is retried
		r.Push = r.Time(pushTimeout, time.Millisecond, 5*time.Second) +
			r.Time(pushRetry, time.Millisecond, time.Second)
	}
	// Each of four peers in turn must miss four reports.
	r.Recovery = 4 * 4 * r.Longer(reportEvery, 0, 2*time.Second)
	// A follower that was away may lack all writes. A search's background adds 60 ms to a round trip.
	roundTrip := 60*time.Millisecond + 2*min(tuning.ZoneDelay, time.Minute)
	r.Recovery += roundTrip * time.Duration(min(messages(r, appendEntries, tuning.Writes), 1e6))
	return assess(r, tuning.AsNacos)
}

// smallQueue is the number of waiting pushes that one change of many services can exceed.
const smallQueue = 16

// extraTrips returns how many more messages muster's node may send one after the other, to verify and to sync all
// instances.
func extraTrips(r *manual.Reading, instances int) int {
	const instanceBytes = 500 // as the node estimates a client with one instance
	return max(messages(r, syncClients, instances), messages(r, syncBytes, instances*instanceBytes)) +
		messages(r, verifyClients, instances)
}

// messages returns how many full messages a load takes under the limit of a flag, or 0 if that is not set.
func messages(r *manual.Reading, flag string, load int) int {
	if each := r.Number(flag, 0); each > 0 {
		return load / each
	}
	return 0
}

// statusInterval is how often Nacos decides whether it is ready (ServerStatusManager).
const statusInterval = 5 * time.Second

// assess derives the effect of the timing. A change is sent after a delay, and once more after a failure. What is lost
// then is repaired by the next verification but one. Each of two rounds of an election takes up to two timeouts. A
// report to a dead peer fails every 8 s.
func assess(r *manual.Reading, likeNacos bool) (registries.Effect, error) {
	longer := func(name string, usual time.Duration) time.Duration { return r.Longer(name, time.Millisecond, usual) }
	r.Push += longer(pushDelay, time.Second/2)
	r.Sync += longer(syncDelay, time.Second) + longer(syncRetry, 3*time.Second) + r.Push
	r.Slack = r.Sync
	// Nodes that start together fail to load each other's clients, and verify nothing until they have tried again.
	// Meanwhile, a node that takes over a client knows of no heartbeat since its registration.
	const usualLoadRetry = 30 * time.Second
	r.Settling = r.Time(loadRetry, time.Millisecond, usualLoadRetry)
	r.Recovery += r.Sync + longer(syncTimeout, 3*time.Second) + 2*longer(verifyInterval, 5*time.Second) +
		max(r.Settling-usualLoadRetry, 0) + 4*longer(electionTimeout, 5*time.Second) +
		8*time.Second*time.Duration(min(max(r.Number(failuresAllowed, 3)-3, 0), 1000))
	age := func(name string) time.Duration { return r.Time(name, time.Millisecond, time.Minute) }
	if shortest := min(age(emptyServiceAge), age(metadataAge)); shortest < time.Minute {
		r.Retained = shortest
	}
	if age(clientExpiry) < time.Minute {
		r.RetainedCopies = age(clientExpiry)
	}
	r.EmptyService = longer(emptyServiceAge, time.Minute) + longer(serviceChecks, time.Minute)
	r.UnusedOverride = longer(metadataAge, time.Minute) + longer(metadataChecks, 5*time.Second)
	r.KeepsServices = r.Is(cleanServices, false)
	r.ShortMetadata = r.Number(metadataLength, api.MaxMetadata) < api.MaxMetadata
	r.Startup = 4 * longer(electionTimeout, time.Second) // muster's node is ready before it has a leader
	r.Orphaned, r.Keeps = r.Time(clientExpiry, time.Millisecond, 0), r.Is(expireInstance, false)
	if r.Is(warmup, true) { // until it has tried again
		r.Warmup = r.Settling + statusInterval
	}
	version := versionOf(r.Applied)
	lacksLimit := version != "" && unread[clientExpiry].includes(version)
	if likeNacos && !isNacos1(r.Applied) && !lacksLimit {
		r.MaxLease = r.Time(clientExpiry, time.Millisecond, 3*time.Minute)
	}
	const subscribersPoll = 10 * time.Second
	r.Period = max(subscribersPoll, r.Time(verifyInterval, time.Millisecond, 0))
	if !isNacos1(r.Applied) {
		r.Timers = timersOf(r, likeNacos)
	}
	if likeNacos {
		r.Recovery += longer(electionTimeout, 5*time.Second) // followers look for the new leader once in each timeout
	}
	return r.Result()
}

// TunedCommand implements registries.Tunable. Each setting becomes a system property.
func (r Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	command, err := r.Command(fetched, members, self, data)
	properties := known.Each(tuning, func(name, value string) string { return "-D" + name + "=" + value })
	command.Arguments = manual.WithJava(command.Arguments, slices.Concat(tuning.Arguments, properties))
	return command, err
}
