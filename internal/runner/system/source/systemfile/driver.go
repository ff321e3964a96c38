package systemfile

import (
	"context"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"muster/checker/verdict"
	"muster/model/run"
	"muster/registries"
)

// The default ports, with an adapter and without.
const (
	defaultPort = 7000
	nacosPort   = 8848
)

func (f *File) ports() []int {
	switch {
	case len(f.Ports) > 0:
		return f.Ports
	case f.Adapter != "":
		return []int{defaultPort}
	}
	return []int{nacosPort}
}

// Local is the version of a server that is not a release.
const Local = "local"

// Version returns the version of a released server, or Local.
func (f *File) Version() string {
	if _, version, released := strings.Cut(f.Server, "@"); released && f.Builds() && !filepath.IsAbs(f.Server) {
		return strings.TrimPrefix(version, "v")
	}
	return Local
}

// Facts describes the registry.
func (f *File) Facts() registries.Facts {
	facts := registries.Facts{
		Name: f.Name, Versions: []string{f.Version()}, Ports: f.ports(), Own: f.Adapter != "", Adapter: f.Adapter,
		Starts: f.Startup + 30*time.Second, Restarts: f.Startup, Startup: f.Startup, StartInterval: f.StartInterval,
		// Whatever speaks Nacos's API may probe, unless a flag switches that off.
		Probes:   f.Probes || f.Adapter == "" && !f.startsAsNode() && f.Promises.Persistent,
		Promises: f.promises(), Traits: run.Traits{Promised: f.Promises.stated()}, Unpromised: names(f.Promises.Except),
		Tolerances: names(f.tolerances()),
		ParseLog:   f.logParser(), Ranges: f.Ranges, Triggers: f.triggers(), Store: f.storeFeatures(),
		Flags:   []string{"--system", f.Path},
		Options: map[string]string{run.OptionSystem: f.Path, run.OptionSystemHash: f.StartHash()},
		Use:     run.CommandLine("muster", "live", "calm", "--system", f.Path) + " --target {hosts}",
		Secrets: f.secrets(),
	}
	facts.Traits.ReadsAnyReplica = slices.Contains(f.Tolerances, verdict.StaleRoute)
	if f.Lists != nil {
		facts.Traits.Shows = &run.Shows{Unhealthy: f.Lists.Unhealthy}
		if f.Lists.Duplicates {
			facts.Traits.Shows.Duplicates = run.DuplicatesAnyhow
		}
	}
	if f.Node {
		facts.Flags, facts.Options[run.OptionSystemServer] = append(facts.Flags, "--node", f.Server), f.Server
	}
	if f.Server != "" {
		facts.Guest = &registries.Guest{Hear: facts.ParseLog}
	}
	return facts
}

func names[Name ~string](values []Name) (all []string) {
	for _, name := range values {
		all = append(all, string(name))
	}
	return all
}

// logParser returns Facts.ParseLog.
func (f *File) logParser() func(string) (registries.State, bool) {
	patterns := sync.OnceValue(func() (compiled [2]*regexp.Regexp) {
		for i, pattern := range []string{f.Log.Leader, f.Log.Follower} {
			if pattern != "" {
				compiled[i], _ = regexp.Compile(pattern) // Read has checked it
			}
		}
		return compiled
	})
	return func(line string) (registries.State, bool) {
		for i, pattern := range patterns() {
			if pattern == nil || !pattern.MatchString(line) {
				continue
			}
			state := registries.State{Leads: i == 0}
			if at := pattern.SubexpIndex("term"); at > 0 {
				state.Term, _ = strconv.ParseUint(pattern.FindStringSubmatch(line)[at], 10, 64) // 0 means unknown
			}
			return state, true
		}
		return registries.State{}, false
	}
}

// Fetch returns errors.ErrUnsupported. The server may change at any time, so it is built like a --node.
func (*File) Fetch(context.Context, string, string, func(string)) error { return errors.ErrUnsupported }

// Ask reports that a node serves if it accepts a connection at its first port.
func (*File) Ask(ctx context.Context, dial registries.Dial, node registries.Member) (registries.State, error) {
	conn, err := dial(ctx, "tcp", node.Address(0))
	if err != nil {
		return registries.State{}, err
	}
	return registries.State{Serves: true}, conn.Close()
}
