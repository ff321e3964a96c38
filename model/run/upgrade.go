package run

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model"
	"muster/model/words"
)

// This file has all that muster knows about the recordings of earlier releases. It derives the fields that they lack,
// so that other code reads only today's format. A run whose muster was killed lacks some of the same fields.

// upgrade completes a plan that has just been read.
func (p Plan) upgrade() {
	for i := range p.Injections {
		s := &p.Injections[i]
		if s.SkipCause == "" && strings.Contains(s.Skipped, "this stage cannot strike it") {
			s.SkipCause = SkipUnsupported
		}
		if s.Kind == KindPartition && s.Sides == nil && s.Skipped == "" {
			s.Sides = sidesIn(s.Text, s.Machines)
		}
	}
}

// sidesIn returns the sides in a text such as "partition n1 (leader), n2 | n3", which names some machines.
func sidesIn(text string, machines []string) (sides [][]string) {
	isOtherWord := func(word string) bool { return !slices.Contains(machines, word) }
	for side := range strings.SplitSeq(strings.ReplaceAll(text, ",", " "), " | ") {
		sides = append(sides, slices.DeleteFunc(strings.Fields(side), isOtherWord))
	}
	return sides
}

// findCommand matches the Run.Replay of muster find. Its groups are what to run, and the flags.
var findCommand = regexp.MustCompile(`^muster find ('.*?'|\S+)( --seed .*)$`)

// buildFlag matches the flag with which that command chose a build. One of its groups is the release.
var buildFlag = regexp.MustCompile(` --(fixed)| --release (\S+)`)

// upgradedReplay returns a command of today that repeats the run in a folder.
func (r Run) upgradedReplay(folder Folder) string {
	found := findCommand.FindStringSubmatch(r.Replay)
	if found == nil {
		return r.Replay
	}
	name, flags := found[1], found[2]
	command := "simulate"
	var release string
	switch {
	case strings.Contains(flags, " --seeds 1"): // the bug of a client library
		command = "explore"
		flags = strings.Replace(flags, " --seeds 1", " --runs 1", 1)
	case name != r.Scenario || strings.HasSuffix(name, words.ShrunkSuffix): // only a run folder has the scenario
		return CommandLine("muster", "replay", string(folder))
	case slices.Contains([]string{"etcd", "nats", "consul"}, name):
		name += "-store"
		release = r.Options[OptionServerVersion] // the default has changed
	}
	if build := buildFlag.FindStringSubmatch(flags); build != nil {
		release = build[1] + build[2]
		flags = strings.Replace(flags, build[0], "", 1)
	}
	return "muster " + command + " --registry " + strings.TrimSuffix(name+"@"+release, "@") + flags
}

// exitSentence matches the Run.Interrupted of a program's exit in a run without Run.End.
var exitSentence = regexp.MustCompile(
	`(?s)the program on (\S+) ended at [^:]*(?:: (.*?))?(?: \(what it said is in [^)]*\))?$`)

// Ending returns how the run ended. For a run of an older build, which recorded only Run.Interrupted, it derives that
// from the sentence.
func (r Run) Ending() End {
	if r.End.Kind != Completed || r.Interrupted == "" {
		return r.End
	}
	if found := exitSentence.FindStringSubmatch(r.Interrupted); found != nil {
		return End{Kind: Exited, Machine: found[1], Reason: found[2]}
	}
	switch {
	case strings.HasPrefix(r.Interrupted, "whoever ran it stopped it"):
		return End{Kind: Canceled}
	case strings.HasPrefix(r.Interrupted, "not over:"):
		return End{Kind: Unfinished}
	}
	return End{Kind: Aborted}
}

// Upgraded returns a run with all that checkers need, given its history. It returns a complete run unchanged.
func (r Run) Upgraded(h model.History) Run {
	isCurrent := r.Options[optionRule] == currentRule
	if isCurrent && r.Traits != nil {
		return r
	}
	tolerances := r.upgradedTolerances()
	traits := *cmp.Or(r.Traits, new(r.presumedTraits(h)))
	name, _ := r.system()
	declaresStaleRoute := r.Options[OptionSystem] != "" && slices.Contains(tolerances, "stale-route")
	traits.ReadsAnyReplica = traits.ReadsAnyReplica || name == "nats" || declaresStaleRoute
	r.Traits = &traits
	r.Options = maps.Clone(r.Options)
	r.SetTolerances(tolerances)
	if r.ClosingBegan == 0 && r.details().Applications.Any() {
		r.ClosingBegan = r.closingIn(h)
	}
	return r
}

// upgradedTolerances returns the recorded tolerances, and those that the checkers of the run's release implied.
func (r Run) upgradedTolerances() []string {
	if _, isRecorded := r.Options[optionTolerances]; !isRecorded {
		ofEverySystem := strings.Fields(`exit-after-data-loss exit-after-repair exit-on-disk-fault pinned-client
			retransmitted-heartbeat late-push`)
		tolerances := slices.Concat(r.PresumedTolerances(), ofEverySystem, r.details().Granted.Tolerances)
		if name, _ := r.system(); name == ownNode { // it did not yet order deregistrations before heartbeats
			tolerances = append(tolerances, "late-heartbeat")
		}
		return tolerances
	}
	tolerances := r.Tolerances()
	if r.Options[optionRule] != currentRule && r.Traits != nil && r.Traits.UntimedPushes {
		tolerances = append(tolerances, "late-push")
	}
	if r.Options[optionRule] == "" { // its checkers did not judge during faults
		for _, name := range []string{"needs-majority", "slow-failover"} {
			if slices.Contains(r.PresumedTolerances(), name) && !slices.Contains(tolerances, name) {
				tolerances = append(tolerances, name)
			}
		}
	}
	return tolerances
}

