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
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/renameio/v2"

	"muster/sim/guest/restructure"
	"muster/sim/prune"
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
	// Cache is the folder for built guests. Processes may share it. Above 4 GiB, the least recently used files are
	// removed.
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

	from origin // zero if it was not built
}

// Read returns the module's bytes. It fails if the file has been replaced since it was built.
//
// The bytes may be a mapping of the file that all callers share. Do not modify them, and do not overwrite the file in
// place while the process runs. It is safe to remove the file, or to rename another to its name.
func (p Program) Read() ([]byte, error) {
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

// A cache holds up to maxCached bytes, about thirty released servers. Files used within spareCached are never
// removed.
const (
	maxCached   = 4 << 30
	spareCached = time.Hour
)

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
	if program, ok := j.upToDate(); ok {
		return program, nil
	}
	_ = prune.To(cache, maxCached, spareCached, time.Now()) // a cache that cannot be pruned still works
	content, r, err := j.compileWithFallback(ctx)
	if err != nil {
		return Program{}, err
	}
	var sum string
	if o.AsCompiled {
		sum = hashOf(content)
	} else if content, sum, err = restructured(ctx, j.anonymous(content), j.module); err != nil {
		if ctx.Err() == nil {
			_ = os.Remove(j.compiled()) // the go command would take a damaged module for up to date again
		}
		return Program{}, err
	}
	markUsed(j.module)
	if r != nil {
		// The receipt has no stamp, since another process may have replaced the file already.
		r.SHA256 = sum
		_ = writeJSON(receiptOf(j.module), r) // it only saves the next call a build
	}
	return j.program(sum, int64(len(content))), nil
}

// program describes the job's module.
func (j *job) program(sum string, size int64) Program {
	return Program{Name: j.name, Path: j.module, SHA256: sum, Size: size, Shims: j.listShims(), from: j.from}
}

// markUsed protects a file from pruning, by this process or another. Not all file systems record reads.
func markUsed(file string) {
	now := time.Now()
	_ = os.Chtimes(file, now, now)
}

// noteOf returns the file that holds the hashes of a restructured module's input and of the module.
func noteOf(module string) string { return strings.TrimSuffix(module, ".wasm") + ".made" }

// noted reports whether a module's note has this hash for it.
func noted(module, sum string) bool {
	note, err := os.ReadFile(noteOf(module))
	return err == nil && strings.HasSuffix(strings.TrimSpace(string(note)), " "+sum)
}

// Find returns the guest with this name and SHA-256 hash from a cache.
func Find(cache, name, sum string) (Program, error) {
	files, err := filepath.Glob(filepath.Join(cache, name+"-*.wasm"))
	if err != nil {
		return Program{}, fmt.Errorf("finding the guest %s: %w", name, err)
	}
	for _, file := range files {
		// The note holds the hash, which saves reading every module. Program.Read verifies it.
		if !noted(file, sum) {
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

// Quick is an environment that saves the Go compiler a seventh of its CPU time. It turns garbage collection off below a
// limit that few packages reach.
var Quick = []string{"GOGC=off", "GOMEMLIMIT=512MiB"}

// fewCores is how many cores the packages of a build keep busy. Compilers with several threads would only compete.
const fewCores = 2

// building serializes go build. Concurrent builds would each compile the uncached packages that they share, which is
// most of the work.
var building = make(chan struct{}, 1)

// No debugger reads a guest, and DWARF is a tenth of compiling. The runtime marks some names as open to go:linkname
// only in its files for Linux.
const (
	linkerArguments = "-w -checklinkname=0"
	linkerFlags     = "-ldflags=" + linkerArguments
)

// buildCommand returns the go command that builds the program into the file product.
func (j *job) buildCommand(ctx context.Context, p *plan, product string, flags ...string) *exec.Cmd {
	flags = slices.Concat([]string{"-trimpath", "-gcflags=all=-dwarf=false", linkerFlags, "-o", product},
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

	command := j.buildCommand(ctx, p, product, flags...)
	command.Env = append(command.Env, Quick...)
	if cores := runtime.GOMAXPROCS(0); cores <= fewCores {
		command.Args = slices.Insert(command.Args, 2, "-p", strconv.Itoa(cores))
		command.Env = append(command.Env, "GOMAXPROCS=1")
	}
	select {
	case building <- struct{}{}:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	_, err = output(command)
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

// restructured restructures and meters a module, caches the result in file, and returns it with its hash.
func restructured(ctx context.Context, compiled []byte, file string) (_ []byte, sum string, _ error) {
	hash := sha256.New()
	hash.Write([]byte(restructure.Revision()))
	hash.Write(compiled)
	from := hex.EncodeToString(hash.Sum(nil))

	note, _ := os.ReadFile(noteOf(file))
	if sum, same := strings.CutPrefix(strings.TrimSpace(string(note)), from+" "); same {
		if made, err := os.ReadFile(file); err == nil && hashOf(made) == sum {
			return made, sum, nil
		}
	}
	// This may take seconds and has no side effects, so an interrupted build need not wait for it.
	var made []byte
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		made, err = restructure.Metered(compiled)
	}()
	select {
	case <-ctx.Done():
		return nil, "", ctx.Err()
	case <-done:
	}
	if err == nil {
		err = renameio.WriteFile(file, made, 0o644)
	}
	if err != nil {
		return nil, "", err
	}
	sum = hashOf(made)
	return made, sum, renameio.WriteFile(noteOf(file), []byte(from+" "+sum+"\n"), 0o644)
}

// output runs a go command and returns its standard output. Its error includes standard error and the subcommand, but
// not the other arguments, which name internal files.
func output(command *exec.Cmd) ([]byte, error) {
	var stderr bytes.Buffer
	command.Stderr = &stderr
	out, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w\n%s", strings.Join(command.Args[:2], " "), err, bytes.TrimSpace(stderr.Bytes()))
	}
	return out, nil
}
