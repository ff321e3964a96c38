package test

import (
	"fmt"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/sim/guest"
)

// covers reports whether the package's tests measure the coverage of a package.
func (r *packageRun) covers(p listed) bool {
	if len(r.Covered) > 0 {
		return r.Covered.Selects(p.ImportPath, p.own())
	}
	return r.Profile != nil && p.Dir == r.pack.Dir
}

// coverage limits the profile to what go test would measure, and returns go test's line about it, or "".
func (r *packageRun) coverage() (string, error) {
	if r.Profile == nil {
		return "", nil
	}
	files := slices.DeleteFunc(slices.Clone(r.sources), func(file guest.Source) bool {
		has := func(p listed) bool { return p.Dir == filepath.Dir(file.Path) && r.covers(p) }
		return strings.HasSuffix(file.Name, "_test.go") || !slices.ContainsFunc(r.linked, has)
	})
	all, err := r.Profile.Include(files)
	covered := r.Profile.Narrow(r.binary.Program, files)
	if all == 0 {
		return "coverage: [no statements]", err
	}
	return percentage(covered, all), err
}

func percentage(covered, all int) string {
	return fmt.Sprintf("coverage: %.1f%% of statements", 100*float64(covered)/float64(all))
}

// withoutTests reports a package that has no tests. As for go test, its code counts as not covered.
func (r *packageRun) withoutTests() error {
	all := 0
	if r.covers(r.pack) {
		var files []guest.Source
		s := r.pack.source()
		for _, name := range r.pack.code() {
			files = append(files,
				guest.Source{Path: filepath.Join(r.pack.Dir, name), Name: path.Join(s.Module, s.Dir, name)})
		}
		var err error
		if all, err = r.Profile.Include(files); err != nil {
			return err
		}
	}
	if all == 0 {
		r.out.skipped("no test files")
		return nil
	}
	r.out.line("", "\t%s\t\t%s", r.pack.ImportPath, percentage(0, all))
	r.out.end("", Pass, 0)
	return nil
}
