package repo

import (
	"go/ast"
	"go/parser"
	"go/token"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// A rule must ask for a trait, so that it applies to any system that has it. Comments may name examples.
func TestGenericRulesNameNoSystem(t *testing.T) {
	t.Chdir(root)
	system := regexp.MustCompile(`(?i)nacos|etcd|consul|nats|eureka|zookeeper|ownNode`)
	var files []string
	for _, folder := range []string{"checker/internal/*", "checker/history", "checker/measure"} {
		found, err := filepath.Glob(folder + "/*.go")
		require.NoError(t, err)
		require.NotEmpty(t, found)
		files = append(files, found...)
	}
	for _, file := range files {
		name := filepath.Base(file)
		if system.MatchString(name) || name == "older_runs.go" || strings.HasSuffix(name, "_test.go") {
			continue
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(syntax) {
			switch node := node.(type) {
			case *ast.Ident:
				assert.NotRegexp(t, system, node.Name, file)
			case *ast.BasicLit:
				if !strings.Contains(node.Value, " ") { // a sentence is for people
					assert.NotRegexp(t, system, node.Value, file)
				}
			}
		}
	}
}
