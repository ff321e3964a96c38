package coverage

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"
	"strings"
)

// source is a file that is split into blocks.
type source struct {
	positions *token.FileSet
	// blocks has each block after the one that must run before it.
	blocks []*Block
	// byLine holds the first block with a statement on each line. byEntry holds each function's first block, by the
	// line on which the function begins.
	byLine, byEntry map[int]*Block
	// hasDefects is true for a file of muster's node that can switch on deliberate bugs.
	hasDefects bool
	// canFail is true while a function is split whose last result is an error.
	canFail bool
}

// parseSource splits a Go file into blocks. A generated file has none.
func parseSource(path string) (*source, error) {
	s := &source{positions: token.NewFileSet(), byLine: map[int]*Block{}, byEntry: map[int]*Block{}}
	file, err := parser.ParseFile(s.positions, path, nil, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil || ast.IsGenerated(file) {
		return s, err
	}
	s.hasDefects = slices.ContainsFunc(file.Imports,
		func(i *ast.ImportSpec) bool { return i.Path.Value == `"muster/nodes/defect"` })
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
			first := Block{Function: function.Name.Name, Receiver: receiverOf(function)}
			s.function(function.Type, function.Body, first)
		} else {
			s.literals(declaration, Block{Function: "init"})
		}
	}
	return s, nil
}

// receiverOf returns the name of a method's type, and "" for a function.
func receiverOf(function *ast.FuncDecl) string {
	if function.Recv == nil || len(function.Recv.List) == 0 {
		return ""
	}
	for node := range ast.Preorder(function.Recv.List[0].Type) {
		if name, ok := node.(*ast.Ident); ok {
			return name.Name
		}
	}
	return ""
}

// reporter matches the usual names of functions that log or panic.
var reporter = regexp.MustCompile(
	`(?i)(^|\.)(log|print|trace|debug|info|notice|warn|warning|error|fatal|panic)(f|w|ln|context|attrs)?$`)

// errorName matches the usual names of types that describe an error, and of functions that make one.
var errorName = regexp.MustCompile(`(?i)(err|errorf?|failure|^errors\.New)$`)

// namesError reports whether a type ends with the name of an error, as *os.PathError does.
func namesError(t ast.Expr) bool {
	for node := range ast.Preorder(t) {
		if name, ok := node.(*ast.Ident); ok && name.End() == t.End() {
			return errorName.MatchString(name.Name)
		}
	}
	return false
}

// onlyReports reports whether the latest statement of a block logs, panics or returns an error.
func (s *source) onlyReports(statement ast.Stmt, in *Block) bool {
	switch n := statement.(type) {
	case *ast.ExprStmt:
		return reporter.MatchString(nameOf(n.X))
	case *ast.ReturnStmt:
		if !s.canFail || len(n.Results) == 0 {
			return false
		}
		last := n.Results[len(n.Results)-1]
		_, calls := last.(*ast.CallExpr)
		// A call may do the function's work, and a variable may hold the result of the block's work.
		passesOn := !calls && len(n.Results) == 1 && in.Statements == 1
		makes := calls && errorName.MatchString(nameOf(last))
		return nameOf(last) != "nil" && (in.Error || makes || passesOn || nameOf(n.Results[0]) == "nil")
	}
	return false
}

// position ignores line directives, because profiles refer to the file itself.
func (s *source) position(at token.Pos) token.Position { return s.positions.PositionFor(at, false) }

// function adds the blocks of a function. Here and below, first is the template of the first new block.
func (s *source) function(header *ast.FuncType, body *ast.BlockStmt, first Block) {
	defer func(outer bool) { s.canFail = outer }(s.canFail)
	results := header.Results
	s.canFail = results.NumFields() > 0 && namesError(results.List[len(results.List)-1].Type)
	count, line := len(s.blocks), s.position(header.Pos()).Line
	s.list(body.List, first)
	if len(s.blocks) > count {
		s.byEntry[line] = s.blocks[count]
	}
}

// literals adds the blocks of the function literals in a node, apart from those in nested lists of statements.
func (s *source) literals(node ast.Node, first Block) {
	for _, literal := range literalsIn(node) {
		s.function(literal.Type, literal.Body, first)
	}
}

