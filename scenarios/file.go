package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/tailscale/hujson"

	"muster/model/text"
)

// ReadFile reads scenarios of somebody's own from a file: one as JSON, or several in an array, as `muster scenarios
// --json` writes those of the catalog. It takes comments and trailing commas, and whatever editors make of a text
// (package text). Where JSON has nanoseconds, "at_ns": 15000000000, a duration may stand as text, "at": "15s".
// Scenarios need names that the catalog does not have, so that neither their runs nor their figures are taken for its
// own. Errors name the line, the column and the field.
func ReadFile(path string) ([]Scenario, error) {
	written, err := text.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("scenario: %w", err)
	}
	found, err := decodeFile(written)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	for i := range found {
		found[i].File = path
	}
	return found, nil
}

// decodeFile reads the scenarios of a file's text, and finds out whether they can be run.
func decodeFile(written []byte) ([]Scenario, error) {
	if len(bytes.TrimSpace(written)) == 0 {
		return nil, errors.New("it is empty: want scenarios as `muster scenarios --json leader-isolated` writes one")
	}
	var found []Scenario
	var d *document
	var err error
	several := holdsArray(written)
	if several {
		d, err = decodeDocument(written, &found)
	} else {
		found = make([]Scenario, 1)
		d, err = decodeDocument(written, &found[0])
	}
	switch {
	case err != nil:
		return nil, err
	case len(found) == 0:
		return nil, errors.New("it holds none: want scenarios as `muster scenarios --json leader-isolated` writes one")
	}
	var wrong []error
	for i, s := range found {
		within := ""
		if several {
			within = fmt.Sprintf("[%d].", i)
		}
		for _, p := range s.problems() {
			wrong = append(wrong, d.locate(within+p.field, p.err))
		}
		if s.Load.Store != "" {
			wrong = append(wrong, d.locate(within+"load.store", errors.New(
				"only muster find has clients for a store, for the bugs that it knows: leave it out")))
		}
		switch _, listed := Find(s.Name); {
		case listed == nil:
			wrong = append(wrong,
				d.locate(within+"name", fmt.Errorf("the name %s is one of the catalog's: want another", s.Name)))
		case slices.ContainsFunc(found[:i], func(other Scenario) bool { return other.Name == s.Name }):
			wrong = append(wrong,
				d.locate(within+"name", fmt.Errorf("two scenarios are called %s: want a name for each", s.Name)))
		}
	}
	return found, errors.Join(wrong...)
}

// holdsArray reports whether the text is of an array, whatever comments come before.
func holdsArray(written []byte) bool {
	parsed, _ := hujson.Parse(written) // decodeDocument tells what is wrong with it
	_, array := parsed.Value.(*hujson.Array)
	return array
}
