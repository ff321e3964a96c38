// Benchflaky measures muster test on public fixes of flaky tests, and prints a table. For each fix, it searches the
// module before and after the fix for the symptom, and repeats the test natively for comparison.
//
//	go run ./internal/tools/benchflaky build/muster internal/tools/benchflaky/fixes.json build/bench-flaky
//
// The last argument is a folder for the modules, and for the output of each search.
package main

import (
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"muster/internal/command/test"
)

// fix is a public fix of a flaky test.
type fix struct {
	Module, Package, Test string
	// Before and After are versions of the module. Fix is the address of the change between them.
	Before, After, Fix string
	// Symptom matches the output of the failure that was fixed.
	Symptom *regexp.Regexp
}

type benchmark struct {
	muster, out string
	limit       time.Duration
}

func main() {
	limit := flag.Duration("limit", time.Minute, "the CPU time of a search; 0 only downloads and builds")
	only := flag.String("only", "", "measure only the tests whose names contain this")
	if flag.Parse(); flag.NArg() != 3 {
		fmt.Fprintln(os.Stderr, "usage: benchflaky [-limit 1m] [-only NAME] MUSTER FIXES FOLDER")
		os.Exit(2)
	}
	muster, err := filepath.Abs(flag.Arg(0))
	if err == nil {
		err = benchmark{muster, flag.Arg(2), *limit}.run(flag.Arg(1), *only)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "benchflaky:", err)
		os.Exit(1)
	}
}

func (b benchmark) run(file, only string) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var fixes []fix
	if err := json.Unmarshal(text, &fixes); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	fmt.Println("| test, with its fix | muster, before the fix | after it | `go test -count`, before it |")
	fmt.Println("|---|---|---|---|")
	var problems []error
	proved, all := 0, 0
	for _, f := range fixes {
		if !strings.Contains(f.Test, only) {
			continue
		}
		all++
		if ok, err := b.measure(f); err != nil {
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

// measure prints the row of a fix. It reports whether muster shows the symptom only before the fix.
func (b benchmark) measure(f fix) (bool, error) {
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
	control, level := result{}, ""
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
	fmt.Printf("| [%s](%s) | %v | %v%s | %v |\n", f.Test, f.Fix, found, control, level, native)
	return found.shown && found.cpu <= b.limit && control.ran && !control.broken && !control.shown, nil
}

// subject is a fix with a writable copy of one version of its module.
type subject struct {
	fix
	dir string
}

// prepare copies a version of the module, and builds its tests for simulated machines.
func (b benchmark) prepare(f fix, version string) (subject, error) {
	s := subject{f, filepath.Join(b.out, f.Test+"-"+version)}
	output, err := mustRun(os.TempDir(), "go", "mod", "download", "-json", f.Module+"@"+version)
	var module struct{ Dir string }
	if err = cmp.Or(err, json.Unmarshal(output, &module), os.RemoveAll(s.dir)); err != nil {
		return s, err
	}
	if err := os.CopyFS(s.dir, os.DirFS(module.Dir)); err != nil {
		return s, err
	}
	// An old go.mod may lack lines that today's Go requires.
	if _, err := mustRun(s.dir, "go", "list", "-mod=mod", "-deps", "-test", f.Package); err != nil {
		return s, err
	}
	_, err = mustRun(s.dir, b.muster, "test", "-vet=off", "--seeds=1", "-list", f.Test, f.Package)
	return s, err
}

// mustRun returns the standard output of a command. If the command fails, the error has all its output.
func mustRun(dir string, arguments ...string) ([]byte, error) {
	var stderr strings.Builder
	command := exec.Command(arguments[0], arguments[1:]...)
	command.Dir, command.Stderr = dir, &stderr
	output, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%v: %w\n%s%s", command, err, output, &stderr)
	}
	return output, nil
}