// PresumedTolerances returns the tolerances of a system that has declared no [Weaknesses], by its name. It is a frozen
// copy of the declarations from before runs recorded them, so do not add systems or tolerances to it.
func (r Run) PresumedTolerances() []string {
	name, _ := r.system()
	tolerances := strings.Fields(map[string]string{
		ownNode:             "former-member forwarded-heartbeat",
		"nacos":             "late-heartbeat wall-clock",
		"r-nacos":           "late-heartbeat wall-clock needs-majority",
		"etcd":              "needs-majority paused-leader",
		"zookeeper":         "needs-majority",
		"consul":            "needs-majority slow-failover",
		"eureka":            "unreplicated-write memory-only late-heartbeat wall-clock",
		"eureka-preserving": "unreplicated-write memory-only late-heartbeat wall-clock",
		"nats":              "wall-clock needs-majority slow-failover stale-route",
	}[name])
	if name == ownNode || name == "nacos" || name == "r-nacos" {
		tolerances = append(tolerances, r.distroTolerances()...)
	}
	if r.Blockage != nil && name != ownNode {
		tolerances = append(tolerances, "goroutine-leak")
	}
	if name == "nats" || strings.HasPrefix(name, "nats-server ") { // as the registry and the store are named
		tolerances = append(tolerances, "failed-disk-call")
	}
	return tolerances
}

// distroTolerances returns the part of PresumedTolerances that the systems with Nacos's protocols share.
func (r Run) distroTolerances() []string {
	name, version := r.system()
	tolerances := []string{"unreplicated-write", "memory-only"}
	if name != ownNode || r.Profile != "nacos2" || r.Options[OptionNode] != "" {
		tolerances = append(tolerances, "protect-threshold")
	}
	isReleasedNacos1 := name == "nacos" && strings.HasPrefix(version, "1.")
	if r.Profile == "nacos1" || isReleasedNacos1 {
		tolerances = append(tolerances, "late-update", "renewing-update")
	}
	if r.Protocol != string(model.GRPC) {
		tolerances = append(tolerances, "lost-update")
	}
	if r.Protocol == string(model.GRPC) || r.details().Load.Mixed() {
		tolerances = append(tolerances, "stale-connection")
	}
	return tolerances
}

// presumedTraits returns the traits that follow from the system's name and the clients' calls.
func (r Run) presumedTraits(h model.History) Traits {
	t := Traits{IsPresumed: true}
	name, _ := r.system()
	isReplaced := name == ownNode && r.Options[OptionNode] != ""
	if name == ownNode || name == "nacos" {
		t.RaftPort = RaftPort
	}
	if t.RaftPort != 0 && !isReplaced {
		t.MembersPort = MembersPort
	}
	t.KeepsOverrides = slices.ContainsFunc(h.Records, func(r model.Record) bool { return r.Call == model.Select })
	return t.WithProfile(r.Profile)
}

// ownNode is the system of a run of muster's node, or of a program that replaces it.
const ownNode = ""

// system returns the name of the system that a run tested, and its version if that is known.
func (r Run) system() (name, version string) {
	var ofTarget string
	if r.Options[OptionTarget] != "" { // the first releases name its driver only in the replay command
		ofTarget = "nacos"
		arguments := strings.Fields(r.Replay)
		if at := slices.Index(arguments, "--registry"); at >= 0 && at+1 < len(arguments) {
			ofTarget = arguments[at+1]
		}
	}
	system := cmp.Or(r.Options[OptionServer], r.Options["target-registry"], ofTarget, r.Registry())
	name, version, _ = strings.Cut(system, "@")
	return name, version
}

// closingIn returns Run.ClosingBegan as a history shows it: the last provider starts after others were listed.
func (r Run) closingIn(h model.History) time.Duration {
	last := ""
	for _, m := range r.Machines {
		if m.Role == RoleProvider {
			last = m.Name
		}
	}
	othersListed := false
	for _, record := range h.Records {
		if record.Call == model.NodeListed && len(record.Names) > 0 {
			othersListed = true
		}
		if othersListed && record.Call == model.ProviderStarted && record.Client == last {
			return record.T
		}
	}
	return 0
}

// details is the part of Run.Details that the upgrade needs.
type details struct {
	Load         model.Load         `json:"load"`
	Applications model.Applications `json:"applications"`
	Granted      struct {
		Tolerances []string `json:"tolerances"`
	} `json:"granted"`
}

func (r Run) details() (d details) {
	_ = json.Unmarshal(r.Details, &d) // a Go test has none, and the checker reports damaged ones
	return d
}
