package port

import (
	"bytes"
	"cmp"
	"fmt"
	"go/ast"
	"go/build/constraint"
	"go/parser"
	"go/token"
	"slices"
	"strings"
)

// Convert returns the changes that make the go command build exactly the selected files for a system, when the
// package's folder holds f. A nil content removes a file. Selected assembly must define no function. folder is where
// the go command finds the package: a relative folder would be resolved in the overlay, which -trimpath keeps.
func (f Files) Convert(selected Files, built System, folder string) Files {
	changes := Files{}
	for name, source := range f {
		if _, kept := selected[name]; !kept && built.Builds(name, source) && !usesC(name, source) {
			changes[name] = nil
		}
	}
	for name, source := range selected {
		switch old, exists := f[name]; {
		case built.Builds(name, source):
			if !exists || !bytes.Equal(old, source) {
				changes[name] = source
			}
		case isGo(name):
			changes[Neutral(name)] = unconstrained(source, folder+"/"+name)
		default: // an assembly file without functions allows declarations without bodies
			changes[Neutral(name)] = []byte{'\n'}
		}
	}
	return changes
}

// Neutral returns a name that no longer ends in a system's, and sorts as before: the order of files is the order of
// initialization, and of tests.
func Neutral(name string) string {
	renamed := strings.Replace(name, ".", "_.", 1)
	if IsTest(name) && !IsTest(renamed) {
		return strings.TrimSuffix(renamed, ".go") + "_test.go"
	}
	return renamed
}

// unconstrained returns a Go file without its build constraints, except for the language version that they select.
func unconstrained(source []byte, position string) []byte {
	source = bytes.Clone(bytes.TrimPrefix(source, []byte("\ufeff")))
	set := token.NewFileSet()
	file, _ := parser.ParseFile(set, "", source, parser.PackageClauseOnly|parser.ParseComments)
	for _, group := range file.Comments {
		for _, c := range group.List {
			if constraint.IsGoBuild(c.Text) || constraint.IsPlusBuild(c.Text) {
				at := set.Position(c.Pos()).Offset
				copy(source[at:], "//"+strings.Repeat(" ", len(c.Text)-2))
			}
		}
	}
	var head []byte
	if file.GoVersion != "" {
		head = fmt.Appendf(head, "//go:build %s\n\n", file.GoVersion)
	}
	return append(fmt.Appendf(head, "//line %s:1:1\n", position), source...)
}

// RenameOS makes a Go file use another constant of package runtime in place of runtime.GOOS.
func RenameOS(name string, source []byte, constant string) []byte {
	if !bytes.Contains(source, []byte(".GOOS")) {
		return source
	}
	as, found := importName(name, source, "runtime")
	if !found {
		return source
	}
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, name, source, 0)
	if err != nil {
		return source // the compiler reports it
	}
	var uses []int
	ast.Inspect(file, func(node ast.Node) bool {
		if selector, ok := node.(*ast.SelectorExpr); ok && selector.Sel.Name == "GOOS" {
			// A local variable with the package's name has an object.
			if of, ok := selector.X.(*ast.Ident); ok && of.Name == cmp.Or(as, "runtime") && of.Obj == nil {
				uses = append(uses, set.PositionFor(selector.Sel.Pos(), false).Offset)
			}
		}
		return true
	})
	slices.Sort(uses)
	for _, at := range slices.Backward(uses) {
		source = slices.Concat(source[:at], []byte(constant), source[at+len("GOOS"):])
	}
	return source
}
