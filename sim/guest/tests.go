package guest

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"muster/model/gocommand"
	"muster/sim/internal/port"
)

// ErrNoTests is the error for the test binary of a package that has no test files for Linux.
var ErrNoTests = errors.New("no test files")

// withoutVariant returns "p" for "p [q.test]", the go command's name for p as it is compiled for the tests of q.
func withoutVariant(name string) string {
	name, _, _ = strings.Cut(name, " [")
	return name
}

// mergeVariants reduces the result of go list -test to one package for each folder, since files are selected by folder.
// The tested package comes last, and has the imports of its tests too.
func mergeVariants(all []*listed) (merged []*listed, _ error) {
	var tested *listed
	seen := map[string]bool{}
	for _, p := range all {
		p.ImportPath = withoutVariant(p.ImportPath)
		for i, imported := range p.Imports {
			p.Imports[i] = withoutVariant(imported)
		}
		switch {
		case !p.Tested:
			if !seen[p.ImportPath] {
				seen[p.ImportPath], merged = true, append(merged, p)
			}
		case tested == nil: // the package itself precedes its variants
			tested = p
		case p.Dir == tested.Dir:
			tested.Imports = append(tested.Imports, p.Imports...)
		default:
			return nil, errors.New("the pattern matches several packages, but a test binary is built from one")
		}
	}
	if tested == nil {
		return nil, errors.New("the pattern matches no package")
	}
	slices.Sort(tested.Imports)
	tested.Imports = slices.Compact(tested.Imports)
	return append(merged, tested), nil
}

// findVariant is like find for a name in the go command's messages, which may be that of an external test package.
func (all packages) findVariant(name string) *listed {
	if tested := all.main(); name == tested+"_test ["+tested+".test]" {
		return all.find(tested)
	}
	return all.find(withoutVariant(name))
}

// testable reports whether a selection of a package's files has tests, and the code that they test. A package that has
// only tests in a production build needs no code.
func (j *job) testable(s selection, files port.Files) bool {
	code, tests := s.files.Split()
	productionCode, _ := files.For(j.system(production).With("cgo")).Split()
	onlyTests := !productionCode.HasGo() && !files.HasC(j.system(production))
	return len(tests) > 0 && (code.HasGo() || onlyTests)
}

// portStandardTests is port for a tested standard package, whose other files are in the library's overlay already. Its
// tests are those for Linux, unless it has special code for wasm, as the runtime has.
func (j *job) portStandardTests(p *listed, files port.Files) (changes port.Files) {
	code, tests := files.Split()
	system := j.system(linux)
	if slices.Contains(linuxLibrary, p.ImportPath) || sameNames(code.For(system), code.For(j.system(wasm))) {
		changes = tests.Convert(asOnLinux(tests.For(system)), j.system(wasm), p.Dir)
	} else {
		system = j.system(wasm)
	}
	p.System, p.Selected = system.String(), files.For(system).Names()
	return changes
}

// checkTests returns an error if the tested package has no tests to build. go test -c would succeed without a result.
func (j *job) checkTests(ctx context.Context, all packages) error {
	p := all.find(all.main())
	if p == nil || !p.Tested {
		return nil
	}
	files, err := p.read()
	if err != nil {
		return err
	}
	_, tests := files.Split()
	forLinux := tests.For(j.system(linux)).HasGo() || tests.For(j.system(production).With("cgo")).HasGo()
	switch {
	case !forLinux && len(p.InvalidGoFiles) == 0: // a file with a malformed constraint may be meant for Linux
		return ErrNoTests
	case !slices.ContainsFunc(p.Selected, port.IsTest):
		err := errors.New("go test:\n" + p.ImportPath + ": none of its tests can be built")
		return j.compileError(ctx, err, all, map[string][]string{p.ImportPath: {noFiles}})
	}
	return nil
}

// outcome says whether the go command builds a package's tests for Linux. Zero means that it is not known.
type outcome int

const (
	compiles outcome = iota + 1
	failsToCompile
)

// tryLinux compiles the tests for Linux, to find out whether the sources or the simulator caused the error. Otherwise
// a test with a mistake could be skipped as one that machines cannot run.
func (e *CompileError) tryLinux(ctx context.Context) {
	j := e.job
	cgo, err := gocommand.Output(j.linuxCommand(ctx, "env", "CGO_ENABLED"))
	lacksCgo := cgo != "1" && e.involvesC()
	if err != nil || lacksCgo {
		return // the outcome stays unknown
	}
	e.onLinux = compiles
	command := j.linuxCommand(ctx, "test", "-c", "-vet=off", "-o", os.DevNull, "-tags", strings.Join(j.tags, ","))
	command.Args = slices.Concat(command.Args, j.goTest.moduleFlags(), []string{j.pack})
	if _, err := gocommand.Output(command); err != nil {
		e.onLinux, e.err = failsToCompile, err
	}
}

// involvesC reports whether a package that failed, or one that lacks a name, has files that use cgo.
func (e *CompileError) involvesC() bool {
	var involved packages
	for name, messages := range e.failed {
		p := e.packages.find(name)
		involved = append(involved, p)
		for _, g := range e.job.gaps(e.packages, p, messages) {
			involved = append(involved, g.pack)
		}
	}
	return slices.ContainsFunc(involved, func(p *listed) bool {
		files, _ := p.read() // it was read for the plan
		return files.HasC(e.job.system(production))
	})
}

// linuxCommand returns the user's go command for Linux on this host's processor.
func (j *job) linuxCommand(ctx context.Context, arguments ...string) *exec.Cmd {
	variables := []string{gocommand.CacheFlags(), "GOOS=linux", "GOARCH=" + runtime.GOARCH}
	return gocommand.New(ctx, j.given, variables, arguments...)
}
