package repo

import (
	"flag"
	"fmt"
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"golang.org/x/mod/modfile"
)

//go:generate go test -vet=off -run ^TestAliasesOfCheckerListTheirFields$ . -update

var update = flag.Bool("update", false, "rewrite the lists of fields in package checker")

// aliasWithFields matches an alias of another package's type, with the list of fields that may end its doc comment.
// It captures the declaration, the package's name and the type's name.
var aliasWithFields = regexp.MustCompile(`(?m)^(?://\n// Fields, .*\n//\n(?://\t.*\n)+)?(type \w+ = (\w+)\.(\w+))$`)

// go doc shows no fields for an alias, so its doc comment lists them.
func TestAliasesOfCheckerListTheirFields(t *testing.T) {
	t.Chdir(root)
	module := modfile.ModulePath([]byte(readText(t, "go.mod"))) // make module changes it
	structs := 0
	for _, path := range filesWithoutTests(t, "checker") {
		text := readText(t, path)
		current := aliasWithFields.ReplaceAllStringFunc(text, func(alias string) string {
			found := aliasWithFields.FindStringSubmatch(alias)
			imported := regexp.MustCompile(`"` + module + `/(\S*\b` + found[2] + `)"`).FindStringSubmatch(text)
			require.NotNil(t, imported, "%s does not import %s", path, found[2])
			comment := fieldsComment(t, module, imported[1], found[3])
			if comment != "" {
				structs++
			}
			return comment + found[1]
		})
		if *update {
			require.NoError(t, os.WriteFile(path, []byte(current), 0o644))
			continue
		}
		assert.Equal(t, current, text, "%s is out of date; run make generate", path)
	}
	require.NotZero(t, structs)
}

func filesWithoutTests(t *testing.T, folder string) []string {
	paths, err := filepath.Glob(filepath.Join(folder, "*.go"))
	require.NoError(t, err)
	return slices.DeleteFunc(paths, func(path string) bool { return strings.HasSuffix(path, "_test.go") })
}

// fieldsComment returns the comment that lists the exported fields and methods of a type, or "" if it is no struct.
func fieldsComment(t *testing.T, module, folder, name string) string {
	declared := exportedType(t, folder, name)
	structure, isStruct := declared.Decl.Specs[0].(*ast.TypeSpec).Type.(*ast.StructType)
	if !isStruct {
		return ""
	}
	var list strings.Builder
	columns := tabwriter.NewWriter(&list, 0, 0, 2, ' ', 0)
	for _, field := range structure.Fields.List {
		if len(field.Names) == 0 {
			fmt.Fprintf(columns, "%s\t(embedded)\n", types.ExprString(field.Type))
		}
		for _, name := range field.Names {
			fmt.Fprintf(columns, "%s\t%s\n", name, types.ExprString(field.Type))
		}
	}
	for _, method := range declared.Methods {
		fmt.Fprintf(columns, "func %s%s\n", method.Name, strings.TrimPrefix(types.ExprString(method.Decl.Type), "func"))
	}
	require.NoError(t, columns.Flush())
	comment := fmt.Sprintf("//\n// Fields, which go doc %s/%s.%s explains:\n//\n", module, folder, name)
	for line := range strings.Lines(list.String()) {
		comment += "//\t" + line
	}
	return comment
}

// exportedType returns the declaration of a type, without its unexported fields and methods.
func exportedType(t *testing.T, folder, name string) *doc.Type {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, path := range filesWithoutTests(t, folder) {
		file, err := parser.ParseFile(positions, path, nil, parser.SkipObjectResolution)
		require.NoError(t, err)
		files = append(files, file)
	}
	pack, err := doc.NewFromFiles(positions, files, "muster/"+folder)
	require.NoError(t, err)
	at := slices.IndexFunc(pack.Types, func(declared *doc.Type) bool { return declared.Name == name })
	require.NotEqual(t, -1, at, "%s has no type %s", folder, name)
	return pack.Types[at]
}
