package simulated

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"

	"muster/internal/runner/stage"
	"muster/model/applaunch"
	"muster/model/host"
	"muster/model/run"
	"muster/scenarios"
)

// versionWazero is the key for the version of wazero, in runs that used it.
const versionWazero = "wazero"

// Repeats reports whether running scenario with these options and r's seed would reproduce the finished run r. That
// requires the same guests and the same build of muster.
func (p *Programs) Repeats(ctx context.Context, r run.Run, scenario scenarios.Scenario, options Options) bool {
	if r.Stage != scenarios.StageSimulated || r.Interrupted != "" || r.Fork != nil ||
		!stage.OfThisBuild(r) || options.Last != 0 {
		return false
	}
	given, recorded := p.given(options).Options, maps.Clone(r.Versions)
	delete(recorded, versionWazero) // both engines give the same trace
	if !maps.Equal(recorded, stage.Versions()) || !maps.Equal(optionsOf(r, given), given) {
		return false
	}
	if r.Options[optionApplicationFiles] != applaunch.HashOfFiles(scenario.Applications) {
		return false
	}
	if !scenario.WasRun(r) {
		return false
	}
	guests := p.Guests()
	if len(r.Guests) > len(guests) { // nodes were upgraded
		_, next, err := p.next.get(ctx)
		if err != nil {
			return false
		}
		guests = append(guests, next)
	}
	return slices.Equal(r.Guests, guests)
}

// optionsOf returns the options of a run that are stage settings: the standard options, and any option that is a key of
// more.
func optionsOf(r run.Run, more map[string]string) map[string]string {
	given := map[string]string{}
	usual := []string{optionTrace, run.OptionNode, run.OptionNext, run.OptionTags, run.OptionRegistry}
	for _, name := range slices.AppendSeq(usual, maps.Keys(more)) {
		if value, there := r.Options[name]; there {
			given[name] = value
		}
	}
	return given
}

// Build returns a hash of the guests and of muster itself. A run depends only on these, its scenario, its seed and its
// options.
func (p *Programs) Build() (string, error) {
	if _, err := host.BuildHash(); err != nil {
		return "", fmt.Errorf("hashing this executable: %w", err)
	}
	parts := []any{stage.Versions(), p.Guests()}
	if hash := p.systemHash(); hash != "" {
		parts = append(parts, hash)
	}
	text, err := json.Marshal(parts)
	return fmt.Sprintf("%x", sha256.Sum256(text))[:16], err
}

// secretsHash matches the part of a systemHash that covers secrets, and so differs between users.
var secretsHash = regexp.MustCompile(`\+\w+`)

// systemHash identifies how system files start the nodes. It is empty for other systems.
func (p *Programs) systemHash() string { return p.given(Options{}).Options[run.OptionSystemHash] }
