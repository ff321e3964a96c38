package etcd

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/registries"
	"muster/registries/internal/manual"
)

// The settings that are passed on, by their type. The others are whole numbers.
var (
	// durations count nanoseconds in YAML.
	durations = strings.Fields(`backend-batch-interval grpc-keepalive-min-time grpc-keepalive-interval
		grpc-keepalive-timeout raft-read-timeout raft-write-timeout watch-progress-notify-interval corrupt-check-time
		compact-hash-check-time compaction-sleep-interval experimental-watch-progress-notify-interval
		experimental-corrupt-check-time experimental-compact-hash-check-time experimental-compaction-sleep-interval`)
	switches = strings.Fields(`pre-vote initial-election-tick-advance strict-reconfig-check unsafe-no-fsync
		experimental-compact-hash-check-enabled experimental-enable-lease-checkpoint
		experimental-enable-lease-checkpoint-persist experimental-initial-corrupt-check`)
	texts = strings.Fields(`auto-compaction-mode auto-compaction-retention backend-bbolt-freelist-type feature-gates
		verify`)
)

// safe names the settings that are passed on.
var safe = slices.Compact(slices.Sorted(slices.Values(slices.Concat(
	slices.DeleteFunc(slices.Clone(settings.Names), func(n string) bool { return n == "log-level" }),
	durations, switches, texts,
	strings.Fields("compaction-batch-limit max-learners experimental-compaction-batch-limit "+formerCatchUp)))))

// formerCatchUp is the flag that catchUp replaces. Its key in a file is formerCatchUpKey.
const (
	formerCatchUp    = "experimental-snapshot-catchup-entries"
	formerCatchUpKey = "experimental-snapshot-catch-up-entries"
)

// file describes the file of --config-file, and a file of ETCD_… variables.
var file = &registries.SettingsFile{
	Usual: "etcd.conf.yml", Syntaxes: []registries.Syntax{registries.YAML, registries.JSON, registries.Environment},
	Safe: safe, Interpret: interpret, Launch: launch,
	Words: strings.Fields(`periodic revision array map all assert lock none CompactHashCheck FastLeaseKeepAlive
		InitialCorruptCheck LeaseCheckpoint LeaseCheckpointPersist PriorityRequest SetMemberLocalAddr
		StopGRPCServiceOnDefrag TxnModeWriteWithSharedBuffer`),
	Replaced: manual.Ignoring(map[string]string{
		manual.Addresses: `name listen-* advertise-* initial-advertise-* initial-cluster* discovery* force-new-cluster
			cors host-whitelist socket-* proxy*`,
		manual.Storage: "data-dir wal-dir config-file",
		manual.Logins: `client-* peer-* auth-* bcrypt-cost cipher-suites tls-* self-signed-cert-validity cert-file
			key-file trusted-ca-file auto-tls root-password`,
		manual.Logs: `log* debug enable-log-rotation metrics listen-metrics-urls enable-pprof warning-*
			enable-distributed-tracing distributed-tracing-* experimental-enable-distributed-tracing
			experimental-distributed-tracing-* experimental-warning-*`,
	}),
	Unused: manual.Ignoring(map[string]string{
		manual.NoClient: "enable-v2 v2-deprecation enable-grpc-gateway",
	}),
	Members: func(settings map[string]string) int {
		members := map[string]bool{} // a member may have several URLs
		for entry := range strings.SplitSeq(settings["initial-cluster"], ",") {
			if name, _, found := strings.Cut(entry, "="); found {
				members[strings.TrimSpace(name)] = true
			}
		}
		return len(members)
	},
}

var launch = registries.Launch{
	Names: []string{"etcd"}, Program: regexp.MustCompile(`(^|/)etcd(\.exe)?$`),
	Tools: regexp.MustCompile(`(^|/)(etcdctl|etcdutl|grpc-proxy|gateway|--?(version|help|h))$`),
	Serves: func(settings map[string]string) bool {
		return settings["listen-client-urls"]+settings["listen-peer-urls"]+settings["initial-cluster"] != ""
	},
	Switches: slices.Concat(switches, strings.Fields(`auto-tls peer-auto-tls client-cert-auth peer-client-cert-auth
		enable-pprof enable-v2 enable-grpc-gateway force-new-cluster debug socket-reuse-port socket-reuse-address
		enable-log-rotation enable-distributed-tracing experimental-enable-distributed-tracing memory-mlock
		experimental-memory-mlock peer-skip-client-san-verification experimental-peer-skip-client-san-verification`)),
	FileOptions: []string{"config-file"}, Exclusive: true, Images: images(),
	Chart: manual.Pairs(`autoCompactionMode=auto-compaction-mode autoCompactionRetention=auto-compaction-retention
		configuration.*=*`),
}

