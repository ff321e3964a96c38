package port_test

import (
	"go/parser"
	"go/token"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/internal/port"
)

var linux, wasm = port.System{OS: "linux", Arch: "riscv64"}, port.System{OS: "wasip1", Arch: "wasm"}

func TestConvert(t *testing.T) {
	files := port.Files{
		"all.go":          []byte("package p\n"),
		"a_linux.pb.go":   []byte("package p\n"),
		"old.go":          []byte("\ufeff// +build linux\r\n\r\npackage p\r\n\r\nconst s = `\n//go:build kept\n`"),
		"new.go":          []byte("//go:build unix && go1.21\n\npackage p\n"),
		"other.go":        []byte("//go:build !linux\n\npackage p\n"),
		"c.go":            []byte("package p\n\nimport \"C\"\n"),
		"empty_linux.s":   []byte("// nothing\n"),
		"fast_wasm.s":     []byte("TEXT ·fast(SB),0,$0\n"),
		"t_linux_test.go": []byte("package p\n"),
		"x_windows.go":    []byte("package p\n"),
	}
	require.True(t, files.HasC(linux))
	require.Equal(t, []string{"fast"}, files.For(wasm).Assembly())
	require.Equal(t, port.Files{
		"a_linux_.pb.go": []byte("//line m@v1/p/a_linux.pb.go:1:1\npackage p\n"),
		"old_.go": []byte(
			"//line m@v1/p/old.go:1:1\n//             \r\n\r\npackage p\r\n\r\nconst s = `\n//go:build kept\n`"),
		"new_.go": []byte(
			"//go:build go1.21\n\n//line m@v1/p/new.go:1:1\n//                       \n\npackage p\n"),
		"empty_linux_.s":        []byte("\n"),
		"t_linux_test__test.go": []byte("//line m@v1/p/t_linux_test.go:1:1\npackage p\n"),
		"other.go":              nil,
		"fast_wasm.s":           nil,
	}, files.Convert(files.For(linux), wasm, "m@v1/p"))
}

func TestRenameOS(t *testing.T) {
	for source, expected := range map[string]string{
		`import "runtime"; var a = runtime.GOOS + ".GOOS"`: `import "runtime"; var a = runtime.L + ".GOOS"`,
		`import rt "runtime"; const a = rt.GOOS + rt.GOOS`: `import rt "runtime"; const a = rt.L + rt.L`,

		`import "runtime"; func f(runtime T) { _ = runtime.GOOS }`: "",
		`import "other/runtime"; var a = runtime.GOOS`:             "",
		`import "runtime"; var a = runtime.GOOS +`:                 "",
	} {
		if expected == "" {
			expected = source
		}
		require.Equal(t, "package p; "+expected, string(port.RenameOS("p.go", []byte("package p; "+source), "L")))
	}
}

// FuzzConvert checks that a converted file is built, and has its package clause on the original line.
func FuzzConvert(f *testing.F) {
	f.Add("//go:build linux\n\npackage p\n")
	f.Add("/* a\r\nb */\n// +build linux\n\npackage p; import \"runtime\"; var _ = runtime.GOOS")
	f.Add("//go:build (\npack")
	f.Add("")
	f.Fuzz(func(t *testing.T, source string) {
		files := port.Files{"a_linux.go": port.RenameOS("a_linux.go", []byte(source), "Linux")}
		for name, converted := range files.Convert(files.For(linux), wasm, "p") {
			set := token.NewFileSet()
			before, err := parser.ParseFile(set, "", source, 0)
			if err != nil {
				return
			}
			require.True(t, wasm.Builds(name, converted))
			after, err := parser.ParseFile(set, "", converted, 0)
			require.NoError(t, err)
			require.Equal(t, set.Position(before.Package).Line, set.Position(after.Package).Line)
		}
	})
}