func literalsIn(root ast.Node) (literals []*ast.FuncLit) {
	ast.Inspect(root, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncLit:
			literals = append(literals, node)
		case *ast.BlockStmt:
			return false
		case *ast.IfStmt:
			return node == root
		}
		return true
	})
	return literals
}

// list adds the blocks of a list of statements.
func (s *source) list(statements []ast.Stmt, first Block) {
	var open *Block
	next := first
	for _, statement := range statements {
		for labeled, ok := statement.(*ast.LabeledStmt); ok; labeled, ok = statement.(*ast.LabeledStmt) {
			if statement = labeled.Stmt; bodyOf(statement) == nil { // a goto may skip the earlier statements
				open, next.after = nil, first.after
			}
		}
		if open == nil {
			open = new(next)
			open.Begin, s.blocks = s.position(statement.Pos()), append(s.blocks, open)
			next = Block{Function: open.Function, Receiver: open.Receiver, Defect: open.Defect, after: open}
		}
		end := statement.End()
		if literals := literalsIn(statement); len(literals) > 0 {
			end = literals[0].Body.Lbrace
		} else if body := bodyOf(statement); body != nil {
			end = body.Lbrace
		}
		open.End, open.Statements = s.position(end), open.Statements+1
		if s.onlyReports(statement, open) {
			open.Reporting++
		}
		for line := s.position(statement.Pos()).Line; line <= open.End.Line; line++ {
			if s.byLine[line] == nil {
				s.byLine[line] = open
			}
		}
		if end != statement.End() {
			s.literals(statement, next)
			s.branches(statement, next)
			open = nil
		}
	}
}

// bodyOf returns the first braces of a compound statement, and nil for any other.
func bodyOf(statement ast.Stmt) *ast.BlockStmt {
	switch s := statement.(type) {
	case *ast.BlockStmt:
		return s
	case *ast.IfStmt:
		return s.Body
	case *ast.ForStmt:
		return s.Body
	case *ast.RangeStmt:
		return s.Body
	case *ast.SwitchStmt:
		return s.Body
	case *ast.TypeSwitchStmt:
		return s.Body
	case *ast.SelectStmt:
		return s.Body
	}
	return nil
}

// branches adds the blocks within a compound statement.
func (s *source) branches(statement ast.Stmt, first Block) {
	switch n := statement.(type) {
	case *ast.IfStmt:
		s.list(n.Body.List, s.guarded(first, n.Cond))
		if otherwise, ok := n.Else.(*ast.BlockStmt); ok {
			s.list(otherwise.List, first)
		} else if n.Else != nil {
			s.list([]ast.Stmt{n.Else}, first)
		}
	case *ast.SwitchStmt, *ast.TypeSwitchStmt, *ast.SelectStmt:
		for _, clause := range bodyOf(n).List {
			s.branches(clause, first)
		}
	case *ast.CaseClause:
		if len(n.List) == 1 {
			first = s.guarded(first, n.List[0])
		}
		s.list(n.Body, first)
	case *ast.CommClause:
		s.list(n.Body, first)
	case *ast.BlockStmt, *ast.ForStmt, *ast.RangeStmt:
		s.list(bodyOf(n).List, first)
	}
}

// guarded marks a block by the condition under which it runs.
func (s *source) guarded(b Block, condition ast.Expr) Block {
	switch c := ast.Unparen(condition).(type) {
	case *ast.BinaryExpr:
		if c.Op == token.LAND {
			return s.guarded(s.guarded(b, c.X), c.Y)
		}
		isError := strings.HasSuffix(strings.ToLower(nameOf(c.X)), "err")
		b.Error = b.Error || isError && c.Op == token.NEQ && nameOf(c.Y) == "nil"
	case *ast.CallExpr:
		name := nameOf(c)
		b.Error = b.Error || name == "errors.Is" || name == "errors.As"
		imitates := strings.HasSuffix(name, ".Imitates") || strings.HasSuffix(name, ".Imitate.Has")
		defective := s.hasDefects && name == "defect.On"
		b.Defect = b.Defect || defective || imitates
	}
	return b
}

// nameOf returns the dotted name of a variable, or of the function that is called.
func nameOf(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.Ident:
		return e.Name
	case *ast.SelectorExpr:
		return nameOf(e.X) + "." + e.Sel.Name
	case *ast.CallExpr:
		return nameOf(e.Fun)
	}
	return ""
}
