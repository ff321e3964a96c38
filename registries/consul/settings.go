package consul

import (
	"cmp"
	"fmt"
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

// The settings that decide how long a recovery takes.
const (
	raftMultiplier = "performance.raft_multiplier"
	probeInterval  = "gossip_lan.probe_interval"
	suspicion      = "gossip_lan.suspicion_mult"
	retryInterval  = "retry_interval"
)

// cleanup makes autopilot remove failed servers.
const cleanup = "autopilot.cleanup_dead_servers"

const connectionLimit, nodeID = "limits.http_max_conns_per_client", "node_id"

var names = append(strings.Fields(`performance.rpc_hold_timeout performance.leave_drain_time gossip_lan.probe_timeout
	gossip_lan.gossip_interval gossip_lan.gossip_nodes gossip_lan.retransmit_mult autopilot.cleanup_dead_servers
	autopilot.last_contact_threshold autopilot.max_trailing_logs autopilot.min_quorum
	autopilot.server_stabilization_time leave_on_terminate skip_leave_on_interrupt rejoin_after_leave reconnect_timeout
	check_update_interval discovery_max_stale raft_snapshot_interval raft_snapshot_threshold raft_trailing_logs
	default_query_time max_query_time use_streaming_backend limits.http_max_conns_per_client limits.rpc_rate
	limits.rpc_max_burst log_level`), raftMultiplier, probeInterval, suspicion, retryInterval)

var known = manual.Manual{
	Server: "consul",
	Names:  names,
	Ignored: manual.Ignoring(map[string]string{
		manual.Reserved: `node_name node_id data_dir bind_addr client_addr advertise_addr server bootstrap
			bootstrap_expect retry_join start_join ports ports.* addresses addresses.*`,
		"muster's clients use the HTTP API, and DNS is off": "dns_config dns_config.*",
		"the cluster is one datacenter without a WAN":       "gossip_wan gossip_wan.* reconnect_timeout_wan",
	}),
	Elsewhere: map[string]string{"ttl": "clients choose the TTL of their check, with load.lease"},
	Includes:  []string{"config_file", "config_dir"},
	Fold:      func(name string) string { return manual.Qualified(strings.ReplaceAll(name, "-", "_"), names) },
}

// presets are the settings that muster changes.
var presets = []run.Change{
	{Name: raftMultiplier, Value: "1", Default: "5", Notable: true, Optional: true,
		Why: "HashiCorp recommends it for production"},
	{Name: retryInterval, Value: "1s", Default: "30s", Notable: true, Optional: true,
		Why: "an agent that starts before its peers joins them at once"},
	{Name: connectionLimit, Value: "0", Default: "200", Why: "many clients share an address"},
	{Name: "connect.enabled", Value: "false", Why: "the clients use no service mesh"},
	{Name: "disable_update_check", Value: "true", Default: "false", Why: "the nodes contact nothing but each other"},
}

// simulatedPresets are those that simulated nodes get too. Guest.NodeArguments sets the ID.
var simulatedPresets = []run.Change{
	{Name: cleanup, Value: "false", Default: "true", Notable: true, Optional: true,
		Why: "autopilot would remove a failed server, so a second failure would end the majority"},
	{Name: nodeID, Value: "fixed", Default: "random", Why: "a power cut can lose a generated ID"},
}

// assignment matches a number, a duration or a truth value in a fragment of HCL.
var assignment = regexp.MustCompile(`(\w+)"?\s*[=:]\s*"?(\d[\w.]*|true|false)`)

// wanBlock matches the block gossip_wan, whose keys have the same names as those of gossip_lan.
var wanBlock = regexp.MustCompile(`gossip_wan"?\s*[=:]?\s*\{[^}]*\}`)

// maxSimulated limits the instances of a simulated cluster, whose cost grows with the square of their number.
const maxSimulated = 5000

// ranges are the settings that a search varies.
var ranges = []registries.Range{
	{Setting: "raft_snapshot_threshold", Min: 2, Max: 100, Compacts: true},
	{Setting: "raft_snapshot_interval", Min: 1, Max: 30, Unit: "s", Compacts: true},
	{Setting: "raft_trailing_logs", Min: 10, Max: 1000, Compacts: true},
	{Setting: "gossip_lan.gossip_nodes", Min: 1, Max: 3},
}

// Assess implements registries.Tunable. Raft's timeouts are the multiplier in seconds. A follower notices a lost leader
// within three of them, and each of two rounds of an election takes up to two. Gossip declares a member dead after a
// probe and at most six times suspicion_mult intervals.
func (Registry) Assess(tuning registries.Tuning) (registries.Effect, error) {
	if tuning.Simulated && tuning.Instances > maxSimulated {
		return registries.Effect{}, fmt.Errorf("the load has %d instances, but a simulated Consul takes at most %d, "+
			"because its agents go through all their checks at each heartbeat; use fewer, or muster live",
			tuning.Instances, maxSimulated)
	}
	r := read(tuning)
	const slowest, maxSuspicion = 10, 100 // Consul refuses a larger multiplier
	r.Election = time.Second * time.Duration(min(max(r.Number(raftMultiplier, 1), 1), slowest))
	raft := 7 * (r.Election - time.Second)
	probes := 1 + 6*min(r.Number(suspicion, 4), maxSuspicion)
	gossip := r.Time(probeInterval, 0, time.Second)*time.Duration(probes) - (1+6*4)*time.Second
	r.Startup = raft
	if tuning.Simulated {
		r.Changes = append(r.Changes, reducedBuild)
	}
	r.Period = time.Minute // of the leader's comparison of members with the catalog
	// A service is critical for a minute, and its agent looks for such services every 30 s. Anti-entropy waits for a
	// random time of one to two minutes.
	removal := cmp.Or(tuning.Lease, Registry{}.Facts().Promises.Lease) + time.Minute + 30*time.Second
	r.Timer = max(removal, 2*time.Minute)
	r.TimerEffect = "removes critical services, or repairs the catalog"
	r.Recovery = raft + max(0, gossip) + r.Longer(retryInterval, 0, time.Second)
	return r.Result()
}

// read reads a tuning, with the fragments of HCL among its arguments, and adds muster's own settings.
func read(tuning registries.Tuning) *manual.Reading {
	unusable := map[string]string{}
	if tuning.Simulated {
		unusable["muster finds the leader of simulated nodes in their usual log"] = "log_level log_json"
	}
	if tuning.Version == release {
		unusable[tooNew] = newerNames
	}
	usable := known
	usable.Ignored = manual.Ignoring(unusable)
	maps.Copy(usable.Ignored, known.Ignored)
	r := usable.Read(tuning)
	arguments := wanBlock.ReplaceAllString(strings.Join(tuning.Arguments, " "), "")
	for _, found := range slices.Backward(assignment.FindAllStringSubmatch(arguments, -1)) {
		if name := known.Folded(found[1]); r.Values[name] == "" {
			r.Values[name], r.Given = found[2], append(r.Given, name)
		}
	}
	r.Preset(presets...)
	if tuning.Simulated {
		r.Preset(simulatedPresets...)
	}
	return r
}

// TunedCommand implements registries.Tunable. Each setting becomes a fragment of HCL. A later fragment wins.
func (Registry) TunedCommand(
	tuning registries.Tuning, fetched string, members []registries.Member, self int, data string,
) (registries.Command, error) {
	arguments := placement(fetched, members, self, data)
	for _, change := range read(tuning).Changes {
		switch change.Name {
		case nodeID:
		case retryInterval: // a fragment would override this flag among the tuning's arguments
			arguments = append(arguments, "-retry-interval="+change.Value)
		default:
			arguments = append(arguments, fragment(change.Name, change.Value))
		}
	}
	return registries.Command{Arguments: slices.Concat(arguments, tuning.Arguments, known.Each(tuning, fragment))}, nil
}

// fragment returns the argument for a setting. The name a.b is the key b of the block a.
func fragment(name, value string) string {
	if !literal.MatchString(value) && !manual.Bracketed(value) {
		value = strconv.Quote(value)
	}
	return "-hcl=" + strings.ReplaceAll(name, ".", " { ") + " = " + value +
		strings.Repeat(" }", strings.Count(name, "."))
}

// literal matches the scalars that HCL takes without quotes.
var literal = regexp.MustCompile(`^(true|false|-?\d+(\.\d+)?)$`)
