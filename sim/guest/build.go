package guest

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/renameio/v2"

	"muster/model/cache"
	"muster/model/filelock"
	"muster/model/gocommand"
	"muster/model/progress"
	"muster/sim/guest/restructure"
)

// Options configure a build.
type Options struct {
	// Package is the main package: an import path, or a path that begins with ./ and is relative to Dir.
	Package string
	// Test builds the package's test binary, as go test -c does. The package may then be any one package, also of a
	// dependency or of the standard library. If it has no test files for Linux, the error is ErrNoTests.
	Test bool
	// GoTest makes a test binary resemble the one that go test builds.
	GoTest GoTest
	// Dir is where the go command runs, in the module that the package belongs to; the current directory if empty.
	Dir string
	// Cache is the folder for built guests. Processes may share it.
	Cache string
	// Tags are build tags. The tag that switches on the assertions of the Antithesis SDK is added, unless one of them
	// is no_antithesis_sdk.
	Tags []string
	// AsCompiled skips restructuring and metering. The guest is slower. Slow-CPU faults do not affect it, and an
	// endless loop or a goroutine that spins hangs the world.
	AsCompiled bool
	// PlainLibrary omits the standard library changes that exist only for speed. The guest behaves the same, except for
	// positions in stack traces and the timing of garbage collection, which depends on stack frame sizes.
	PlainLibrary bool
	// Reduction, if not nil, leaves parts of the program out.
	Reduction *Reduction
	// Packed loads a prebuilt guest and its machine code from Cache instead of building it.
	Packed bool
	// Notes receives a line if a fetched Go is used instead of the user's, or if the program's assertions cannot be
	// switched on. The default is os.Stderr.
	Notes io.Writer
}

// Program is a built guest. The same sources give the same bytes in any folder.
type Program struct {
	// Name is the last element of the package's path, followed by .test for a test binary.
	Name string
	// Path is the WebAssembly module's file.
	Path string
	// SHA256 is its hash, in hexadecimal digits.
	SHA256 string
	// Size is its length in bytes.
	Size int64
	// Compiled, if not empty, is an engine's cache folder that holds the guest's machine code.
	Compiled string
	// Release is the path of the released module that the guest serves to test, if package release has built it.
	Release string
	// Shims lists the files in the user's folder of shims, relative to it and separated by commas.
	Shims string

	from   origin // zero if it was not built
	module string // the content, if WithPrints has built it
}

// Read returns the module's bytes. It fails if the file has been replaced since it was built.
//
// The bytes may be a mapping of the file that all callers share. Do not modify them, and do not overwrite the file in
// place while the process runs. It is safe to remove the file, or to rename another to its name.
func (p Program) Read() ([]byte, error) {
	if p.module != "" {
		return []byte(p.module), nil
	}
	if content, ok := mapVerified(p.Path, p.SHA256); ok {
		return content, nil
	}
	content, err := os.ReadFile(p.Path)
	if err != nil {
		return nil, fmt.Errorf("reading the guest %s: %w", p.Name, err)
	}
	if got := hashOf(content); got != p.SHA256 {
		return nil, fmt.Errorf("reading the guest %s: %s has changed since it was built (SHA-256 %s, expected %s): "+
			"rebuild it",
			p.Name, p.Path, got, p.SHA256)
	}
	return content, nil
}

// hashOf returns the SHA-256 hash of content, in hexadecimal digits.
func hashOf(content []byte) string {
	sum := sha256.Sum256(content)
	return hex.EncodeToString(sum[:])
}

// Build compiles a program for simulated machines. If nothing has changed since the last build, it does not run the go
// command. If the go command rejects the sources, the error is a *CompileError, which Explain can examine.
func Build(ctx context.Context, o Options) (Program, error) {
	program, err := build(ctx, o)
	if err != nil {
		return Program{}, fmt.Errorf("building the guest %s: %w", o.Package, err)
	}
	return program, nil
}

func build(ctx context.Context, o Options) (Program, error) {
	if o.Package == "" || o.Cache == "" {
		return Program{}, errors.New("both Options.Package and Options.Cache must be set")
	}
	cache, err := filepath.Abs(o.Cache)
	if err != nil {
		return Program{}, err
	}
	if o.Packed {
		return unpack(cache, path.Base(o.Package))
	}
	j, err := newJob(ctx, o)
	if err != nil {
		return Program{}, err
	}
	if j.oldSDK != "" {
		sayOnce(o.Notes,
			fmt.Sprintf("muster: assertions are switched off: the program requires the Antithesis SDK %s, "+
				"which needs cgo; releases after %s do not", j.oldSDK, lastSDKWithC))
	}
	before := stampOf(receiptOf(j.module))
	if program, ok := j.upToDate(); ok {
		return program, nil
	}
	unlock, err := j.lock(ctx)
	if err != nil {
		return Program{}, err
	}
	defer unlock()
	if stampOf(receiptOf(j.module)) != before { // another build has ended meanwhile
		if program, ok := j.upToDate(); ok {
			return program, nil
		}
	}
	return j.build(ctx)
}

// lock waits until no other call or process builds the program.
func (j *job) lock(ctx context.Context) (unlock func(), _ error) {
	file, stop := j.stem+".lock", func() {}
	unlock, err := filelock.Lock(ctx, file, func() {
		stop = progress.Track(func() string { return "waiting for another build of the same program" })
	})
	stop()
	cache.Use(file)
	return unlock, err
}

