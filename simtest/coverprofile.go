package simtest

import (
	"errors"
	"flag"
	"path/filepath"
	"sync"
	"testing"

	code "muster/internal/runner/coverage"
)

var (
	coverProfile = flag.String("muster.coverprofile", "",
		"write which code the simulated programs ran to this `file`, for go tool cover")
	coverPackages = flag.String("muster.coverpkg", "",
		"the comma-separated `packages` for -muster.coverprofile (default: each program's own module)")
)

// profile records the programs of all tests in the package.
var profile = sync.OnceValues(func() (*code.Profile, error) {
	packages, err := code.ParsePackages(*coverPackages)
	if err != nil {
		return nil, err
	}
	if filepath.IsAbs(*coverProfile) {
		return code.Record(*coverProfile, packages)
	}
	return code.Record(filepath.Join(testFolder, *coverProfile), packages)
})

// cover applies -muster.coverprofile to a test, before that loads a program. No code of simtest runs after the last
// test, so each test writes the whole profile.
func cover(t *testing.T) {
	t.Helper()
	if *coverProfile == "" {
		if *coverPackages != "" && *explainFor <= 0 {
			t.Fatal("-muster.coverpkg has no effect without -muster.coverprofile FILE")
		}
		return
	}
	p, err := profile()
	if err != nil {
		t.Fatalf("-muster.coverprofile: %v", err)
	}
	t.Cleanup(func() {
		if err := p.Write(); errors.Is(err, code.ErrEmpty) {
			t.Logf("-muster.coverprofile: %v", err)
		} else if err != nil {
			t.Errorf("-muster.coverprofile: %v", err)
		}
	})
}
