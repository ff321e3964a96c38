package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/checker"
	"muster/internal/harness/settingsfile"
	"muster/internal/harness/tuning"
	"muster/model/run"
	"muster/registries"
	"muster/registries/nacos"
	"muster/scenarios"
)

// fieldSettingsFile names the settings file in messages about a scenario.
const fieldSettingsFile = "cluster.settings_file"

// settingsConflict returns an error if the system cannot take the file of --settings.
func (s Spec) settingsConflict() error {
	switch {
	case s.Settings == "":
	case len(s.Target) > 0:
		return errors.New("--target uses the nodes as they are, so it cannot be combined with --settings")
	case s.Finding != "":
		return errors.New("--hunt brings its own settings, so it cannot be combined with --settings; use --registry")
	case s.System != "":
		return errors.New("--settings cannot read the files of a --system; write its settings in cluster.settings")
	}
	return nil
}

// settingsOwner returns the registry whose settings files the system takes.
func (s Spec) settingsOwner() registries.Registry {
	if registry, _ := s.Driver(); registry != nil {
		return registry
	}
	return nacos.Registry{}
}

// readSettings reads a settings file. A pipe can be read only once, so the spec keeps the result for that of the flag.
func (s Spec) readSettings(path string) (settingsfile.File, error) {
	if s.settings != nil && path == s.Settings {
		return *s.settings, nil
	}
	registry := s.settingsOwner()
	if registry.Facts().SettingsFile == nil {
		return settingsfile.File{}, fmt.Errorf("muster cannot read the files of %s; write its settings in "+
			"cluster.settings", registry.Facts().Name)
	}
	file, err := settingsfile.Read(path, registry)
	if err != nil {
		return file, err
	}
	if _, err := s.assess(registries.Tuning{Settings: file.Safe}); err != nil {
		return file, fmt.Errorf("%s: %w", path, err)
	}
	return file, nil
}

// resolveSettings reads the file of --settings, if there is one.
func (s Spec) resolveSettings() (Spec, error) {
	if s.Settings == "" || s.settings != nil {
		return s, nil
	}
	file, err := s.readSettings(s.Settings)
	if err != nil {
		return s, fmt.Errorf("--settings: %w", err)
	}
	s.settings = &file
	return s, nil
}

// configure gives a fitted scenario the settings of its file or of --settings, and the defaults that it is to start
// from. It then applies all its settings, and returns what became of them. written holds the bounds that must stay.
func (s Spec) configure(
	scenario scenarios.Scenario, written checker.Bounds,
) (_ scenarios.Scenario, summary []run.Omission, _ error) {
	c := &scenario.Cluster
	path := cmp.Or(s.Settings, c.SettingsFile)
	c.SettingsFile, scenario.SettingsFlag = "", s.Settings
	if len(s.Target) > 0 && path != "" {
		summary = append(summary, run.Omission{Kind: run.NotApplied, What: fieldSettingsFile, Why: targetReasons()[""]})
		path = ""
	}
	released := s.Registry != "" && s.file == nil && len(s.Target) == 0 // only their drivers change defaults
	if hasObjectives := released && scenario.Objectives != (checker.Objectives{}); hasObjectives || path != "" {
		c.Defaults = cmp.Or(c.Defaults, scenarios.ServerDefaults)
	}
	if path == "" {
		scenario, omitted, err := s.tune(scenario, written, false)
		return scenario, append(summary, omitted...), err
	}
	file, err := s.readSettings(path)
	if err != nil {
		return scenario, nil, fmt.Errorf("%s: %s: %w", cmp.Or(scenario.File, scenario.Name), fieldSettingsFile, err)
	}
	own, taken := c.Settings, map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(file.Safe)) {
		if !s.overrides(*c, name, file.Safe[name]) {
			taken[name] = file.Safe[name]
			continue
		}
		summary = append(summary,
			run.Omission{Kind: run.NotApplied, What: name + " of the file", Why: "the scenario or --vary sets it"})
	}
	if len(taken) > 0 {
		c.Settings = maps.Clone(taken)
		maps.Copy(c.Settings, own)
	}
	scenario, omitted, err := s.tune(scenario, written, true)
	maps.DeleteFunc(taken, func(name, _ string) bool { return scenario.Cluster.Settings[name] == "" })
	summary = slices.Concat(file.Summary(taken, scenario.Cluster.Nodes), summary, omitted)
	if !s.ThirdParty() && !scenario.Cluster.AsNacos {
		summary = append(summary, run.Omission{Kind: run.Replaced, What: "Nacos",
			Why: "this is muster's node, which recovers faster; to predict Nacos, add --as-nacos"})
	}
	for i := range summary {
		summary[i].OfSettings = true
	}
	return scenario, summary, err
}

