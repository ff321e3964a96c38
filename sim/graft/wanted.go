package graft

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// action is what a patch does to a declaration.
type action int

const (
	replaced action = iota
	kept
	embedded
	dropped
	inlined
	taken
	prefixed
	called // unchanged, but the patch depends on it
)

// want is a patch's action on one declaration.
type want struct {
	action action
	as     string // kept: the new name; embedded: the type to embed; prefixed: the calls
	built  []int  // indices of the systems that it applies to
	found  bool
}

// wanted holds a patch's actions on one package, by name: F, or T.F for a method.
type wanted map[string][]*want

func (w wanted) set(name string, x want) {
	for _, earlier := range w[name] {
		if x.action == prefixed && earlier.action == prefixed && slices.Equal(earlier.built, x.built) {
			earlier.as += x.as
			return
		}
	}
	w[name] = append(w[name], &x)
}

// of returns the action for a declaration in a file that is built on the given systems, and marks it as found.
func (w wanted) of(name string, built []int) (want, bool) {
	var maximum *want
	for _, x := range w[name] {
		together := slices.ContainsFunc(x.built, func(i int) bool { return slices.Contains(built, i) })
		if together && (maximum == nil || maximum.action == called) {
			maximum = x
		}
	}
	if maximum == nil {
		return want{}, false
	}
	maximum.found = true
	return *maximum, true
}

// leftOver returns an error if the target of a directive was not found.
func (w wanted) leftOver() error {
	for _, name := range slices.Sorted(maps.Keys(w)) {
		for _, x := range w[name] {
			if !x.found && len(x.built) > 0 && x.action != replaced && x.action != called {
				return fmt.Errorf("the original no longer has %s", name)
			}
		}
	}
	return nil
}

const directive = "//graft:"

// add reads one file of the patch.
func (w wanted) add(name string, source []byte, built []int) error {
	if strings.HasSuffix(name, ".s") {
		for _, match := range assembled.FindAllSubmatch(source, -1) {
			w.set(string(match[1]), want{built: built})
		}
		for _, match := range mentioned.FindAllSubmatch(source, -1) {
			w.set(string(match[1]), want{action: called, built: built})
		}
		return nil
	}
	file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ParseComments)
	if err != nil {
		return err
	}
	for _, group := range file.Comments {
		for _, comment := range group.List {
			text, ok := strings.CutPrefix(comment.Text, directive)
			if !ok {
				continue
			}
			verb, rest, _ := strings.Cut(text, " ")
			if verb == "keep" || verb == "embed" {
				continue // these belong to a declaration
			}
			how, ok := map[string]action{"drop": dropped, "inline": inlined, "take": taken, "begin": prefixed}[verb]
			if !ok {
				return fmt.Errorf("%s: unknown directive %s: must be keep, embed, drop, take, inline or begin", name,
					directive+verb)
			}
			x, names := want{action: how, built: built}, strings.Fields(rest)
			if how == prefixed && len(names) > 0 {
				if x.as, names = names[0], names[1:]; !strings.HasSuffix(x.as, ")") {
					x.as += "()"
				}
				x.as += ";"
			}
			for _, name := range names {
				w.set(name, x)
			}
		}
	}
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			x := want{built: built}
			if as := argument(function.Doc, "keep"); as != "" {
				x.action, x.as = kept, as
			}
			if name := nameOf(function); name != "init" {
				w.set(name, x)
			}
			continue
		}
		general := declaration.(*ast.GenDecl)
		for _, spec := range general.Specs {
			switch spec := spec.(type) {
			case *ast.TypeSpec:
				w.set(spec.Name.Name, want{built: built})
				if into := argument(general.Doc, "embed"); into != "" {
					w.set(into, want{action: embedded, as: spec.Name.Name, built: built})
				}
			case *ast.ValueSpec:
				for _, name := range spec.Names {
					w.set(name.Name, want{built: built})
				}
			}
		}
	}
	// The patch depends on the signatures of the functions that it calls.
	for _, identifier := range file.Unresolved {
		w.set(identifier.Name, want{action: called, built: built})
	}
	return nil
}

// argument returns what follows a directive in the comment before a declaration.
func argument(doc *ast.CommentGroup, name string) string {
	if doc == nil {
		return ""
	}
	for _, comment := range doc.List {
		if rest, ok := strings.CutPrefix(comment.Text, directive+name+" "); ok {
			return strings.TrimSpace(rest)
		}
	}
	return ""
}

func nameOf(function *ast.FuncDecl) string {
	if function.Recv == nil {
		return function.Name.Name
	}
	of := function.Recv.List[0].Type
	if pointer, ok := of.(*ast.StarExpr); ok {
		of = pointer.X
	}
	switch generic := of.(type) {
	case *ast.IndexExpr:
		of = generic.X
	case *ast.IndexListExpr:
		of = generic.X
	}
	return of.(*ast.Ident).Name + "." + function.Name.Name
}

// assembled matches the unqualified name of an assembly function.
var assembled = regexp.MustCompile(`(?m)^TEXT\s+(?:[^\s(<·]*·)?([A-Za-z0-9_]+)(?:<[^>]*>)?\(SB\)`)

// mentioned matches a call in assembly.
var mentioned = regexp.MustCompile(`(?m)^\s+Call\s+(?:[^\s(·]*·)?([A-Za-z0-9_]+)\(SB\)`)
