package changes

import (
	"go/ast"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"muster/sim/guest"
)

// declaration is a function, constant, variable, type or field of a package, or an import that no code names.
type declaration struct {
	// file is named as in stack traces, and pack is the import path.
	file, pack string
	// names has more than one element for a declaration such as "var a, b int".
	names []string
	// receiver is the type of a method or a field.
	receiver string
	function bool
	// inert is set if it has no effect unless other code names it. That code must change if it is deleted.
	inert bool
	lines []line
}

// line is a line of code without its comments and spacing.
type line struct {
	number int
	tokens []string
}

// key identifies the declaration in every version of its package, whichever file it is in.
func (d *declaration) key() string {
	if name := d.names[0]; name == "init" || name == "_" { // these need not be unique
		return d.pack + "/" + path.Base(d.file) + "." + name
	}
	return d.pack + "." + d.receiver + "." + d.names[0]
}

// mentions returns the numbers of the lines that name another declaration. It goes by spelling, and finds a method or a
// field only within its package.
func (d *declaration) mentions(other *declaration) (numbers []int) {
	samePackage, isMember := d.pack == other.pack, other.receiver != ""
	visible := samePackage || !isMember && token.IsExported(other.names[0])
	if d == other || !visible {
		return nil
	}
	qualifier := path.Base(other.pack)
	for _, l := range d.lines {
		for i, word := range l.tokens {
			if word == "_" || !slices.Contains(other.names, word) {
				continue
			}
			selected := i > 1 && l.tokens[i-1] == "."
			qualified, isKey := selected && l.tokens[i-2] == qualifier, i+1 < len(l.tokens) && l.tokens[i+1] == ":"
			mentioned := !selected // name
			if isMember {
				mentioned = selected || isKey // x.name, or T{name: …}
			}
			if qualified || samePackage && mentioned {
				numbers = append(numbers, l.number)
				break
			}
		}
	}
	return numbers
}

// statementAt returns number, unless that line begins with a closing brace. It then returns the line of the last
// statement within the braces, not counting nested ones.
func (d *declaration) statementAt(number int) int {
	at := slices.IndexFunc(d.lines, func(l line) bool { return l.number == number })
	if tokens := d.lines[at].tokens; tokens[0] != "}" || slices.Contains(tokens, "else") {
		return number
	}
	depth := 0
	for _, l := range slices.Backward(d.lines[:at]) {
		for _, word := range l.tokens {
			switch word {
			case "}":
				depth++
			case "{":
				depth--
			}
		}
		if depth <= 0 {
			return l.number
		}
	}
	return number
}

var version = regexp.MustCompile(`@[^/]*`)

// packageOf returns the import path for a file's name in stack traces.
func packageOf(file string) string { return path.Dir(version.ReplaceAllString(file, "")) }

// declarationsOf parses a file.
func declarationsOf(source guest.Source) (all []*declaration, _ error) {
	content, err := os.ReadFile(source.Path)
	if err != nil {
		return nil, err
	}
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, source.Path, content, parser.SkipObjectResolution|parser.ParseComments)
	if err != nil {
		return nil, err
	}
	add := func(node ast.Node, names ...*ast.Ident) *declaration {
		from, to := positions.PositionFor(node.Pos(), false), positions.PositionFor(node.End(), false)
		d := &declaration{
			file: source.Name, pack: packageOf(source.Name), lines: linesOf(content[from.Offset:to.Offset], from.Line),
		}
		for _, name := range names {
			d.names = append(d.names, name.Name)
		}
		all = append(all, d)
		return d
	}
	for _, top := range file.Decls {
		switch top := top.(type) {
		case *ast.FuncDecl:
			d := add(top, top.Name)
			d.function = true
			if top.Recv.NumFields() > 0 {
				d.receiver = types.ExprString(top.Recv.List[0].Type)
			}
			d.inert = d.receiver == "" && top.Name.Name != "init"
		case *ast.GenDecl:
			var repeated []string
			for i, spec := range top.Specs {
				switch spec := spec.(type) {
				case *ast.TypeSpec:
					addType(spec, add)
				case *ast.ValueSpec:
					d := add(spec, spec.Names...)
					d.inert = top.Tok == token.CONST
					first := &d.lines[0]
					if len(spec.Values) > 0 {
						repeated = first.tokens[1:]
					} else if top.Tok == token.CONST { // it repeats an expression, with another iota
						first.tokens = append(slices.Concat(first.tokens, repeated), strconv.Itoa(i))
					} else {
						first.tokens = append(first.tokens, embedded(filepath.Dir(source.Path), top.Doc, spec.Doc)...)
					}
				}
			}
		}
	}
	for _, spec := range file.Imports {
		if imported, _ := strconv.Unquote(spec.Path.Value); !qualify(all, importName(spec, imported), imported) {
			add(spec, ast.NewIdent("import "+imported))
		}
	}
	return all, nil
}

// addType adds a type. Each named field of a struct is a declaration of its own, or a new field would count as a change
// of every method.
func addType(spec *ast.TypeSpec, add func(ast.Node, ...*ast.Ident) *declaration) {
	structure, ok := spec.Type.(*ast.StructType)
	if !ok {
		add(spec, spec.Name).inert = true
		return
	}
	add(spec.Name, spec.Name).inert = true
	for _, field := range structure.Fields.List {
		if len(field.Names) == 0 {
			add(field, spec.Name)
		} else {
			add(field, field.Names...).receiver = spec.Name.Name
		}
	}
}

// linesOf splits code into lines of tokens. first is the number of its first line.
func linesOf(code []byte, first int) (lines []line) {
	file := token.NewFileSet().AddFile("", -1, len(code))
	var s scanner.Scanner
	s.Init(file, code, nil, 0)
	for at, kind, text := s.Scan(); kind != token.EOF; at, kind, text = s.Scan() {
		if kind == token.SEMICOLON || kind == token.COMMA { // they come and go when a line is wrapped
			continue
		}
		if !kind.IsLiteral() {
			text = kind.String()
		}
		number := first + file.PositionFor(at, false).Line - 1
		if len(lines) == 0 || lines[len(lines)-1].number != number {
			lines = append(lines, line{number: number})
		}
		last := &lines[len(lines)-1]
		last.tokens = append(last.tokens, text)
	}
	return lines
}
