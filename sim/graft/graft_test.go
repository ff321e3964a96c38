package graft_test

import (
	"os"
	"path/filepath"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/require"

	"muster/sim/graft"
)

const header = "package p\n"

// into grafts one file into a package of one file.
func into(t *testing.T, original, ours string) (graft.Result, error) {
	dir := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(dir, "p.go"), []byte(header+original), 0o666))
	scion := graft.Scion{Ours: fstest.MapFS{"ours.go": {Data: []byte(header + ours)}}, Systems: []string{"linux/amd64"}}
	return scion.Into(dir, 0)
}

func TestDirectives(t *testing.T) {
	for name, c := range map[string]struct{ original, ours, want string }{
		"replace": {"import \"os\"\nfunc F() {\nos.Exit(1)\n}\nvar V int", "func F() {}",
			"import _ \"os\"\n\n\n\nvar V int"},
		"constant": {"const (A = iota; B)", "const A = 7", "const (_ = iota; B)"},
		"keep":     {"func F() {}", "//graft:keep old\nfunc F() {}", "func old() {}"},
		"embed":    {"type T struct{a int}", "//graft:embed T\ntype more struct{}", "type T struct{a int;more}"},
		"embed after a comment": {"type T struct{\na int // b\n}", "//graft:embed T\ntype more struct{}",
			"type T struct{\na int // b\nmore}"},
		"generic method": {"func (T) M[P any]() {}\nfunc F() {}", "//graft:drop F", "func (T) M[P any]() {}\n"},
		"begin twice": {"func F(a, b int) {}", "//graft:begin first F\n//graft:begin second(a,&b) F",
			"func F(a, b int) {first();second(a,&b);}"},
		"drop":   {"func F() {}\nfunc G() {}", "//graft:drop F", "\nfunc G() {}"},
		"begin":  {"func F() {\nG()\n}", "//graft:begin first F", "func F() {first();\nG()\n}"},
		"inline": {"//go:noinline\nfunc F() {}\nfunc G() {}", "//graft:inline F G", "//\nfunc F() {}\nfunc G() {}"},
	} {
		made, err := into(t, c.original, c.ours)
		require.NoError(t, err, name)
		require.Equal(t, header+c.want, string(made.Files["p.go"]), name)
	}
	_, err := into(t, "func G() {}", "//graft:drop F")
	require.ErrorContains(t, err, "the original no longer has F")
}
