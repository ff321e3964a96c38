package coverage

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/mod/modfile"

	"muster/sim"
)

// ErrEmpty means that no selected code ran.
var ErrEmpty = errors.New("no simulated program ran any of the selected packages, so no profile was written")

// Profile records what the programs of this process reach. It is safe for concurrent use.
type Profile struct {
	path string

	mutex    sync.Mutex
	programs map[*sim.Probes]*profiled
}

// profiled is a program with probes.
type profiled struct {
	blocks  Blocks
	reached Set
}

// Record checks that a file can be written, and adds probes to all programs that are loaded until Stop.
func Record(path string, packages Packages) (*Profile, error) {
	_, missing := os.Lstat(path)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	if _ = file.Close(); missing != nil { // nothing was written
		_ = os.Remove(path)
	}
	p := &Profile{path: path, programs: map[*sim.Probes]*profiled{}}
	sim.AfterLoad(func(ctx context.Context, program sim.Program) (sim.Program, error) {
		program, err := packages.Probe(ctx, program)
		if err != nil || program.Probes() == nil {
			return program, err
		}
		blocks, err := BlocksOf(ctx, program) // now, before the sources are edited
		p.mutex.Lock()
		defer p.mutex.Unlock()
		p.programs[program.Probes()] = &profiled{blocks: blocks}
		return program, err
	})
	return p, nil
}

// Stop ends the adding of probes.
func (p *Profile) Stop() { sim.AfterLoad(nil) }

// Add counts probes that other processes have reached.
func (p *Profile) Add(program sim.Program, reached Set) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	if known := p.programs[program.Probes()]; known != nil {
		known.reached.Merge(reached)
	}
}

// Narrow removes those blocks of a program from the profile whose files keep rejects. It returns how many statements of
// the other blocks have run, and how many there are.
func (p *Profile) Narrow(program sim.Program, keep func(file string) bool) (covered, all int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	known := p.programs[program.Probes()]
	if known == nil {
		return 0, 0
	}
	known.update(program.Probes())
	known.blocks = slices.DeleteFunc(known.blocks, func(b *Block) bool { return !keep(b.File) })
	for _, b := range known.blocks {
		if all += b.Statements; b.In(known.reached) {
			covered += b.Statements
		}
	}
	return covered, all
}

// update adds the probes that this process has reached.
func (p *profiled) update(probes *sim.Probes) {
	for probe, reached := range probes.Reached() {
		if reached {
			p.reached.Add(probe)
		}
	}
}

// Write writes what has been reached so far, in the format of go test -coverprofile. It leaves out the programs that
// never ran. If none ran, it leaves the file as it was and returns ErrEmpty.
func (p *Profile) Write() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	counts, module := map[string]int{}, currentModule()
	for probes, program := range p.programs {
		if program.update(probes); len(program.reached) == 0 {
			continue
		}
		for _, b := range program.blocks {
			name, count := b.File, 0
			// go tool cover finds other modules only by their folders.
			if b.Begin.Filename != "" && (!strings.HasPrefix(name, module+"/") || strings.Contains(name, "@")) {
				name = b.Begin.Filename
			}
			if b.In(program.reached) {
				count = 1
			}
			counts[fmt.Sprintf("%s:%d.%d,%d.%d %d",
				name, b.Begin.Line, b.Begin.Column, b.End.Line, b.End.Column, b.Statements)] |= count
		}
	}
	if len(counts) == 0 {
		return ErrEmpty
	}
	content := []byte("mode: set\n")
	for _, block := range slices.Sorted(maps.Keys(counts)) {
		content = fmt.Appendln(content, block, counts[block])
	}
	return os.WriteFile(p.path, content, 0o666)
}

// currentModule returns the path of the module that holds the working directory, or "".
func currentModule() string {
	for folder, _ := os.Getwd(); folder != filepath.Dir(folder); folder = filepath.Dir(folder) {
		if content, err := os.ReadFile(filepath.Join(folder, "go.mod")); err == nil {
			return modfile.ModulePath(content)
		}
	}
	return ""
}
