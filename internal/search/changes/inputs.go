package changes

import (
	"crypto/sha256"
	"fmt"
	"go/ast"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file adds tokens for what a line depends on but does not spell out: imported packages and embedded files.

var majorVersion = regexp.MustCompile(`[/.]v\d+$`)

// importName returns the name by which a file probably refers to an imported package.
func importName(spec *ast.ImportSpec, imported string) string {
	if spec.Name != nil {
		return spec.Name.Name
	}
	return strings.TrimPrefix(path.Base(majorVersion.ReplaceAllString(imported, "")), "go-")
}

// qualify inserts an import path before each use of its name in a file, and reports whether there is any.
func qualify(file []*declaration, name, imported string) (used bool) {
	for _, d := range file {
		for i := range d.lines {
			l := &d.lines[i]
			for at := len(l.tokens) - 2; at >= 0; at-- {
				if l.tokens[at] == name && l.tokens[at+1] == "." && (at == 0 || l.tokens[at-1] != ".") {
					l.tokens, used = slices.Insert(slices.Clip(l.tokens), at, "import "+imported), true
				}
			}
		}
	}
	return used
}

var embedPattern = regexp.MustCompile("`[^`]*`" + `|"(\\.|[^"\\])*"|\S+`)

// embedded returns a token with the name and hash of each file that the go:embed directives in some comments select.
func embedded(folder string, comments ...*ast.CommentGroup) (tokens []string) {
	for _, group := range comments {
		if group == nil {
			continue
		}
		for _, comment := range group.List {
			if patterns, found := strings.CutPrefix(comment.Text, "//go:embed"); found {
				for _, pattern := range embedPattern.FindAllString(patterns, -1) {
					tokens = append(tokens, hashFiles(os.DirFS(folder), pattern)...)
				}
			}
		}
	}
	return tokens
}

// hashFiles returns the tokens for one pattern. It ignores errors, because the build has read the same files.
func hashFiles(folder fs.FS, pattern string) (tokens []string) {
	if unquoted, err := strconv.Unquote(pattern); err == nil {
		pattern = unquoted
	}
	matches, _ := fs.Glob(folder, strings.TrimPrefix(pattern, "all:"))
	for _, match := range matches {
		_ = fs.WalkDir(folder, match, func(name string, _ fs.DirEntry, _ error) error {
			if content, err := fs.ReadFile(folder, name); err == nil {
				tokens = append(tokens, fmt.Sprintf("%s %x", name, sha256.Sum256(content)))
			}
			return nil
		})
	}
	return tokens
}
