package graft

import (
	"bytes"
	"cmp"
	"go/ast"
	"go/parser"
	"go/printer"
	"go/token"
	"path"
	"slices"
	"strconv"
	"strings"
)

// edit replaces the text between two offsets.
type edit struct {
	from, to int
	text     string
}

// original is a Go file with its pending edits.
type original struct {
	source []byte
	set    *token.FileSet
	file   *ast.File
	edits  []edit
}

// graft patches one file and calls touch for each touched declaration. It returns nil if nothing changes.
func (w wanted) graft(name string, source []byte, built []int, touch func(name, text string)) ([]byte, error) {
	if strings.HasSuffix(name, ".s") {
		return w.graftAssembler(source, built, touch), nil
	}
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, name, source, parser.ParseComments|parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	o := &original{source: source, set: set, file: file}
	if x, ok := w.of(name, built); ok && x.action == dropped { // the whole file
		var signatures []string
		for _, declaration := range o.file.Decls {
			function, ok := declaration.(*ast.FuncDecl)
			if !ok {
				continue
			}
			signatures = append(signatures, nameOf(function)+" "+o.text(function.Type))
			if x, ok := w.of(nameOf(function), built); ok {
				touch(nameOf(function), o.graftFunction(function, x))
			}
		}
		slices.Sort(signatures)
		touch(name, strings.Join(signatures, "\n"))
		return []byte("package " + o.file.Name.Name + "\n"), nil
	}
	for _, declaration := range o.file.Decls {
		switch declaration := declaration.(type) {
		case *ast.FuncDecl:
			name := nameOf(declaration)
			if x, ok := w.of(name, built); ok {
				touch(name, o.graftFunction(declaration, x))
			}
		case *ast.GenDecl:
			w.graftGeneral(o, declaration, built, touch)
		}
	}
	if len(o.edits) == 0 {
		return nil, nil
	}
	o.blankUnusedImports()
	return o.result(), nil
}

// graftFunction applies an action to a function and returns the text to hash.
func (o *original) graftFunction(function *ast.FuncDecl, x want) string {
	switch x.action {
	case called:
		return o.text(function.Type)
	case prefixed:
		if function.Body != nil {
			o.replace(function.Body.Lbrace+1, function.Body.Lbrace+1, x.as)
			return o.text(function.Type)
		}
	case kept:
		o.replace(function.Name.Pos(), function.Name.End(), x.as)
	case inlined:
		for _, comment := range cmp.Or(function.Doc, &ast.CommentGroup{}).List {
			if comment.Text == "//go:noinline" {
				o.replace(comment.Pos(), comment.End(), "//")
			}
		}
	default:
		o.cut(function.Doc, function)
	}
	bare := *function
	bare.Doc = nil
	return o.text(&bare)
}

func (w wanted) graftGeneral(o *original, general *ast.GenDecl, built []int, touch func(name, text string)) {
	for _, spec := range general.Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			x, ok := w.of(spec.Name.Name, built)
			if !ok || x.action == called {
				continue
			}
			if x.action == embedded {
				if structure, ok := spec.Type.(*ast.StructType); ok {
					o.embed(structure.Fields, x.as)
				}
				touch(spec.Name.Name, "struct")
				continue
			}
			touch(spec.Name.Name, o.text(spec.Type))
			if general.Lparen.IsValid() {
				o.cut(spec.Doc, spec)
			} else {
				o.cut(general.Doc, general)
			}
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				if x, ok := w.of(name.Name, built); ok && x.action != called {
					touch(name.Name, o.values(spec))
					o.replace(name.Pos(), name.End(), "_") // a blank name keeps iota's count
				}
			}
		}
	}
}

// embed adds a last field. The compiler knows the offsets of the first fields of some structs.
func (o *original) embed(fields *ast.FieldList, name string) {
	line := func(at token.Pos) int { return o.set.Position(at).Line }
	if n := len(fields.List); n > 0 && line(fields.List[n-1].End()) == line(fields.Closing) {
		name = ";" + name
	}
	o.replace(fields.Closing, fields.Closing, name)
}

