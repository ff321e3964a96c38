package test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"muster/model/words"
)

// ofComputer lists the variables that describe a computer, and so must not be passed to another.
var ofComputer = []string{"HOME", "HOSTNAME", "PATH", "PWD", "SHELL", "TMPDIR", "USER"}

// missingVariables returns the environment variables that the user's code reads, and that only this computer has. A
// variable that some test sets counts too, since another test may read it first.
func (r *packageRun) missingVariables() (names []string) {
	if os.Getenv("GODEBUG") != "" { // the standard library reads these two
		names = append(names, "GODEBUG")
	}
	if zone := os.Getenv("TZ"); zone != "" && zone != "UTC" {
		names = append(names, "TZ")
	}
	scan := variableScan{values: map[string][]declared{}}
	scan.add(r.pack.Dir, append(r.pack.code(), r.pack.tests()...))
	for _, p := range r.linked {
		if p.local() && p.Dir != r.pack.Dir {
			scan.add(p.Dir, p.code())
		}
	}
	for _, read := range scan.reads {
		for _, name := range scan.resolve(read.name, read.dir, maxIndirections) {
			if value, set := os.LookupEnv(name); value != "" || set && read.function != "Getenv" {
				names = append(names, name)
			}
		}
	}
	return words.SortedNames(slices.DeleteFunc(names, func(name string) bool {
		return slices.Contains(ofComputer, name) ||
			slices.ContainsFunc(r.Env, func(given string) bool { return strings.HasPrefix(given, name+"=") })
	}))
}

// variableScan finds the names of the variables that source files read. It needs no types, and errs towards too many.
type variableScan struct {
	reads []variableRead
	// values holds the declarations of constants and variables, by their names.
	values map[string][]declared
}

// variableRead is a call in the package in dir.
type variableRead struct {
	dir, function string
	name          ast.Expr
}

// declared is the value of a constant or variable of the package in dir.
type declared struct {
	dir   string
	value ast.Expr
}

// A function reads the variable in its first argument if it is named like Getenv or envOr, but not like Setenv.
var namesVariable, setsVariable = regexp.MustCompile(`(?i)env`), regexp.MustCompile(`(?i)^(un)?set`)

// add scans files of a package.
func (s *variableScan) add(dir string, names []string) {
	for _, name := range names {
		file, err := parser.ParseFile(token.NewFileSet(), filepath.Join(dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			continue // go test reports it
		}
		for node := range ast.Preorder(file) {
			switch n := node.(type) {
			case *ast.ValueSpec:
				for i, value := range n.Values[:min(len(n.Values), len(n.Names))] {
					s.values[n.Names[i].Name] = append(s.values[n.Names[i].Name], declared{dir, value})
				}
			case *ast.CallExpr:
				f := lastName(n.Fun)
				if len(n.Args) > 0 && namesVariable.MatchString(f) && !setsVariable.MatchString(f) {
					s.reads = append(s.reads, variableRead{dir, f, n.Args[0]})
				}
			}
		}
	}
}

// lastName returns an identifier without its qualifier, or "" for any other expression.
func lastName(e ast.Expr) string {
	switch e := e.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return e.Sel.Name
	}
	return ""
}

// These limit the work for an expression. Names are not scoped, so one may seem to refer to itself.
const maxIndirections, maxValues = 4, 256

// resolve returns the strings that an expression of the package in dir may stand for.
func (s *variableScan) resolve(e ast.Expr, dir string, indirections int) (all []string) {
	switch e := ast.Unparen(e).(type) {
	case *ast.BasicLit:
		if text, err := strconv.Unquote(e.Value); err == nil {
			all = append(all, text)
		}
	case *ast.BinaryExpr:
		ends := s.resolve(e.Y, dir, indirections)
		for _, start := range s.resolve(e.X, dir, indirections) {
			for _, end := range ends {
				all = append(all, start+end)
			}
		}
	case *ast.Ident, *ast.SelectorExpr:
		_, qualified := e.(*ast.SelectorExpr)
		for _, d := range s.values[lastName(e)] {
			if indirections > 0 && (qualified || d.dir == dir) {
				all = append(all, s.resolve(d.value, d.dir, indirections-1)...)
			}
		}
	}
	return all[:min(len(all), maxValues)]
}
