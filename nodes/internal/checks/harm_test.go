package checks

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEachAssertionThatCanFailNamesItsHarm(t *testing.T) {
	paths, err := filepath.Glob("../../*/*.go")
	require.NoError(t, err)
	files, found := token.NewFileSet(), 0
	for _, path := range paths {
		file, err := parser.ParseFile(files, path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		for node := range ast.Preorder(file) {
			call, isCall := node.(*ast.CallExpr)
			if !isCall {
				continue
			}
			name := types.ExprString(call.Fun)
			if name == "assert.Unreachable" || strings.HasPrefix(name, "assert.Always") {
				found++
				details := types.ExprString(call.Args[len(call.Args)-1])
				assert.True(t, strings.HasPrefix(details, "checks.Harm("), "%v", files.Position(call.Pos()))
			}
		}
	}
	require.NotZero(t, found)
}
