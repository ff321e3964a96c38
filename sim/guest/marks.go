package guest

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"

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
	for _, e := range entrances(file) {
		if e.beginsBlock {
			edits = append(edits, e.insert(function+"();")...)
		}
	}
	return fmt.Appendf(edited(set, source, edits), "\n//go:noinline\nfunc %s() {}\n", function)
}

// entrance is a place where a statement can be inserted, which then runs whenever the code at written is about to.
type entrance struct {
	// written is not set for the entrance before a loop.
	written, at token.Pos
	// end is set after an else. It is the end of the if statement that follows, and a block must enclose both.
	end token.Pos
	// beginsBlock is true for the first of several statements that always run together.
	beginsBlock bool
}

func (e entrance) insert(statement string) []edit {
	if e.end.IsValid() {
		return []edit{{e.at, e.at, "{" + statement}, {e.end, e.end, "}"}}
	}
	return []edit{{e.at, e.at, statement}}
}

// entrances returns those of a file's statements, in the order in which they are written. What is written at the start
// of a function, a loop, a case or an else stands for the start of its body.
func entrances(file *ast.File) (all []entrance) {
	addBody := func(written, opening token.Pos) { all = append(all, entrance{written: written, at: opening + 1}) }
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BlockStmt:
			all = append(all, entrancesOf(n.List)...)
		case *ast.CaseClause:
			addBody(n.Pos(), n.Colon)
			all = append(all, entrancesOf(n.Body)...)
		case *ast.CommClause:
			addBody(n.Pos(), n.Colon)
			all = append(all, entrancesOf(n.Body)...)
		case *ast.FuncDecl:
			if n.Body != nil {
				addBody(n.Pos(), n.Body.Lbrace)
			}
		case *ast.FuncLit:
			addBody(n.Pos(), n.Body.Lbrace)
		case *ast.ForStmt:
			addBody(n.Pos(), n.Body.Lbrace)
		case *ast.RangeStmt:
			addBody(n.Pos(), n.Body.Lbrace)
		case *ast.IfStmt:
			switch next := n.Else.(type) {
			case *ast.IfStmt:
				all = append(all, entrance{written: next.Pos(), at: next.Pos(), end: next.End(), beginsBlock: true})
			case *ast.BlockStmt:
				addBody(next.Pos(), next.Lbrace)
			}
		}
		return true
	})
	slices.SortStableFunc(all, func(a, b entrance) int { return cmp.Compare(a.written, b.written) })
	return all
}

// entrancesOf returns the entrance of each statement of a list.
func entrancesOf(statements []ast.Stmt) (all []entrance) {
	begins := true
	for _, statement := range statements {
		at := statement.Pos()
		if labeled, is := statement.(*ast.LabeledStmt); is {
			statement = labeled.Stmt
			if !isBreakable(statement) { // a goto leads here; the label of a break must stay next to its statement
				at = statement.Pos()
				begins = true
			}
		}
		switch statement.(type) {
		case *ast.CaseClause, *ast.CommClause, *ast.EmptyStmt:
		case *ast.ForStmt, *ast.RangeStmt:
			all = append(all, entrance{at: at, beginsBlock: begins})
		default:
			all = append(all, entrance{written: statement.Pos(), at: at, beginsBlock: begins})
		}
		begins = endsBlock(statement)
	}
	return all
}

func isBreakable(statement ast.Stmt) bool {
	switch statement.(type) {
	case *ast.ForStmt, *ast.RangeStmt, *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		return true
	}
	return false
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
