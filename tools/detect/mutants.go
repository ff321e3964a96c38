package main

import (
	"cmp"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"go/ast"
	"go/build"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// mutantCount is how many mutants are drawn from the packages in mutated.
const mutantCount = 40

var mutated = []string{"registry", "distro", "liveness", "push", "consensus", "storage"}

// Logging, assertions, and the branches of deliberate defects and imitations are not mutated. These patterns match
// their files, their functions, and the calls and conditions that belong to them.
var (
	skippedFile     = regexp.MustCompile(`^(defects|jraft.*|logger|events|describe|recorded|audit.*)\.go$`)
	skippedFunction = regexp.MustCompile(`^(Error|Describe.*|log[A-Z].*)$`)
	skippedCall     = regexp.MustCompile(`^(panic|assert\.\w+|.*\.(Debug|Info|Warn|Error|Log)|(.*\.)?log[A-Z]\w*)$`)
	assertionCode   = regexp.MustCompile(`\bchecks\.`)
	defectSwitch    = regexp.MustCompile(`(?i)\b(defect\.On|Imitates|imitate\.Has|broken\.\w+)$`)
)

// replacements maps each operator to the one that a mutant uses instead.
var replacements = map[token.Token]token.Token{
	token.LSS: token.LEQ, token.LEQ: token.LSS, token.GTR: token.GEQ, token.GEQ: token.GTR,
	token.EQL: token.NEQ, token.NEQ: token.EQL, token.LAND: token.LOR, token.LOR: token.LAND,
}

//go:embed unnoticeable.txt
var unnoticeable string

// mutant is a deleted statement, a negated condition or a replaced operator. None of these can break a build.
type mutant struct {
	// file is relative to the root of the repository. code is the original on one line.
	file, function, change, code string
	// occurrence tells apart the mutants of a function that have the same code and change.
	occurrence int
	// The mutant replaces the bytes from from to to with text.
	from, to int
	text     string
}

// hash ranks and names a mutant. It does not depend on the line, so it survives edits elsewhere.
func (m mutant) hash(salt any) []byte {
	sum := sha256.Sum256(fmt.Appendf(nil, "%v\n%s\n%s\n%s\n%s\n%d", salt, m.file, m.function, m.change, m.code,
		m.occurrence))
	return sum[:]
}

// name returns six letters.
func (m mutant) name() (name string) {
	for _, b := range m.hash("name")[:6] {
		name += string(rune('a' + b%26))
	}
	return name
}

// while edits the mutant's file in a tree, calls do, and restores the file.
func (m mutant) while(tree string, do func() error) error {
	file := filepath.Join(tree, m.file)
	original, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if err := os.WriteFile(file, slices.Concat(original[:m.from], []byte(m.text), original[m.to:]), 0o666); err != nil {
		return err
	}
	return errors.Join(do(), os.WriteFile(file, original, 0o666))
}

// mutants returns the mutants that rank first for a seed. Their names begin with their place, as in
// push/udp.go-31-negated-abcdef. Their folders have only the letters, which survive edits that move the line.
func (n node) mutants(seed uint64) (drawn []change, _ error) {
	guest := build.Default
	guest.GOOS, guest.GOARCH = "wasip1", "wasm"
	var all []mutant
	sources := map[string]string{}
	for _, name := range mutated {
		pack, err := guest.ImportDir(filepath.Join(n.changed, "nodes", name), 0)
		if err != nil {
			return nil, err
		}
		for _, base := range slices.DeleteFunc(pack.GoFiles, skippedFile.MatchString) {
			file := path.Join("nodes", name, base)
			source, readErr := os.ReadFile(filepath.Join(n.changed, file))
			found, err := mutantsOf(file, string(source))
			if err := cmp.Or(readErr, err); err != nil {
				return nil, err
			}
			all, sources[file] = append(all, found...), string(source)
		}
	}
	slices.SortFunc(all, func(a, b mutant) int { return slices.Compare(a.hash(seed), b.hash(seed)) })
	for _, m := range all[:min(mutantCount, len(all))] {
		line := 1 + strings.Count(sources[m.file][:m.from], "\n")
		name := fmt.Sprintf("%s-%d-%s-%s", strings.TrimPrefix(m.file, "nodes/"), line, m.kind(), m.name())
		c := n.change(name, func(do func() error) error { return m.while(n.changed, do) })
		c.folder = m.name()
		c.unnoticeable = strings.Contains(unnoticeable, "\n"+m.name()+" ")
		drawn = append(drawn, c)
	}
	return drawn, nil
}

// kind returns the change as one word.
func (m mutant) kind() string {
	if m.change == "deleted" || m.change == "negated" {
		return m.change
	}
	return "operator"
}

// mutantsOf returns all mutants of a source file.
func mutantsOf(file, source string) ([]mutant, error) {
	syntax, err := parser.ParseFile(token.NewFileSet(), file, source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	f := finder{file: file, source: source, start: syntax.FileStart}
	for _, declaration := range syntax.Decls {
		function, ok := declaration.(*ast.FuncDecl)
		if !ok || skippedFunction.MatchString(function.Name.Name) {
			continue
		}
		f.function = function.Name.Name
		if function.Recv != nil {
			f.function = strings.TrimPrefix(f.text(function.Recv.List[0].Type), "*") + "." + f.function
		}
		ast.Inspect(function, f.visit)
	}
	return f.found, nil
}

// finder collects the mutants of a file.
type finder struct {
	file, source, function string
	start                  token.Pos
	found                  []mutant
}

func (f *finder) visit(node ast.Node) bool {
	if f.skips(node) {
		return false
	}
	switch node := node.(type) {
	case *ast.BlockStmt:
		f.deleteEach(node.List)
	case *ast.CaseClause:
		f.deleteEach(node.Body)
	case *ast.CommClause:
		f.deleteEach(node.Body)
	case *ast.IfStmt:
		if f.skipsBranch(node.Cond) {
			for _, normal := range []ast.Stmt{node.Init, node.Else} {
				if normal != nil {
					ast.Inspect(normal, f.visit)
				}
			}
			return false
		}
		f.add(node.Cond, "negated", "!("+f.text(node.Cond)+")")
	case *ast.BinaryExpr:
		if other, ok := replacements[node.Op]; ok {
			f.add(node, fmt.Sprint(node.Op, " to ", other), fmt.Sprintf("((%s) %v (%s))", f.text(node.X), other,
				f.text(node.Y)))
		}
	}
	return true
}

// skips reports whether a node belongs to logging, an assertion, a defect or an imitation.
func (f *finder) skips(node ast.Node) bool {
	switch node := node.(type) {
	case *ast.ExprStmt:
		return f.skips(node.X)
	case *ast.CallExpr:
		return skippedCall.MatchString(f.text(node.Fun))
	case *ast.CaseClause:
		isNormal := func(condition ast.Expr) bool { return !f.skipsBranch(condition) }
		return len(node.List) > 0 && !slices.ContainsFunc(node.List, isNormal)
	case *ast.BinaryExpr:
		return f.skipsBranch(node)
	}
	return false
}

// skipsBranch reports whether a condition, and with it the branch that it guards, is not mutated.
func (f *finder) skipsBranch(condition ast.Expr) bool {
	return assertionCode.MatchString(f.text(condition)) || f.needsDefect(condition)
}

// needsDefect reports whether a condition is false unless a defect or an imitation is on. It does not follow variables.
func (f *finder) needsDefect(condition ast.Expr) bool {
	switch e := ast.Unparen(condition).(type) {
	case *ast.CallExpr:
		return f.needsDefect(e.Fun)
	case *ast.SelectorExpr:
		return defectSwitch.MatchString(f.text(e))
	case *ast.BinaryExpr:
		switch e.Op {
		case token.LAND:
			return f.needsDefect(e.X) || f.needsDefect(e.Y)
		case token.LOR:
			return f.needsDefect(e.X) && f.needsDefect(e.Y)
		}
	}
	return false
}

// deleteEach adds the deletion of each statement that declares nothing and returns nothing. The statement stays in the
// source, so its variables and imports remain in use.
func (f *finder) deleteEach(statements []ast.Stmt) {
	for _, statement := range statements {
		deletable := false
		switch s := statement.(type) {
		case *ast.ExprStmt, *ast.IncDecStmt, *ast.SendStmt, *ast.GoStmt, *ast.DeferStmt:
			deletable = !f.skips(s)
		case *ast.AssignStmt:
			deletable = s.Tok != token.DEFINE
		case *ast.BranchStmt:
			deletable = s.Tok == token.BREAK || s.Tok == token.CONTINUE
		}
		if deletable {
			f.add(statement, "deleted", "if false { "+f.text(statement)+" }")
		}
	}
}

func (f *finder) add(node ast.Node, change, text string) {
	m := mutant{
		file: f.file, function: f.function, change: change, code: strings.Join(strings.Fields(f.text(node)), " "),
		from: int(node.Pos() - f.start), to: int(node.End() - f.start), text: text,
	}
	for _, earlier := range f.found {
		if earlier.function == m.function && earlier.code == m.code && earlier.change == m.change {
			m.occurrence++
		}
	}
	f.found = append(f.found, m)
}

func (f *finder) text(node ast.Node) string { return f.source[node.Pos()-f.start : node.End()-f.start] }