// build builds the program. The caller holds its lock.
func (j *job) build(ctx context.Context) (Program, error) {
	content, r, err := j.compileWithFallback(ctx)
	if err != nil {
		return Program{}, err
	}
	var sum string
	if j.module == j.compiled() {
		sum = hashOf(content)
	} else if content, sum, err = storeDeferred(j.anonymous(content), j.module); err != nil {
		_ = os.Remove(j.compiled()) // the go command would take a damaged module for up to date again
		return Program{}, err
	}
	cache.Use(j.module)
	if r != nil {
		j.issue(r, content, sum)
	}
	return j.program(sum, int64(len(content))), nil
}

// program describes the job's module.
func (j *job) program(sum string, size int64) Program {
	return Program{Name: j.name, Path: j.module, SHA256: sum, Size: size, Shims: j.listShims(), from: j.from}
}

// noteOf returns the file that holds a word for the origin of a module, and its hash.
func noteOf(module string) string { return strings.TrimSuffix(module, ".wasm") + ".made" }

// noted reports whether a module's note has this hash for it.
func noted(module, sum string) bool {
	note, err := os.ReadFile(noteOf(module))
	return err == nil && strings.HasSuffix(strings.TrimSpace(string(note)), " "+sum)
}

// deferredBy begins the note of a deferred module, and is followed by the restructure.Revision that it was made for.
const deferredBy = "deferred:"

// finishesAsBefore reports whether engines would still make the same code of a module.
func finishesAsBefore(module string) bool {
	note, _ := os.ReadFile(noteOf(module)) // noted has read it
	revision, deferred := strings.CutPrefix(string(note), deferredBy)
	return !deferred || strings.HasPrefix(revision, restructure.Revision()+" ")
}

// Find returns the guest with this name and SHA-256 hash from a cache.
func Find(cache, name, sum string) (Program, error) {
	files, err := filepath.Glob(filepath.Join(cache, name+"-*.wasm"))
	if err != nil {
		return Program{}, fmt.Errorf("finding the guest %s: %w", name, err)
	}
	for _, file := range files {
		// The note holds the hash, which saves reading every module. Program.Read verifies it.
		if !noted(file, sum) || !finishesAsBefore(file) {
			continue
		}
		info, err := os.Stat(file)
		if err != nil {
			return Program{}, fmt.Errorf("finding the guest %s: %w", name, err)
		}
		return Program{Name: name, Path: file, SHA256: sum, Size: info.Size()}, nil
	}
	return Program{}, fmt.Errorf(
		"finding the guest %s: no build with SHA-256 %.12s… is in %s: its sources have changed", name, sum, cache)
}

// building serializes go build. Concurrent builds would each compile the uncached packages that they share, which is
// most of the work.
var building = make(chan struct{}, 1)

// No debugger reads a guest, and DWARF is a tenth of compiling. The runtime marks some names as open to go:linkname
// only in its files for Linux. For -wb=false, see _library/runtime/sim_collect.go.
const (
	linkerArguments = "-w -checklinkname=0"
	linkerFlags     = "-ldflags=" + linkerArguments
)

// buildCommand returns the go command that builds the program into the file product.
func (j *job) buildCommand(ctx context.Context, p *plan, product string, flags ...string) *exec.Cmd {
	flags = slices.Concat([]string{"-trimpath", "-gcflags=all=-dwarf=false -wb=false", linkerFlags, "-o", product},
		j.goTest.toolFlags(), flags)
	if j.test {
		return j.command(ctx, "test", p.Overlay, append(flags, "-c", "-vet=off")...)
	}
	return j.command(ctx, "build", p.Overlay, flags...)
}

// compile runs go build and returns the module. It builds onto a hard link to the last result, which the go command
// keeps if it is up to date, and otherwise replaces. So the file in the cache is never partly written.
func (j *job) compile(ctx context.Context, p *plan, flags ...string) ([]byte, error) {
	work, err := os.MkdirTemp(j.cache, "build-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	file := j.compiled()
	product := filepath.Join(work, filepath.Base(file))
	_ = os.Link(file, product) // without it, the program is linked again

	select {
	case building <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	command := j.buildCommand(ctx, p, product, flags...)
	command.Env = append(command.Env, gocommand.Quick...) // make sets GOGC for the tests that call this
	err = gocommand.Build(ctx, p.Packages.main(), command)
	<-building
	if err != nil {
		return nil, err
	}

	content, err := os.ReadFile(product)
	if err != nil {
		return nil, fmt.Errorf("go build produced no program: %w", err)
	}
	if !bytes.HasPrefix(content, []byte("\x00asm")) {
		return nil, errors.New("go build produced no WebAssembly module: the package must be a main package")
	}
	if err := j.checkCalls(ctx, p, content); err != nil {
		return nil, err
	}
	return content, os.Rename(product, file)
}

// storeDeferred writes a module in the form that engines restructure and meter, unless the file has that content
// already. It returns that form and its hash.
func storeDeferred(compiled []byte, file string) (module []byte, sum string, err error) {
	if module, err = restructure.Deferred(compiled); err != nil {
		return nil, "", err
	}
	sum = hashOf(module)
	if noted(file, sum) && hasContent(file, module) {
		return module, sum, nil
	}
	if err := renameio.WriteFile(file, module, 0o644); err != nil {
		return nil, "", err
	}
	return module, sum, renameio.WriteFile(noteOf(file), []byte(deferredBy+restructure.Revision()+" "+sum+"\n"), 0o644)
}

// hasContent compares a file with content. It reads in pieces, because a module may have a hundred megabytes.
func hasContent(path string, content []byte) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	piece := make([]byte, 256<<10)
	for {
		n, err := file.Read(piece)
		var same bool
		if content, same = bytes.CutPrefix(content, piece[:n]); !same || err != nil {
			return same && err == io.EOF && len(content) == 0
		}
	}
}
