package guest

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"

	"muster/sim/internal/port"
)

// marked returns a package's files with a call of an empty function at the start of each block of statements. Probes
// are added to compiled code, where inlining and constant folding leave nothing of many blocks. A call survives both.
func marked(files port.Files) port.Files {
	files = maps.Clone(files)
	for i, name := range files.Names() {
		if path.Ext(name) == ".go" && !port.IsTest(name) {
			files[name] = markBlocks(files[name], fmt.Sprint("_musterBlock", i))
		}
	}
	return files
}

func markBlocks(source []byte, function string) []byte {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "", source, parser.SkipObjectResolution)
	if err != nil {
		return source // the compiler reports it
	}
	var edits []edit
	insert := func(at token.Pos, text string) { edits = append(edits, edit{at, at, text}) }
	mark := func(statements []ast.Stmt) {
		begins := true
		for _, statement := range statements {
			switch s := statement.(type) {
			case *ast.CaseClause, *ast.CommClause:
				return
			case *ast.LabeledStmt:
				if !endsBlock(s.Stmt) { // a goto leads here; the label of a loop must stay next to it
					statement, begins = s.Stmt, true
				}
			}
			if _, empty := statement.(*ast.EmptyStmt); begins && !empty {
				insert(statement.Pos(), function+"();")
			}
			begins = endsBlock(statement)
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BlockStmt:
			mark(n.List)
		case *ast.CaseClause:
			mark(n.Body)
		case *ast.CommClause:
			mark(n.Body)
		case *ast.IfStmt:
			if next, chained := n.Else.(*ast.IfStmt); chained {
				insert(next.Pos(), "{"+function+"();")
				insert(next.End(), "}")
			}
		}
		return true
	})
	return fmt.Appendf(edited(set, source, edits), "\n//go:noinline\nfunc %s() {}\n", function)
}

// endsBlock reports whether a statement contains other statements.
func endsBlock(statement ast.Stmt) (found bool) {
	ast.Inspect(statement, func(node ast.Node) bool {
		_, is := node.(*ast.BlockStmt)
		found = found || is
		return !found
	})
	return found
}
