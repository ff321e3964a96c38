package assertions

import (
	"context"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"slices"
	"strconv"
	"strings"

	"muster/sim"
	"muster/sim/guest"
)

const sdkPackage = "github.com/antithesishq/antithesis-sdk-go/assert"

// Declared returns the calls in the sources of programs, including their dependencies. It parses every package that
// imports the SDK, so callers should skip programs for which sim.Program.Asserts is false.
func Declared(ctx context.Context, programs ...guest.Program) (calls []Call, _ error) {
	for _, program := range programs {
		packages, err := program.Importers(ctx, sdkPackage)
		if err != nil {
			return nil, err
		}
		for _, sources := range packages {
			found, err := scan(sources)
			if err != nil {
				return nil, fmt.Errorf("reading the assertions of %s: %w", program.Name, err)
			}
			calls = append(calls, found...)
		}
	}
	return calls, nil
}

// scan returns the calls in the files of a package.
func scan(sources []guest.Source) (calls []Call, _ error) {
	positions := token.NewFileSet()
	var files []*ast.File
	known := constants{}
	for _, source := range sources {
		file, err := parser.ParseFile(positions, source.Path, nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
		known.add(file)
	}
	for i, file := range files {
		qualifier := sdkName(file)
		if qualifier == "" {
			continue
		}
		for node := range ast.Preorder(file) {
			call, ok := node.(*ast.CallExpr)
			if !ok || len(call.Args) < 2 {
				continue
			}
			if kind := kindOf(calledIn(qualifier, call.Fun)); kind != "" {
				message, _ := known.text(call.Args[len(call.Args)-2]) // the details come last
				calls = append(calls, Call{kind, message, sources[i].Name, positions.Position(call.Lparen).Line})
			}
		}
	}
	return calls, nil
}

// sdkName returns the name under which a file imports the SDK, or "".
func sdkName(file *ast.File) string {
	for _, spec := range file.Imports {
		switch path, _ := strconv.Unquote(spec.Path.Value); {
		case path != sdkPackage:
		case spec.Name != nil:
			return spec.Name.Name
		default:
			return "assert"
		}
	}
	return ""
}

// calledIn returns the name of a function if it belongs to the package imported as qualifier, and otherwise "".
func calledIn(qualifier string, function ast.Expr) string {
	switch f := function.(type) {
	case *ast.IndexExpr: // a type argument
		return calledIn(qualifier, f.X)
	case *ast.SelectorExpr:
		if pack, ok := f.X.(*ast.Ident); ok && pack.Name == qualifier {
			return f.Sel.Name
		}
	case *ast.Ident:
		if qualifier == "." {
			return f.Name
		}
	}
	return ""
}

// variants are what follows a kind in the names of the SDK's functions.
var variants = []string{"", "GreaterThan", "GreaterThanOrEqualTo", "LessThan", "LessThanOrEqualTo", "Some", "All"}

// kindOf returns the kind of a function of the SDK, or "" if it need not be reached.
func kindOf(function string) sim.AssertionKind {
	for _, kind := range mustBeReached {
		if variant, ok := strings.CutPrefix(function, string(kind)); ok && slices.Contains(variants, variant) {
			return kind
		}
	}
	return ""
}

// constants holds the expressions of a package's top-level constants, by name.
type constants map[string]ast.Expr

func (c constants) add(file *ast.File) {
	for _, declaration := range file.Decls {
		group, ok := declaration.(*ast.GenDecl)
		if !ok || group.Tok != token.CONST {
			continue
		}
		for _, spec := range group.Specs {
			values := spec.(*ast.ValueSpec)
			for i := range min(len(values.Names), len(values.Values)) {
				c[values.Names[i].Name] = values.Values[i]
			}
		}
	}
}

// text evaluates string literals, constants and their sums. It returns "" and false for any other expression.
func (c constants) text(expression ast.Expr) (string, bool) {
	switch e := ast.Unparen(expression).(type) {
	case *ast.BasicLit:
		text, err := strconv.Unquote(e.Value)
		return text, err == nil
	case *ast.Ident:
		if value, ok := c[e.Name]; ok {
			delete(c, e.Name) // the sources may have been edited into a cycle since the build
			defer func() { c[e.Name] = value }()
			return c.text(value)
		}
	case *ast.BinaryExpr:
		left, leftOK := c.text(e.X)
		if right, rightOK := c.text(e.Y); leftOK && rightOK {
			return left + right, true
		}
	}
	return "", false
}
