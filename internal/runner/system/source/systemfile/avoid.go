package systemfile

import (
	"maps"
	"slices"
	"strings"

	"muster/model/document"
	"muster/model/spelling"
	"muster/registries"
)

// avoidable holds the conditions that a file can name under avoid.
var avoidable = map[string]registries.Condition{
	"overlapping-restarts": registries.OverlappingRestarts,
	"silent-heals":         registries.SilentHeal,
	"strict-disk":          registries.StrictDisk,
	"wrong-clocks":         registries.WrongClocks,
}

func (f *File) checkAvoid(d *document.Document) {
	for _, name := range slices.Sorted(maps.Keys(f.Avoid)) {
		if _, known := avoidable[name]; !known {
			d.Errorf("avoid", "unknown trigger %q: %s", name, spelling.Hint(name, slices.Sorted(maps.Keys(avoidable))))
		} else if strings.TrimSpace(f.Avoid[name]) == "" {
			d.Errorf("avoid", "%s needs the name of the bug that it triggers, as in {%s: my-bug}", name, name)
		}
	}
}

// triggers returns what searches of the system leave out.
func (f *File) triggers() (all []registries.Trigger) {
	for _, name := range slices.Sorted(maps.Keys(f.Avoid)) {
		all = append(all, registries.Trigger{Bug: f.Avoid[name], Condition: avoidable[name]})
	}
	return all
}
