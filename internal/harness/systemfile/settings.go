package systemfile

import (
	"fmt"
	"maps"
	"slices"

	"muster/model/spelling"
	"muster/registries"
)

// Setting returns the value that a scenario gives a setting, or else usual.
func (v values) Setting(name string, usual any) string {
	v.read[name] = true
	if value, set := v.settings[name]; set {
		return value
	}
	return fmt.Sprint(usual)
}

// Assess implements registries.Tunable. The settings are those that the templates read.
func (f *File) Assess(tuning registries.Tuning) (registries.Effect, error) {
	effect := registries.Effect{Applied: tuning, Ignored: map[string]string{}}
	if len(tuning.Settings) == 0 {
		return effect, nil
	}
	read, err := f.expandUsual(tuning.Settings)
	if err != nil {
		return effect, fmt.Errorf("%s: %w", f.Path, err)
	}
	effect.Applied.Settings = maps.Clone(tuning.Settings)
	for _, name := range slices.Sorted(maps.Keys(tuning.Settings)) {
		if read[name] {
			continue
		}
		if meant := spelling.Closest(name, slices.Sorted(maps.Keys(read))); meant != "" {
			return effect, fmt.Errorf("%s has no setting %s; did you mean %s?", f.Name, name, meant)
		}
		effect.Ignored[name] = "no template of the system file reads it with .Setting"
		delete(effect.Applied.Settings, name)
	}
	return effect, nil
}