// interpret is a registries.SettingsFile.Interpret. Each source has its own spelling of a name, and etcd takes no
// other.
func interpret(given registries.Given) registries.Taken {
	name := strings.Replace(settings.Folded(given.Name), "catch-up", "catchup", 1)
	taken := registries.Taken{Name: name, Value: given.Value}
	variable := "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	isVariable := given.Source == registries.FromVariable
	key := strings.Replace(name, formerCatchUp, formerCatchUpKey, 1)
	switch {
	case isVariable && !strings.HasPrefix(given.Name, "ETCD_"):
		taken.Name = ""
	case !slices.Contains(safe, name):
	case isVariable && given.Name != variable:
		taken.Ignored = "etcd ignores this spelling; did you mean " + variable + "?"
	case !isVariable && variable == verify:
		taken.Ignored = "etcd takes it only as the variable " + verify
	case given.Source == registries.FromFlag && given.Name != name:
		taken.Refused = "etcd has no such flag; did you mean --" + name + "?"
	case given.Source != registries.FromFile:
		taken.Value, taken.Refused = flagValue(name, given.Value)
	case name == "raft-read-timeout" || name == "raft-write-timeout":
		taken.Ignored = "etcd ignores it in a file, and takes it only as a flag or a variable"
	case !strings.EqualFold(given.Name, key):
		taken.Ignored = "etcd ignores this key in a file; did you mean " + key + "?"
	case given.Value != "":
		taken.Value, taken.Refused = fileValue(name, given)
	}
	return taken
}

// flagValue returns the value of a flag or a variable in its usual form, or else why etcd refuses it.
func flagValue(name, text string) (value, refused string) {
	switch {
	case slices.Contains(texts, name):
		return text, ""
	case slices.Contains(switches, name):
		truth, err := strconv.ParseBool(text)
		if err != nil {
			return "", name + " must be true or false"
		}
		return strconv.FormatBool(truth), ""
	case slices.Contains(durations, name):
		if _, err := time.ParseDuration(text); err != nil {
			return "", name + " must be a duration such as 10s"
		}
		return text, ""
	}
	if _, err := strconv.ParseInt(text, 0, 64); err != nil {
		return "", name + " must be " + wholeNumber(name)
	}
	return manual.Decimal(text), ""
}

// fileValue is flagValue for a value in YAML 1.1.
func fileValue(name string, given registries.Given) (value, refused string) {
	_, notNumber := strconv.ParseFloat(given.Value, 64)
	switch {
	case slices.Contains(texts, name) && given.Plain && notNumber == nil:
		return "", name + " must be in quotes, because etcd takes only a string for it"
	case slices.Contains(texts, name):
		return given.Value, ""
	case slices.Contains(switches, name):
		word := strings.ToLower(given.Value)
		truth, ok := manual.Truth(word)
		if word == "y" || word == "n" {
			truth = word == "y"
			ok = true
		}
		usualCases := []string{word, strings.ToUpper(word), strings.ToUpper(word[:1]) + word[1:]}
		if !ok || given.Quoted || !slices.Contains(usualCases, given.Value) {
			return "", name + " must be true or false, without quotes"
		}
		return strconv.FormatBool(truth), ""
	}
	value = manual.Decimal(given.Value)
	if number, err := strconv.ParseFloat(value, 64); err == nil && number == math.Trunc(number) && number < 1e15 {
		value = strconv.FormatFloat(number, 'f', 0, 64) // such as 5e3
	}
	if _, err := strconv.ParseInt(value, 10, 64); err != nil || given.Quoted {
		return "", name + " must be " + wholeNumber(name) + ", without quotes"
	}
	if slices.Contains(durations, name) {
		value += "ns"
	}
	return value, ""
}

// wholeNumber describes the values of a setting that is written as a number.
func wholeNumber(name string) string {
	switch {
	case name == "election-timeout" || name == "heartbeat-interval":
		return "a whole number of milliseconds"
	case slices.Contains(durations, name):
		return "a whole number of nanoseconds in etcd's file"
	}
	return "a whole number"
}