func (o *original) values(spec *ast.ValueSpec) string {
	all := []string{o.text(spec.Type)}
	for _, value := range spec.Values {
		all = append(all, o.text(value))
	}
	return strings.Join(all, ",")
}

// text returns a node's source without comments.
func (o *original) text(node ast.Node) string {
	var text bytes.Buffer
	// It fails only for a nil node, such as an omitted type.
	_ = printer.Fprint(&text, o.set, node)
	return text.String()
}

func (o *original) offset(at token.Pos) int { return o.set.Position(at).Offset }

func (o *original) replace(from, to token.Pos, text string) {
	o.edits = append(o.edits, edit{o.offset(from), o.offset(to), text})
}

// cut replaces a declaration and its doc comment with blank lines.
func (o *original) cut(doc *ast.CommentGroup, node ast.Node) {
	o.edits = append(o.edits, o.blank(node))
	if doc != nil {
		o.edits = append(o.edits, o.blank(doc))
	}
}

func (o *original) blank(node ast.Node) edit {
	from, to := o.offset(node.Pos()), o.offset(node.End())
	return edit{from, to, strings.Repeat("\n", bytes.Count(o.source[from:to], []byte("\n")))}
}

// blankUnusedImports turns imports that became unused into blank imports.
func (o *original) blankUnusedImports() {
	used := map[string]bool{}
	ast.Inspect(o.file, func(node ast.Node) bool {
		if node == nil || o.isCut(node) {
			return false
		}
		if selector, ok := node.(*ast.SelectorExpr); ok {
			if of, ok := selector.X.(*ast.Ident); ok {
				used[of.Name] = true
			}
		}
		return true
	})
	for _, spec := range o.file.Imports {
		switch imported, _ := strconv.Unquote(spec.Path.Value); {
		case spec.Name != nil && !used[spec.Name.Name] && spec.Name.Name != "_" && spec.Name.Name != ".":
			o.replace(spec.Name.Pos(), spec.Name.End(), "_")
		case spec.Name == nil && !used[packageName(imported)]:
			o.replace(spec.Path.Pos(), spec.Path.Pos(), "_ ")
		}
	}
}

func packageName(imported string) string {
	name := path.Base(imported)
	if strings.TrimLeft(name, "v0123456789") == "" { // math/rand/v2
		name = path.Base(path.Dir(imported))
	}
	return name
}

func (o *original) isCut(node ast.Node) bool {
	from := o.offset(node.Pos())
	return slices.ContainsFunc(o.edits, func(e edit) bool {
		return strings.Trim(e.text, "\n") == "" && e.from <= from && from < e.to
	})
}

func (o *original) result() []byte {
	slices.SortFunc(o.edits, func(a, b edit) int { return cmp.Compare(a.from, b.from) })
	var result bytes.Buffer
	at := 0
	for _, e := range o.edits {
		result.Write(o.source[at:e.from])
		result.WriteString(e.text)
		at = e.to
	}
	result.Write(o.source[at:])
	return result.Bytes()
}

// graftAssembler removes assembly functions. Each extends to the next TEXT.
func (w wanted) graftAssembler(source []byte, built []int, touch func(name, text string)) []byte {
	var result bytes.Buffer
	at := 0
	found := assembled.FindAllSubmatchIndex(source, -1)
	for i, match := range found {
		name := string(source[match[2]:match[3]])
		end := len(source)
		if i+1 < len(found) {
			end = found[i+1][0]
		}
		x, ok := w.of(name, built)
		if !ok {
			continue
		}
		touch(name+".s", string(source[match[0]:end]))
		if x.action == called {
			continue
		}
		result.Write(source[at:match[0]])
		at = end
	}
	if at == 0 {
		return nil
	}
	result.Write(source[at:])
	return result.Bytes()
}
