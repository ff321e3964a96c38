package changes

import (
	"fmt"
	"go/ast"
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"

	"muster/sim/guest"
)

// OnlyComments reports whether the sources of two builds differ in nothing but comments and spacing. Unlike Between, it
// ignores nothing that may affect a program: directives, the order of declarations, embedded files and the settings of
// modules all count. In doubt, as without sources, it reports false.
func OnlyComments(base, changed []guest.Source) bool {
	paths := map[string]string{}
	for _, source := range base {
		paths[source.Name] = source.Path
	}
	differs := func(source guest.Source) bool {
		if paths[source.Name] == source.Path {
			return false
		}
		was, baseErr := meaningOf(paths[source.Name])
		is, err := meaningOf(source.Path)
		return baseErr != nil || err != nil || !slices.Equal(was, is)
	}
	return len(base) > 0 && len(base) == len(changed) && !slices.ContainsFunc(changed, differs)
}

// meaningOf returns the tokens and directives of a Go file, the files that it embeds, and the settings of its module.
func meaningOf(path string) (tokens []string, _ error) {
	code, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	folder := filepath.Dir(path)
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), code, nil, scanner.ScanComments)
	for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
		switch {
		case kind.IsLiteral():
			tokens = append(tokens, text)
		case kind != token.COMMENT:
			tokens = append(tokens, kind.String())
		case strings.HasPrefix(text, "//go:"):
			directive := &ast.CommentGroup{List: []*ast.Comment{{Text: text}}}
			tokens = append(append(tokens, text), embedded(folder, directive)...)
		}
	}
	settings, err := settingsOf(folder)
	return append(tokens, settings...), err
}

// settingsOf returns the go and godebug lines that apply to a folder. They change the meaning of its code.
func settingsOf(folder string) (settings []string, _ error) {
	add := func(version *modfile.Go, debug []*modfile.Godebug) {
		if version != nil {
			settings = append(settings, "go "+version.Version)
		}
		for _, d := range debug {
			settings = append(settings, fmt.Sprintf("godebug %s=%s", d.Key, d.Value))
		}
	}
	if text, found := nearest(folder, "go.mod"); found {
		module, err := modfile.Parse("go.mod", text, nil)
		if err != nil {
			return nil, err
		}
		add(module.Go, module.Godebug)
	}
	if text, found := nearest(folder, "go.work"); found {
		work, err := modfile.ParseWork("go.work", text, nil)
		if err != nil {
			return nil, err
		}
		add(work.Go, work.Godebug)
	}
	return settings, nil
}

// nearest reads the file with a name in a folder, or in the closest of its parents that has one.
func nearest(folder, name string) (text []byte, found bool) {
	for ; ; folder = filepath.Dir(folder) {
		if text, err := os.ReadFile(filepath.Join(folder, name)); err == nil || folder == filepath.Dir(folder) {
			return text, err == nil
		}
	}
}
