package scenarios

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/tailscale/hujson"

	"muster/checker"
	"muster/model/spelling"
	"muster/model/text"
)

// ReadFile reads a scenario, or an array of them, in the format of `muster scenarios --json`. It accepts comments,
// trailing commas and the encodings of package text. A duration may be written "at": "15s" instead of "at_ns":
// 15000000000.
//
// Names must differ from the catalog's, so that runs and figures are not mixed up. Errors name the line, the column and
// the field.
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

// decodeFile decodes and validates the scenarios in a file's text.
func decodeFile(written []byte) ([]Scenario, error) {
	if len(bytes.TrimSpace(written)) == 0 {
		return nil, errors.New("the file is empty; `muster scenarios --json leader-isolated` prints an example")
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
		return nil, errors.New("the file has no scenarios; `muster scenarios --json leader-isolated` prints an example")
	}
	for i, s := range found {
		within := ""
		if several {
			within = fmt.Sprintf("[%d].", i)
		}
		complain := func(field, format string, arguments ...any) { d.complain(within+field, format, arguments...) }
		for _, p := range s.problems() {
			complain(p.field, "%w", p.err)
		}
		for j, condition := range s.Sometimes {
			if known := checker.Conditions(); !slices.Contains(known, condition) {
				complain(fmt.Sprintf("sometimes[%d]", j), "unknown condition %q: %s",
					condition, spelling.Hint(condition, known))
			}
		}
		if s.Load.Store != "" {
			complain("load.store", "only muster find has clients for a store, for its known bugs; remove this field")
		}
		switch _, err := Find(s.Name); {
		case err == nil:
			complain("name", "the catalog already has a scenario named %s; choose another name", s.Name)
		case slices.ContainsFunc(found[:i], func(other Scenario) bool { return other.Name == s.Name }):
			complain("name", "two scenarios are named %s; names must be unique", s.Name)
		}
	}
	return found, errors.Join(d.wrong...)
}

// holdsArray reports whether the top-level value is an array.
func holdsArray(written []byte) bool {
	parsed, _ := hujson.Parse(written) // decodeDocument reports the error
	_, array := parsed.Value.(*hujson.Array)
	return array
}
