package fit

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker/history"
	"muster/internal/runner/system"
	"muster/model/run"
	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// fieldSettingsFile names the settings file in messages about a scenario.
const fieldSettingsFile = "cluster.settings_file"

// flagsOf returns the flags that have asked for a description's protocol, profile and settings.
func flagsOf(d system.Description) (flags []string) {
	for _, given := range [][2]string{
		{"--protocol", string(d.Clients.Protocol)}, {"--profile", string(d.Server.Profile)},
		{"--settings", d.Server.Settings.File},
	} {
		if given[1] != "" {
			flags = append(flags, given[:]...)
		}
	}
	if d.Server.Settings.Production {
		flags = append(flags, "--production")
	}
	return flags
}

// Configure gives a fitted scenario the settings of its file or of --settings, and the defaults that it is to start
// from. It then applies all its settings, and returns what became of them. written holds the bounds that must stay.
func Configure(
	d system.Description, scenario scenarios.Scenario, written history.Bounds,
) (_ scenarios.Scenario, summary []run.Omission, _ error) {
	c := &scenario.Cluster
	path := cmp.Or(d.Server.Settings.File, c.SettingsFile)
	c.SettingsFile = ""
	scenario.Flags = flagsOf(d)
	hasObjectives := scenario.HasObjectives()
	measuresDefaults := hasObjectives && d.Can.RestoreDefaults
	if path != "" || measuresDefaults {
		c.Defaults = cmp.Or(c.Defaults, scenarios.ServerDefaults)
	}
	if path == "" {
		return tune(d, scenario, written, false)
	}
	file, err := d.Server.Settings.Read(path)
	if err != nil {
		return scenario, nil, fmt.Errorf("%s: %s: %w", cmp.Or(scenario.File, scenario.Name), fieldSettingsFile, err)
	}
	var open []string
	for _, name := range file.Undecided {
		if !overrides(d, *c, name, "") {
			open = append(open, name)
		}
		summary = append(summary, setByScenario(file, name))
	}
	if len(open) > 0 {
		return scenario, nil, file.Refusal(open)
	}
	own, taken := c.Settings, map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(file.Safe)) {
		if !overrides(d, *c, name, file.Safe[name]) {
			taken[name] = file.Safe[name]
			continue
		}
		summary = append(summary, setByScenario(file, name))
	}
	if len(taken) > 0 {
		c.Settings = maps.Clone(taken)
		maps.Copy(c.Settings, own)
	}
	scenario, omitted, err := tune(d, scenario, written, true)
	for i, o := range omitted {
		if taken[o.What] != "" && slices.Contains(file.OfImage, o.What) {
			omitted[i].What = ofImage + o.What
		}
	}
	maps.DeleteFunc(taken, func(name, _ string) bool { return scenario.Cluster.Settings[name] == "" })
	summary = slices.Concat(releaseSummary(d, scenario, file), file.Summary(taken, scenario.Cluster.Nodes), summary,
		omitted)
	if d.Server.Is(system.KindOwnNode) && !scenario.Cluster.AsNacos {
		summary = append(summary, run.Omission{Kind: run.Replaced, What: strings.TrimSpace("Nacos " + file.Release),
			Why: "this is muster's node, which recovers faster; to predict Nacos, add --as-nacos"})
	}
	if !d.Can.StartNodes { // the file describes the nodes, so muster replaces nothing
		summary = slices.DeleteFunc(summary, func(o run.Omission) bool { return o.Kind == run.Replaced })
	}
	for i, o := range summary {
		summary[i].OfSettings = true
		if o.Kind == run.Applied && len(taken) > 0 && !d.Can.StartNodes {
			summary[i].Why += "; the target is judged as if it had that"
		}
	}
	return scenario, summary, err
}

// ofImage precedes the name of a setting that is not written in the file.
const ofImage = "the image's default "

// setByScenario says that a scenario replaces a setting of its file.
func setByScenario(file system.SettingsFile, name string) run.Omission {
	what := name + " of the file"
	if slices.Contains(file.OfImage, name) {
		what = ofImage + name
	}
	return run.Omission{Kind: run.NotApplied, What: what, Why: "the scenario or --vary sets it"}
}

// overrides reports whether a cluster gives all its nodes a setting in any spelling, other than with this very value.
func overrides(d system.Description, c scenarios.Cluster, name, value string) bool {
	if given, set := c.Settings[name]; set {
		return given != value
	}
	written := registries.Tuning{Settings: c.SettingsOf(""), Arguments: c.Arguments, Version: c.NacosRelease}
	effect, _ := d.Server.Settings.Assess(written) // tune reports the error
	return slices.Contains(effect.Given, name)
}

// notImitated returns the reason for a setting that real Nacos takes and muster's node ignores, or "" for any other.
func notImitated(d system.Description, scenario scenarios.Scenario, key string) string {
	name := key[strings.Index(key, "/")+1:]
	alone := registries.Tuning{Settings: map[string]string{name: scenario.Cluster.Settings[key]}}
	alone.Arguments = scenario.Cluster.Arguments // they choose the generation of Nacos
	alone.Version = scenario.Cluster.NacosRelease
	if effect, err := (nacos.Registry{}).Assess(alone); err != nil || effect.Ignored[name] != "" {
		return ""
	}
	if !d.Server.Is(system.KindOwnNode) || !strings.Contains(name, ".") { // a flag of muster's node has no dot
		return ""
	}
	command := []string{"muster", "live", cmp.Or(scenario.File, scenario.Name), "--registry", "nacos"}
	if d.Server.Settings.File != "" {
		command = append(command, "--settings", d.Server.Settings.File)
	}
	if d.Clients.Protocol != "" {
		command = append(command, "--protocol", string(d.Clients.Protocol))
	}
	for _, value := range scenario.Varied.Values {
		if strings.HasPrefix(value.String(), key+"=") { // the others would give each run a reason of its own
			command = append(command, "--vary", value.String())
		}
	}
	advice := "run: "
	if slices.ContainsFunc(scenario.Plan.Kinds(), func(kind run.Kind) bool { return kind.HasOnly(run.CutsPower) }) {
		advice = "replace crash by kill, and run: "
	}
	return "muster's node does not imitate it; to try it, " + advice + run.CommandLine(command...)
}

// Changes returns the settings that the driver changes in a fitted scenario. A run also records those of its stage.
func Changes(d system.Description, scenario scenarios.Scenario) []run.Change {
	effect, _ := Assess(d, scenario) // fitting has reported the error
	return effect.Changes
}
