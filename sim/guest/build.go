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
	// Dir is where the go command runs, in the module that the package belongs to; the current directory if empty.
	Dir string
	// Cache is the folder for built guests. Processes may share it. Above 2 GiB, the least recently used files are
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
	// Name is the last element of the package's path.
	Name string
	// Path is the WebAssembly module's file.
	Path string
	// SHA256 is its hash, in hexadecimal digits.
	SHA256 string
	// Size is its length in bytes.
	Size int64
	// Compiled, if not empty, is an engine's cache folder that holds the guest's machine code.
	Compiled string

	from origin // zero if it was not built
}

// Read returns the module's bytes. It fails if the file has been replaced since it was built.
func (p Program) Read() ([]byte, error) {
	content, err := os.ReadFile(p.Path)
	if err != nil {
		return nil, fmt.Errorf("reading the guest %s: %w", p.Name, err)
	}
	sum := sha256.Sum256(content)
	if got := hex.EncodeToString(sum[:]); got != p.SHA256 {
		return nil, fmt.Errorf("reading the guest %s: %s has changed since it was built (SHA-256 %s, expected %s): "+
			"rebuild it",
			p.Name, p.Path, got, p.SHA256)
	}
	return content, nil
}

// A cache holds up to mostCached bytes, about fifty programs. Files used within spareCached are never removed.
const (
	mostCached  = 2 << 30
	spareCached = time.Hour
)

// Build compiles a program for simulated machines. If nothing has changed, it costs only the go command's staleness
// check. A compile error includes the compiler's messages.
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
	_ = prune.To(cache, mostCached, spareCached, time.Now()) // a cache that cannot be pruned still works
	j, err := newJob(ctx, o)
	if err != nil {
		return Program{}, err
	}
	if j.oldSDK != "" {
		sayOnce(o.Notes,
			fmt.Sprintf("muster: assertions are switched off: the program requires the Antithesis SDK %s, "+
				"which needs cgo; releases after %s do not", j.oldSDK, lastSDKWithC))
	}
	file := j.stem + ".compiled.wasm"
	content, err := j.compileWithFallback(ctx, file)
	if err != nil {
		return Program{}, err
	}
	if !o.AsCompiled {
		file = j.stem + ".wasm"
		if content, err = restructured(ctx, j.anonymous(content), file); err != nil {
			return Program{}, err
		}
	}
	// Mark the file as used: not all file systems record reads, and another process may be pruning.
	now := time.Now()
	_ = os.Chtimes(file, now, now)
	sum := sha256.Sum256(content)
	return Program{
		Name: j.name, Path: file, SHA256: hex.EncodeToString(sum[:]), Size: int64(len(content)),
		from: origin{o.Package, j.given, cache, strings.Join(o.Tags, " ")},
	}, nil
}

// Find returns the guest with this name and SHA-256 hash from a cache.
func Find(cache, name, sum string) (Program, error) {
	files, err := filepath.Glob(filepath.Join(cache, name+"-*.wasm"))
	if err != nil {
		return Program{}, fmt.Errorf("finding the guest %s: %w", name, err)
	}
	for _, file := range files {
		// The note holds the hash, which saves reading every module. Program.Read verifies it.
		note, err := os.ReadFile(strings.TrimSuffix(file, ".wasm") + ".made")
		if err != nil || !strings.HasSuffix(strings.TrimSpace(string(note)), " "+sum) {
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

// building serializes go build. Concurrent builds would each compile the uncached packages that they share, which is
// most of the work.
var building = make(chan struct{}, 1)

// No debugger reads a guest, and DWARF is a tenth of compiling. The runtime marks some names as open to go:linkname
// only in its files for Linux.
const linkerFlags = "-ldflags=-w -checklinkname=0"

func buildFlags(product string) []string {
	return []string{"-trimpath", "-gcflags=all=-dwarf=false", linkerFlags, "-o", product}
}

// compile runs go build and returns the module. It builds onto a copy of file, so that an up-to-date result is reused
// and file is never partly written.
func (j *job) compile(ctx context.Context, p *plan, file string, flags ...string) ([]byte, error) {
	work, err := os.MkdirTemp(j.cache, "build-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(work)
	product := filepath.Join(work, filepath.Base(file))
	if err := copyFile(product, file); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, err
	}

	command := j.command(ctx, "build", p.Overlay, append(buildFlags(product), flags...)...)
	command.Env = append(command.Env, Quick...)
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

// restructured restructures and meters a module, and caches the result in file. A note next to it holds the hashes of
// input and output.
func restructured(ctx context.Context, compiled []byte, file string) ([]byte, error) {
	hash := sha256.New()
	hash.Write([]byte(restructure.Revision()))
	hash.Write(compiled)
	from := hex.EncodeToString(hash.Sum(nil))
	note := strings.TrimSuffix(file, ".wasm") + ".made"

	if made, err := os.ReadFile(file); err == nil {
		old, err := os.ReadFile(note)
		sum := sha256.Sum256(made)
		if err == nil && string(old) == from+" "+hex.EncodeToString(sum[:])+"\n" {
			return made, nil
		}
	}
	// This takes seconds and has no side effects, so an interrupted build need not wait for it.
	var made []byte
	var err error
	done := make(chan struct{})
	go func() {
		defer close(done)
		if made, _, err = restructure.Module(compiled); err == nil {
			made, err = restructure.Meter(made)
		}
	}()
	select {
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-done:
	}
	if err != nil {
		return nil, err
	}
	if err := renameio.WriteFile(file, made, 0o644); err != nil {
		return nil, err
	}
	sum := sha256.Sum256(made)
	return made, renameio.WriteFile(note, []byte(from+" "+hex.EncodeToString(sum[:])+"\n"), 0o644)
}

func copyFile(to, from string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	target, err := os.Create(to)
	if err != nil {
		return err
	}
	if _, err := io.Copy(target, source); err != nil {
		target.Close()
		return err
	}
	return target.Close()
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
