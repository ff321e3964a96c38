package scenarios

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"

	"muster/model/document"
)

// protocolField is the path of Load.Protocol.
const protocolField = "load.protocol"

// Edited returns the scenario that its file would hold if it had other values. The keys are paths such as
// "plan[1].at", and the values are YAML. Defaults follow the values, and the result is validated as in [ReadFile].
//
// s must come from ReadFile or from the catalog. A built-in scenario is edited like the complete file that
// [Scenario.Text] returns, except that its other times follow the values, and that it adapts to another protocol as in
// [Scenario.Over].
func (s Scenario) Edited(values map[string]string) (Scenario, error) {
	if file := s.File; file != "" && s.IsBuiltIn() {
		s.File = ""
		edited, err := s.Edited(values)
		edited.File = file
		return edited, err
	}
	if nodes, err := strconv.Atoi(values["cluster.nodes"]); err == nil && s.isRolling() && nodes <= MaxNodes {
		s = s.Enlarged(nodes)
	}
	d, index, err := s.document()
	if err != nil {
		return s, err
	}
	into, within := reflect.TypeFor[Scenario](), ""
	if d.IsList() {
		into, within = reflect.SliceOf(into), fmt.Sprintf("[%d].", index)
	}
	for _, path := range slices.Sorted(maps.Keys(values)) {
		if err := d.Set(into, within+path, values[path]); err != nil {
			return s, err
		}
	}
	found, err := decodeDocument(s.File, d, func(edited *Scenario) { *edited = edited.retimed(s) })
	if err != nil {
		return s, err
	}
	edited := found[index]
	if _, chosen := values[protocolField]; chosen && s.File == "" {
		protocol := edited.Load.Protocol
		edited.Load.Protocol = s.Load.Protocol
		edited = edited.Over(protocol)
	}
	return edited, nil
}

// retimed returns an edited scenario of the catalog with the times that follow from its new values.
func (s Scenario) retimed(before Scenario) Scenario {
	s.open = before.open
	if s.Lasts > before.Lasts && SamePlan(s.Plan, before.Plan, len(s.Plan)) {
		s.open.stop = false // a longer run only adds time to watch
	}
	return s.Scheduled(OwnNode())
}

// document returns the text of the scenario, not yet decoded, and the scenario's index in it.
func (s Scenario) document() (_ *document.Document, index int, err error) {
	if s.File == "" {
		d, err := document.Parse("", []byte(s.Text()))
		return d, 0, err
	}
	all, err := ReadFile(s.File)
	if err != nil {
		return nil, 0, err
	}
	if index = slices.IndexFunc(all, func(other Scenario) bool { return other.Name == s.Name }); index < 0 {
		return nil, 0, fmt.Errorf("%s no longer has the scenario %s", s.File, s.Name)
	}
	d, err := document.ReadFile(s.File)
	return d, index, err
}