// overrides reports whether a cluster gives all its nodes a setting in any spelling, other than with this very value.
func (s Spec) overrides(c scenarios.Cluster, name, value string) bool {
	if given, set := c.Settings[name]; set {
		return given != value
	}
	written := registries.Tuning{Settings: c.SettingsOf(""), Arguments: c.Arguments}
	effect, _ := s.assess(written) // tune reports the error
	return slices.Contains(effect.Given, name)
}

// notImitated returns the reason for a setting that real Nacos takes and muster's node ignores, or "" for any other.
func (s Spec) notImitated(scenario scenarios.Scenario, key string) string {
	name := key[strings.Index(key, "/")+1:]
	alone := registries.Tuning{Settings: map[string]string{name: scenario.Cluster.Settings[key]}}
	alone.Arguments = scenario.Cluster.Arguments // they choose the generation of Nacos
	if effect, err := (nacos.Registry{}).Assess(alone); err != nil || effect.Ignored[name] != "" {
		return ""
	}
	if s.ThirdParty() || !strings.Contains(name, ".") { // a flag of muster's node has no dot
		return ""
	}
	command := []string{"muster", "live", cmp.Or(scenario.File, scenario.Name), "--registry", "nacos"}
	if s.Settings != "" {
		command = append(command, "--settings", s.Settings)
	}
	if s.Protocol != "" {
		command = append(command, "--protocol", s.Protocol)
	}
	for _, value := range scenario.Varied.Values {
		if strings.HasPrefix(value.String(), key+"=") { // the others would give each run a reason of its own
			command = append(command, "--vary", value.String())
		}
	}
	advice := "run: "
	if slices.ContainsFunc(scenario.Plan, func(step scenarios.Step) bool { return step.Fault.Kind == run.KindCrash }) {
		advice = "replace crash by kill, and run: "
	}
	return "muster's node does not imitate it; to try it, " + advice + run.CommandLine(command...)
}

// Configurer returns the function with which a search gives its cases the file of --settings, or nil without one.
func (s Spec) Configurer() func(scenarios.Scenario) (scenarios.Scenario, error) {
	if s.Settings == "" {
		return nil
	}
	return func(scenario scenarios.Scenario) (scenarios.Scenario, error) {
		scenario, _, err := s.configure(scenario, checker.Bounds{})
		return scenario, err
	}
}

// Changes returns the settings that the driver changes in a fitted scenario. A run also records those of its stage.
func (s Spec) Changes(scenario scenarios.Scenario) []run.Change {
	effect, _ := tuning.Assess(scenario, !s.Live, s.assess) // fitting has reported the error
	return effect.Changes
}

// SearchSettings is what all cases of a search have in common.
type SearchSettings struct {
	// Applied holds the settings of --settings, and Summary says what became of the others.
	Applied map[string]string
	Summary []run.Omission
	Changes []run.Change
}

// SearchSettings returns the settings of a search. It fails if the nodes do not start with those of --settings.
func (s *System) SearchSettings(ctx context.Context) (SearchSettings, error) {
	calm, err := scenarios.Find("calm")
	if err != nil {
		return SearchSettings{}, err
	}
	calm, summary, err := s.Spec.configure(calm, checker.Bounds{})
	if err == nil {
		err = s.checkStarts(ctx, []scenarios.Scenario{calm}, func(scenarios.Scenario) []run.Omission { return summary })
	}
	return SearchSettings{calm.Cluster.Settings, summary, s.Spec.Changes(calm)}, err
}

// withSettingsNotes adds to the error of a node that does not start what a settings file has to do with that.
func withSettingsNotes(err error, summary []run.Omission) error {
	for _, o := range summary {
		if o.OfSettings && o.Kind != run.Replaced {
			err = fmt.Errorf("%w\n  %s: %s (%s)", err, o.Kind, o.What, o.Why)
		}
	}
	return err
}
