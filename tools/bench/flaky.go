package main

import (
	"cmp"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"time"

	"muster/cmd/muster/test"
	"muster/model/markdown"
)

// fix is a public fix of a flaky test.
type fix struct {
	Module, Package, Test string
	// Before and After are versions of the module. Fix is the address of the change between them.
	Before, After, Fix string
	// Symptom matches the output of the failure that was fixed.
	Symptom *regexp.Regexp
}

//go:embed fixes.json
var fixesJSON []byte

// flaky searches each module for the symptom before and after its fix, and repeats the test natively for comparison.
func (b *bench) flaky(context.Context) error {
	var fixes []fix
	if err := json.Unmarshal(fixesJSON, &fixes); err != nil {
		return fmt.Errorf("fixes.json: %w", err)
	}
	fmt.Print(markdown.Header("test, with its fix", "muster, before the fix", "after it",
		"`go test -count`, before it"))
	var problems []error
	proved, all := 0, 0
	for _, f := range fixes {
		if !b.only.MatchString(f.Test) {
			continue
		}
		all++
		if ok, err := b.measureFix(f); err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", f.Test, err))
		} else if ok {
			proved++
		}
	}
	fmt.Printf("\n%d of %d tests show their symptom before the fix, and not after it.\n", proved, all)
	return errors.Join(problems...)
}

// highestLevel is far above the default of --max-delay, since tests flake on overloaded CI machines.
const highestLevel = 500 * time.Millisecond

// measureFix prints the row of a fix. It reports whether muster shows the symptom only before the fix.
func (b *bench) measureFix(f fix) (bool, error) {
	before, err := b.prepare(f, f.Before)
	if err != nil {
		return false, err
	}
	after, err := b.prepare(f, f.After)
	if err != nil {
		return false, err
	}
	found, err := before.search(b.muster, highestLevel, b.limit)
	if err != nil {
		return false, err
	}
	control, level := testResult{}, ""
	if found.shown {
		level = fmt.Sprint(" up to ", cmp.Or(found.level, test.RaceLimit))
		// Longer delays would break any test that has a timeout.
		control, err = after.search(b.muster, cmp.Or(found.level, test.RaceLimit), max(b.limit/2, 2*found.cpu))
		if err != nil {
			return false, err
		}
	}
	native, err := before.repeat(b.limit)
	if err != nil {
		return false, err
	}
	fmt.Print(markdown.Row(fmt.Sprintf("[%s](%s)", f.Test, f.Fix), found, control.String()+level, native))
	return found.shown && found.cpu <= b.limit && control.ran && !control.broken && !control.shown, nil
}

// checkout is a fix with a writable copy of one version of its module.
type checkout struct {
	fix
	dir string
}

// prepare copies a version of the module, and builds its tests for simulated machines.
func (b *bench) prepare(f fix, version string) (checkout, error) {
	s := checkout{f, filepath.Join(b.out, f.Test+"-"+version)}
	output, err := outputOf(os.TempDir(), "go", "mod", "download", "-json", f.Module+"@"+version)
	var module struct{ Dir string }
	if err = cmp.Or(err, json.Unmarshal(output, &module), os.RemoveAll(s.dir)); err != nil {
		return s, err
	}
	if err := os.CopyFS(s.dir, os.DirFS(module.Dir)); err != nil {
		return s, err
	}
	// An old go.mod may lack lines that today's Go requires.
	if _, err := outputOf(s.dir, "go", "list", "-mod=mod", "-deps", "-test", f.Package); err != nil {
		return s, err
	}
	_, err = outputOf(s.dir, b.muster, "test", "-vet=off", "--seeds=1", "-list", f.Test, f.Package)
	return s, err
}
