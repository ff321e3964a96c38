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

// entrances returns those of a file's statements, blocks and cases, in the order in which they are written.
func entrances(file *ast.File) (all []entrance) {
	add := func(opening token.Pos, statements []ast.Stmt) {
		begins := true
		for _, statement := range statements {
			at := statement.Pos()
			switch s := statement.(type) {
			case *ast.CaseClause, *ast.CommClause:
				return
			case *ast.LabeledStmt:
				if !endsBlock(s.Stmt) { // a goto leads here; the label of a loop must stay next to it
					at = s.Stmt.Pos()
					begins = true
				}
				statement = s.Stmt
			}
			if _, empty := statement.(*ast.EmptyStmt); !empty {
				all = append(all, entrance{written: statement.Pos(), at: at, beginsBlock: begins})
			}
			begins = endsBlock(statement)
		}
		if len(statements) > 0 { // otherwise it may be the body of a switch
			all = append(all, entrance{written: opening, at: opening + 1})
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.BlockStmt:
			add(n.Lbrace, n.List)
		case *ast.CaseClause:
			add(n.Colon, n.Body)
		case *ast.CommClause:
			add(n.Colon, n.Body)
		case *ast.IfStmt:
			if next, chained := n.Else.(*ast.IfStmt); chained {
				all = append(all, entrance{written: next.Pos(), at: next.Pos(), end: next.End(), beginsBlock: true})
			}
		}
		return true
	})
	slices.SortStableFunc(all, func(a, b entrance) int { return cmp.Compare(a.written, b.written) })
	return all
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
