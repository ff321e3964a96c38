package changes

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/sim/guest"
)

func TestOnlyComments(t *testing.T) {
	files := map[string]string{
		"go.mod":         "module shop\n\ngo 1.24\n",
		"cmd/schema.sql": "create table orders",
		"cmd/main.go": `//go:debug panicnil=0
package main

import _ "embed"

//go:embed schema.sql

var schema string

type order struct{ a int; b int }

func main() { println(order{1, 2}.a) } // a remark
`,
	}
	build := func(old, edited string) []guest.Source {
		root := t.TempDir()
		require.NoError(t, os.Mkdir(filepath.Join(root, "cmd"), 0o777))
		for name, text := range files {
			text = strings.Replace(text, old, edited, 1)
			require.NoError(t, os.WriteFile(filepath.Join(root, name), []byte(text), 0o666))
		}
		return []guest.Source{{Path: filepath.Join(root, "cmd", "main.go"), Name: "shop/cmd/main.go"}}
	}
	base := build("", "")
	for _, c := range []struct {
		old, edited string
		want        bool
	}{
		{"a remark", "another remark\n\n", true},
		{"go 1.24", "go 1.24 // a remark", true},
		{"{1, 2}", "{1, 3}", false},
		{"a int; b int", "b int; a int", false},
		{"table orders", "table users", false},
		{"panicnil=0", "panicnil=1", false},
		{"go 1.24", "go 1.21", false},
		{"go 1.24", "go 1.24\ngodebug asynctimerchan=1", false},
	} {
		assert.Equal(t, c.want, OnlyComments(base, build(c.old, c.edited)), c.edited)
	}
	assert.False(t, OnlyComments(nil, nil), "without sources")
	assert.False(t, OnlyComments(base, []guest.Source{{Path: base[0].Path, Name: "shop@v2.0.0/cmd/main.go"}}))
}
