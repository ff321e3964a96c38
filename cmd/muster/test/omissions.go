package test

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"muster/model/words"
)

// omissions is what go test would have used for a package, and muster has not. Any of it may hide a failure.
type omissions struct {
	// files holds Go files of the package by their names, and those of the user's other packages with import paths.
	files []string
	// variables holds the environment variables that the code reads, and that are set only on this computer.
	variables []string
	// tests counts the tests that were not run, or not to their end.
	tests int
}

// findOmissions compares the binary with that of go test.
func (r *packageRun) findOmissions() (o omissions) {
	built := map[string]bool{}
	for _, file := range r.sources {
		built[file.Path] = true
	}
	add := func(p listed, prefix string, names []string) {
		for _, name := range names {
			if !built[filepath.Join(p.Dir, name)] {
				o.files = append(o.files, path.Join(prefix, name))
			}
		}
	}
	add(r.pack, "", append(r.pack.code(), r.pack.tests()...))
	for _, p := range r.linked {
		if p.local() && p.Dir != r.pack.Dir {
			add(p, p.ImportPath, p.code())
		}
	}
	o.variables = r.missingVariables()
	return o
}

// reportOmissions prints the omissions, and returns the suffix that they add to the package's result.
func (r *packageRun) reportOmissions(results *Results) (suffix string) {
	o := &r.omitted
	r.reportExcluded(slices.DeleteFunc(r.testsIn(o.files), func(t excludedTest) bool {
		// A file for other processors has a test of the same name.
		return slices.ContainsFunc(results.Tests, func(ran *Outcome) bool { return ran.Name == t.name })
	}))
	var parts []string
	if o.tests > 0 {
		parts = append(parts, words.Counted(o.tests, "test"))
	}
	if len(o.files) > 0 {
		r.out.line("", "muster: left out, because machines cannot build or run them as go test does: %s",
			words.ListOf(o.files))
		parts = append(parts, words.Counted(len(o.files), "file"))
	}
	for _, name := range o.variables {
		r.out.line("", `muster: the tests read %s, which machines do not inherit; add --env %[1]s="$%[1]s"`, name)
		parts = append(parts, "$"+name)
	}
	if parts = append(parts, r.Ignored...); len(parts) == 0 {
		return ""
	}
	return " [left out: " + strings.Join(parts, ", ") + "]"
}

// excludedTest is a test, fuzz test or example in a file that is not in the binary.
type excludedTest struct{ name, file string }

// reportExcluded prints tests as skipped.
func (r *packageRun) reportExcluded(tests []excludedTest) {
	if r.List {
		return
	}
	for _, e := range tests {
		t := &Test{Name: e.name, Status: Skip}
		t.Logf("muster: not run: %s is left out", e.file)
		if !r.out.verbose {
			r.out.result(t, "")
			r.out.line(t.Name, "%s", t.Output[0].Text)
		}
		r.attribute(t, "cause", excluded)
		r.out.test(t)
		r.omitted.tests, r.tally.tests = r.omitted.tests+1, r.tally.tests+1
		r.tally.causes[excluded]++
	}
}

// testName matches the names of the functions that go test runs, apart from examples.
var testName = regexp.MustCompile(`^(Test|Fuzz)($|\P{Ll})`)

// testsIn returns the selected tests in some files. It ignores those that are not test files of the package.
func (r *packageRun) testsIn(files []string) (tests []excludedTest) {
	for _, name := range files {
		if !slices.Contains(r.pack.tests(), name) {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(r.pack.Dir, name), nil, parser.ParseComments)
		if err != nil {
			continue // go test has accepted it, so it has changed since
		}
		for _, declaration := range file.Decls {
			f, is := declaration.(*ast.FuncDecl)
			if is && f.Recv == nil && testName.MatchString(f.Name.Name) && f.Name.Name != "TestMain" {
				tests = append(tests, excludedTest{f.Name.Name, name})
			}
		}
		for _, example := range doc.Examples(file) {
			if example.Output != "" || example.EmptyOutput {
				tests = append(tests, excludedTest{"Example" + example.Name, name})
			}
		}
	}
	return slices.DeleteFunc(tests, func(t excludedTest) bool { return !r.Selection.MayHave(t.name) })
}
