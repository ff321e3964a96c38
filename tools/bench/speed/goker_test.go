//go:build linux

package speed

import (
	"go/ast"
	"go/format"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/guest"
	"muster/sim/machine"
)

// kernelSeeds is how many seeds each kernel gets.
const kernelSeeds = 50

// BenchmarkGoKer counts the kernels of real deadlocks and leaks that a simulated machine shows. They are from GoBench
// (Yuan et al., CGO 2021), and are read from the installed Go, whose tests use them.
func BenchmarkGoKer(b *testing.B) {
	program, kernels := buildKernels(b)
	for b.Loop() {
		for figure, preempt := range map[string]bool{"goker": true, "goker-off": false} {
			var missed []string
			for _, kernel := range kernels {
				seed := uint64(1)
				for seed <= kernelSeeds && !blocks(b, program, kernel, seed, preempt) {
					seed++
				}
				if seed > kernelSeeds {
					missed = append(missed, kernel)
				}
			}
			b.Logf("%s missed %d of %d: %s", figure, len(missed), len(kernels), strings.Join(missed, " "))
			report(b, figure, []float64{float64(len(kernels) - len(missed))})
		}
	}
}

// blocks runs a kernel once, and reports whether a goroutine is blocked for good.
func blocks(b *testing.B, program sim.Program, kernel string, seed uint64, preempt bool) bool {
	world, err := sim.New(sim.Options{Seed: seed})
	require.NoError(b, err)
	defer func() { require.NoError(b, world.Close()) }()
	m, err := world.Boot("n1", program, kernel)
	require.NoError(b, err)
	if preempt {
		require.NoError(b, m.Preempt(sim.Preemption{}))
	}
	require.NoError(b, world.Run(3*time.Second))
	require.NoError(b, m.StopPreempting())
	require.NoError(b, world.Run(3*time.Second))
	require.NotEqual(b, machine.SpinCode, m.Exit().Code, "%s starves its machine", kernel)
	blocked, err := world.Blocked(10 * time.Second)
	require.NoError(b, err)
	return len(blocked) > 0
}

// kernelMain replaces the kernels' main package file. Their own profile is not used.
const kernelMain = `package main

import (
	"io"
	"os"
	"time"
)

const yieldCount = 0

var kernels = map[string]func(){}

func register(name string, kernel func()) { kernels[name] = kernel }

type noProfile struct{}

func (noProfile) Lookup(string) noProfile      { return noProfile{} }
func (noProfile) WriteTo(io.Writer, int) error { return nil }

var pprof noProfile

func main() {
	go kernels[os.Args[1]]()
	time.Sleep(time.Hour)
}
`

var (
	registered = regexp.MustCompile(`register\("(\w+)", (\w+)\)`)
	// unneeded matches the yields that help a kernel to fail, and the imports that they and the profile need.
	unneeded = regexp.MustCompile(`(?m)^\s*(runtime\.Gosched\(\)|"runtime(/pprof)?").*$`)
)

// buildKernels builds all kernels into one program, without their yields and with one attempt each.
func buildKernels(b *testing.B) (sim.Program, []string) {
	root, err := exec.CommandContext(b.Context(), "go", "env", "GOROOT").Output()
	require.NoError(b, err)
	from := filepath.Join(strings.TrimSpace(string(root)), "src/runtime/testdata/testgoroutineleakprofile/goker")
	files, _ := filepath.Glob(filepath.Join(from, "*[0-9].go"))
	if len(files) == 0 {
		b.Skipf("there are no kernels in %s: install Go from its archive, which has the test data", from)
	}
	dir := b.TempDir()
	write := func(name, text string) {
		require.NoError(b, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o666))
	}
	write("go.mod", "module goker\n\ngo 1.26\n")
	write("main.go", kernelMain)
	var kernels []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(b, err)
		names := registered.FindSubmatch(source)
		require.NotNil(b, names, "%s registers no kernel", file)
		kernels = append(kernels, string(names[1]))
		write(filepath.Base(file), attemptOnce(b, unneeded.ReplaceAll(source, nil), string(names[2])))
	}
	cache := filepath.Join(moduleRoot(b), "build", "guests")
	built, err := guest.Build(b.Context(), guest.Options{Package: ".", Dir: dir, Cache: cache})
	require.NoError(b, err)
	program, err := sim.Load(b.Context(), built)
	require.NoError(b, err)
	return program, kernels
}

// attemptOnce makes the loops that repeat a kernel run once. They are the top-level loops of its function with ten or
// more iterations.
func attemptOnce(b *testing.B, source []byte, function string) string {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "", source, 0)
	require.NoError(b, err)
	for _, declaration := range file.Decls {
		f, ok := declaration.(*ast.FuncDecl)
		if !ok || f.Name.Name != function {
			continue
		}
		for _, statement := range f.Body.List {
			loop, ok := statement.(*ast.ForStmt)
			if !ok {
				continue
			}
			condition, ok := loop.Cond.(*ast.BinaryExpr)
			if !ok {
				continue
			}
			if limit, ok := condition.Y.(*ast.BasicLit); ok {
				if n, _ := strconv.Atoi(limit.Value); n >= 10 {
					condition.Op, limit.Value = token.LSS, "1"
				}
			}
		}
	}
	var text strings.Builder
	require.NoError(b, format.Node(&text, set, file))
	return text.String()
}
