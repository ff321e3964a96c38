package main

import (
	"go/ast"
	"go/constant"
	"go/token"
	"go/types"
	"strings"
)

// finder collects the sites of one function.
type finder struct {
	*source
	path, function string
	text           []byte
	sites          []site
}

// sites returns every site in the package's functions.
func (s *source) sites() []site {
	var sites []site
	for _, file := range s.files {
		if excludedFile(file.path) {
			continue
		}
		f := finder{source: s, path: file.path, text: file.text}
		for _, declaration := range file.syntax.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil && !s.excluded(function) {
				f.function = function.Name.Name
				if function.Recv != nil {
					f.function = strings.TrimPrefix(f.textOf(function.Recv.List[0].Type), "*") + "." + f.function
				}
				ast.PreorderStack(function, nil, f.visit)
			}
		}
		sites = append(sites, f.sites...)
	}
	return sites
}

func (f *finder) visit(node ast.Node, stack []ast.Node) bool {
	if len(stack) == 0 {
		return true
	}
	parent := stack[len(stack)-1]
	if f.excluded(node) || f.excludedBy(node, parent) {
		return false
	}
	switch node := node.(type) {
	case *ast.GenDecl:
		return node.Tok == token.VAR
	case *ast.ArrayType:
		return false // its length must be constant
	case ast.Stmt:
		f.statement(node, stack)
	case ast.Expr:
		if value := f.info.Types[node].Value; value != nil {
			if pair, ok := parent.(*ast.KeyValueExpr); !ok || pair.Key != node {
				f.constant(node, value)
			}
			return false
		}
		if !f.mentionsDefect(node) {
			f.expression(node, stack)
		}
	}
	return true
}

// statement adds the deletion of a statement, if the function compiles without it.
func (f *finder) statement(statement ast.Stmt, stack []ast.Node) {
	switch parent := stack[len(stack)-1].(type) {
	case *ast.BlockStmt, *ast.CaseClause:
	case *ast.CommClause:
		if parent.Comm == statement {
			return
		}
	default:
		return
	}
	deletable := false
	switch s := statement.(type) {
	case *ast.ExprStmt, *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt:
		deletable = true
	case *ast.AssignStmt:
		deletable = s.Tok != token.DEFINE
	case *ast.BranchStmt:
		deletable = s.Tok == token.BREAK || s.Tok == token.CONTINUE
	case *ast.ReturnStmt:
		deletable = enclosing(stack).Results == nil
	}
	if deletable && !f.mentionsDefect(statement) {
		f.wrap(statement, "deleted", "if mutant.Keep(%s) { ", " }")
	}
}

// enclosing returns the type of the innermost function.
func enclosing(stack []ast.Node) (innermost *ast.FuncType) {
	for _, node := range stack {
		switch function := node.(type) {
		case *ast.FuncDecl:
			innermost = function.Type
		case *ast.FuncLit:
			innermost = function.Type
		}
	}
	return innermost
}

// constant adds a change of a constant whose type can be named in any file that uses it.
func (f *finder) constant(e ast.Expr, value constant.Value) {
	t := f.info.TypeOf(e)
	basic, _ := t.(*types.Basic)
	switch {
	case isBool(t):
		f.wrap(e, "negated", "mutant.Not(%s, ", ")")
	case t.String() == "time.Duration" && constant.Sign(value) != 0:
		f.wrap(e, "doubled", "mutant.Double[mutant.Duration](%s, ", ")")
	case basic != nil && isNumber(t) && basic.Info()&types.IsUntyped == 0:
		f.wrap(e, "plus 1", "mutant.Next["+basic.Name()+"](%s, ", ")")
	}
}

// replacements maps each operator to the one that a mutant uses instead.
var replacements = map[token.Token]token.Token{
	token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR,
	token.EQL: token.NEQ, token.NEQ: token.EQL, token.LAND: token.LOR, token.LOR: token.LAND,
	token.ADD: token.SUB, token.SUB: token.ADD, token.MUL: token.QUO, token.QUO: token.MUL,
}

// expression adds the changes of an expression that is not constant.
func (f *finder) expression(e ast.Expr, stack []ast.Node) {
	t := f.info.TypeOf(e)
	if t == nil {
		return
	}
	_, returned := stack[len(stack)-1].(*ast.ReturnStmt)
	negated := isBool(t) && (returned || isCondition(e, stack))
	switch {
	case negated:
		f.wrap(e, "negated", "mutant.Not(%s, ", ")")
	case returned && t == types.Universe.Lookup("error").Type():
		f.wrap(e, "nil returned", "mutant.Nil(%s, ", ")")
	case returned && isNumber(t):
		f.wrap(e, "plus 1", "mutant.Next(%s, ", ")")
	}
	binary, ok := e.(*ast.BinaryExpr)
	if !ok || replacements[binary.Op] == token.ILLEGAL {
		return
	}
	change := binary.Op.String() + " to " + replacements[binary.Op].String()
	call := func(function, before, after string) {
		at, operator := f.offset(binary.OpPos), binary.Op.String()
		f.wrap(e, change, "mutant."+function+"(%s, ", after+")",
			edit{from: at, to: at + len(operator), text: `, "` + operator + `", ` + before})
	}
	switch binary.Op {
	case token.EQL, token.NEQ:
		if !negated {
			f.wrap(e, change, "mutant.Not(%s, ", ")")
		}
	case token.LAND, token.LOR:
		call("Logic", "func() bool { return (", ") }")
	case token.ADD, token.SUB, token.MUL, token.QUO:
		if isNumber(t) {
			call("Calculate", "", "")
		}
	default:
		call("Compare", "", "")
	}
}

// isCondition reports whether e decides an if statement, a loop, or a case of a switch without a tag.
func isCondition(e ast.Expr, stack []ast.Node) bool {
	switch parent := stack[len(stack)-1].(type) {
	case *ast.IfStmt:
		return parent.Cond == e
	case *ast.ForStmt:
		return parent.Cond == e
	case *ast.CaseClause:
		statement, ok := stack[len(stack)-3].(*ast.SwitchStmt)
		return ok && statement.Tag == nil
	}
	return false
}

func isBool(t types.Type) bool { return types.Default(t) == types.Typ[types.Bool] }

func isNumber(t types.Type) bool {
	basic, ok := t.Underlying().(*types.Basic)
	return ok && basic.Info()&(types.IsInteger|types.IsFloat) != 0
}

// wrap adds a site that puts text around a node.
func (f *finder) wrap(node ast.Node, change, before, after string, within ...edit) {
	from, to := f.offset(node.Pos()), f.offset(node.End())
	s := site{
		file: f.path, line: f.positions.Position(node.Pos()).Line, function: f.function, text: f.textOf(node),
		change: change, order: len(f.sites),
		edits: append(within, edit{from, from, before, false}, edit{to, to, after, true}),
	}
	for _, earlier := range f.sites {
		if earlier.function == s.function && earlier.text == s.text && earlier.change == s.change {
			s.occurrence++
		}
	}
	f.sites = append(f.sites, s)
}

func (f *finder) offset(at token.Pos) int { return f.positions.Position(at).Offset }

func (f *finder) textOf(node ast.Node) string {
	return strings.Join(strings.Fields(string(f.text[f.offset(node.Pos()):f.offset(node.End())])), " ")
}
