package systemfile

import (
	"fmt"
	"maps"
	"math"
	"slices"

	"muster/model/document"
	"muster/model/spelling"
	"muster/registries"
	"muster/scenarios"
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

// maxTriedValues limits the values of a range with which the templates are tried.
const maxTriedValues = 8

// checkRanges records in d what is wrong with the ranges. read holds the settings that the templates read.
func (f *File) checkRanges(d *document.Document, read map[string]bool) {
	for _, r := range f.Ranges { // a template may read a setting only if another has a certain value
		for _, value := range r.Values[:min(len(r.Values), maxTriedValues)] {
			more, _ := f.expandUsual(map[string]string{r.Setting: value}) // a run would report the error
			maps.Copy(read, more)
		}
	}
	for i, r := range f.Ranges {
		at := fmt.Sprintf("ranges[%d]", i)
		same := func(other registries.Range) bool { return other.Setting == r.Setting }
		switch hint := spelling.Guess(r.Setting, slices.Sorted(maps.Keys(read))); {
		case r.Setting == "":
			d.Errorf(at, "must name its setting, as in {setting: gossip, min: 50, max: 1000, unit: ms}")
		case !read[r.Setting] && hint != "":
			d.Errorf(at, "no template reads the setting %q; %s", r.Setting, hint)
		case !read[r.Setting]:
			d.Errorf(at, "no template reads the setting %q; write {{.Setting %[1]q DEFAULT}} in an argument or a file",
				r.Setting)
		case slices.ContainsFunc(f.Ranges[:i], same):
			d.Errorf(at, "%s has a range already; remove one", r.Setting)
		case len(r.Values) > 0 && (r.Min != 0 || r.Max != 0 || r.Unit != ""):
			d.Errorf(at, "must have either values, or min, max and unit")
		case len(r.Values) == 0 && (r.Min == 0 || r.Max == 0):
			d.Errorf(at, "must have values, or a min and a max of at least 1")
		case len(r.Values) == 0 && (r.Min < 1 || r.Max < r.Min || r.Max > math.MaxInt32):
			d.Errorf(at, "must have values, or a min and a max with 1 ≤ min ≤ max ≤ %d; got %d and %d",
				math.MaxInt32, r.Min, r.Max)
		}
		for _, value := range append([]string{"1" + r.Unit}, r.Values...) {
			if err := scenarios.CheckSetting(r.Setting, value); err != nil && read[r.Setting] {
				d.Errorf(at, "%w", err)
			}
		}
	}
}
