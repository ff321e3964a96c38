//go:build linux && amd64

package jit

import (
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim/internal/wasm"
)

// TestSpecification runs the cases of the WebAssembly specification, which wazero's module contains. It leaves out
// vectors, references, several results, imports and indirect calls, which Go's linker uses in other ways or not at all.
// Since a case that the compiler refuses is left out too, the number of cases that pass must not drop.
func TestSpecification(t *testing.T) {
	slow.Test(t, "it compiles the tests of the specification")
	// make may select a patched copy of wazero with -modfile.
	list := exec.Command("go", "list", "-modfile=", "-m", "-f={{.Dir}}", "github.com/tetratelabs/wazero")
	wazero, err := list.Output()
	require.NoError(t, err)
	root := filepath.Join(strings.TrimSpace(string(wazero)), "internal", "integration_test", "spectest")
	for version, minimum := range map[string]int{"v1": 15951, "v2": 20676} {
		modules := readSpecification(t, filepath.Join(root, version, "testdata"))
		// The compiler folds constants, and selects other instructions for them.
		for name, inline := range map[string]func(index, count int) bool{
			"variables":      func(int, int) bool { return false },
			"constants":      func(int, int) bool { return true },
			"first constant": func(index, _ int) bool { return index == 0 },
			"last constant":  func(index, count int) bool { return index == count-1 },
		} {
			t.Run(version+"/"+name, func(t *testing.T) {
				passed, all := 0, 0
				for _, m := range modules {
					n, err := m.run(t, inline)
					if passed, all = passed+n, all+len(m.cases); err != nil {
						t.Logf("%s is left out: %v", filepath.Base(m.file), err)
					}
				}
				t.Logf("%d of %d cases passed", passed, all)
				assert.GreaterOrEqual(t, passed, minimum, "the number of cases that passed")
			})
		}
	}
}

// specCommand is a command of a script, in the format of wast2json.
type specCommand struct {
	Type     string
	Line     int
	Filename string // of a module
	Text     string // of a trap
	Action   struct {
		Type, Module, Field string
		Args                []specValue
	}
	Expected []specValue
}

// specValue is a number, whose Value has its bits in decimal digits, or a class of NaNs.
type specValue struct{ Type, Value string }

var specTypes = map[string]byte{"i32": wasm.I32, "i64": wasm.I64, "f32": wasm.F32, "f64": wasm.F64}

func (v specValue) constant() []byte {
	bits, _ := strconv.ParseUint(v.Value, 10, 64) // a case with a reference is left out
	return constantOf(specTypes[v.Type], bits)
}

func (v specValue) matches(got uint64) bool {
	sign, quiet := uint64(1)<<63, uint64(0x7ff8)<<48
	if v.Type == "f32" {
		sign, quiet = 1<<31, 0x7fc00000
	}
	switch v.Value {
	case "nan:canonical":
		return got&^sign == quiet
	case "nan:arithmetic":
		return got&quiet == quiet
	}
	return strconv.FormatUint(got, 10) == v.Value
}

// allows reports whether a call may end in this way.
func (c specCommand) allows(result uint64, err error) bool {
	switch c.Type {
	case "assert_exhaustion":
		return errors.Is(err, stackOverflow)
	case "assert_trap":
		return err != nil && strings.Contains(err.Error(), c.Text)
	case "assert_return":
		return err == nil && (len(c.Expected) == 0 || c.Expected[0].matches(result))
	}
	return err == nil
}

// specModule is a module with the calls to make, in order, on one instance of it.
type specModule struct {
	file  string
	cases []specCommand
}

// readSpecification returns the modules that have cases, from all scripts in a folder.
func readSpecification(t *testing.T, folder string) (modules []specModule) {
	files, err := filepath.Glob(filepath.Join(folder, "*.json"))
	require.NoError(t, err)
	for _, file := range files {
		if name := filepath.Base(file); strings.HasPrefix(name, "simd") || name == "linking.json" {
			continue
		}
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		var script struct{ Commands []specCommand }
		require.NoError(t, json.Unmarshal(text, &script), file)
		for _, c := range script.Commands {
			if c.Type == "module" {
				modules = append(modules, specModule{file: filepath.Join(folder, c.Filename)})
			} else if c.Action.Type == "invoke" && c.Action.Module == "" {
				last := &modules[len(modules)-1]
				last.cases = append(last.cases, c)
			}
		}
	}
	return slices.DeleteFunc(modules, func(m specModule) bool { return len(m.cases) == 0 })
}

// run fails the test for each wrong result. Its error says why the whole module is not supported.
func (s specModule) run(t *testing.T, inline func(index, count int) bool) (passed int, _ error) {
	content, err := os.ReadFile(s.file)
	require.NoError(t, err)
	original, err := wasm.Parse(content)
	if err != nil {
		return 0, err
	}
	a, err := newAdapter(original)
	if err != nil {
		return 0, err
	}
	var starts []int
	for _, c := range s.cases {
		var arguments [][]byte
		for _, argument := range c.Action.Args {
			arguments = append(arguments, argument.constant())
		}
		starts = append(starts, a.addCase(c.Action.Field, arguments, inline))
	}
	if content, err = a.encode(); err != nil {
		return 0, err
	}
	m := load(t, content)
	defer m.unload()

	space, err := reserve(Below + Reach)
	require.NoError(t, err)
	defer release(space)
	initial, largest := pageLimits(original)
	instance, err := m.Instantiate(space, func(size uint64) bool {
		return size <= uint64(largest)*wasm.PageSize && (size == 0 || allowData(space[Below:][:size]) == nil)
	}, nil)
	require.NoError(t, err)
	require.True(t, instance.Grow(initial))
	if err := original.CopyData(space[Below:][:uint64(initial)*wasm.PageSize]); err != nil {
		return 0, err
	}

	for i, c := range s.cases {
		// A guest has one entry, and does not outlive a trap.
		m.start, instance.context.signal = starts[i], 0
		m.current.started.Store(0)
		err := instance.Run()
		if _, refused := errors.AsType[*Failure](err); refused {
			continue
		}
		if result := instance.context.globals[resultGlobal]; c.allows(result, err) {
			passed++
		} else {
			t.Errorf("%s, line %d: %s%v = %d, %v; want %v %s", filepath.Base(s.file), c.Line, c.Action.Field,
				c.Action.Args, result, err, c.Expected, c.Text)
		}
	}
	return passed, nil
}
