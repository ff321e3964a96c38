package main

import (
	"go/ast"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file decides which code is not mutated: logging, the texts of errors, and the node's deliberate defects.

var (
	// defectFiles hold nothing but defects.
	defectFiles = []string{"defects.go", "jraft.go", "jraft_elections.go"}
	// loggingFiles hold nothing but logging, and the descriptions of messages in reports.
	loggingFiles = []string{"logger.go", "events.go", "describe.go", "recorded.go"}
	// textFunction matches the names of functions that log or return a text for people.
	textFunction = regexp.MustCompile(`^(Error|Describe.*|log[A-Z].*)$`)
)

func excludedFile(file string) bool {
	return slices.Contains(defectFiles, path.Base(file)) || slices.Contains(loggingFiles, path.Base(file)) ||
		strings.HasPrefix(path.Base(file), "audit") // assertions, most of which are off with a mutant
}

// excluded reports whether nothing in a node may be mutated.
func (s *source) excluded(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.FuncDecl:
		return textFunction.MatchString(node.Name.Name)
	case *ast.ExprStmt:
		call, ok := node.X.(*ast.CallExpr)
		return ok && (s.logs(call) || s.callee(call) == types.Universe.Lookup("panic"))
	case *ast.IfStmt:
		onlyLogs := !slices.ContainsFunc(node.Body.List, func(statement ast.Stmt) bool {
			plain, ok := statement.(*ast.ExprStmt)
			if !ok {
				return true
			}
			call, ok := plain.X.(*ast.CallExpr)
			return !ok || !s.logs(call)
		})
		return onlyLogs && node.Init == nil && node.Else == nil
	case *ast.CallExpr:
		return s.logs(node)
	}
	return false
}

func (s *source) callee(call *ast.CallExpr) types.Object {
	switch function := ast.Unparen(call.Fun).(type) {
	case *ast.Ident:
		return s.info.Uses[function]
	case *ast.SelectorExpr:
		return s.info.Uses[function.Sel]
	}
	return nil
}

func (s *source) logs(call *ast.CallExpr) bool {
	callee := s.callee(call)
	return callee != nil && callee.Pkg() != nil &&
		(callee.Pkg().Path() == "log/slog" || strings.HasPrefix(callee.Name(), "log") &&
			textFunction.MatchString(callee.Name()))
}

// excludedBy reports whether a parent excludes its child: a branch that needs a defect, or a part of an error text.
func (s *source) excludedBy(node, parent ast.Node) bool {
	switch parent := parent.(type) {
	case *ast.IfStmt:
		return (node == parent.Cond || node == parent.Body) && s.needsDefect(parent.Cond)
	case *ast.CaseClause:
		return len(parent.List) == 1 && s.needsDefect(parent.List[0])
	case *ast.BinaryExpr:
		return s.needsDefect(parent)
	case *ast.CallExpr:
		function, ok := s.callee(parent).(*types.Func)
		return ok && (function.FullName() == "fmt.Errorf" || function.FullName() == "errors.New")
	}
	return false
}

// needsDefect reports whether a condition is false unless a defect is on.
func (s *source) needsDefect(e ast.Expr) bool {
	if t := s.info.TypeOf(e); t == nil || !isBool(t) {
		return false
	}
	switch e := ast.Unparen(e).(type) {
	case *ast.BinaryExpr:
		return e.Op == token.LAND && (s.needsDefect(e.X) || s.needsDefect(e.Y)) ||
			e.Op == token.LOR && s.needsDefect(e.X) && s.needsDefect(e.Y)
	case *ast.CallExpr:
		return s.isOfDefects(s.callee(e))
	case *ast.SelectorExpr:
		return s.isOfDefects(s.info.Uses[e.Sel])
	case *ast.Ident:
		return s.isOfDefects(s.info.Uses[e])
	}
	return false
}

// mentionsDefect reports whether a node refers to the code of a defect.
func (s *source) mentionsDefect(node ast.Node) bool {
	for each := range ast.Preorder(node) {
		if name, ok := each.(*ast.Ident); ok && s.isOfDefects(s.info.Uses[name]) {
			return true
		}
	}
	return false
}

func (s *source) isOfDefects(object types.Object) bool {
	return object != nil && object.Pkg() != nil && (s.ofDefects[object] || object.Pkg().Name() == "defect" ||
		slices.Contains(defectFiles, path.Base(s.positions.Position(object.Pos()).Filename)))
}

// findDefects fills ofDefects with the variables that are defined as conditions that need a defect.
func (s *source) findDefects() {
	s.ofDefects = map[types.Object]bool{}
	for _, file := range s.files {
		for node := range ast.Preorder(file.syntax) {
			if a, ok := node.(*ast.AssignStmt); ok && a.Tok == token.DEFINE && s.needsDefect(a.Rhs[0]) {
				s.ofDefects[s.info.Defs[a.Lhs[0].(*ast.Ident)]] = true
			}
		}
	}
}
