package coverage

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"

	"muster/model/gocommand"
	"muster/sim"
	"muster/sim/guest"
)

// ErrEmpty means that no selected code ran.
var ErrEmpty = errors.New("no simulated program ran any of the selected packages, so no profile was written")

// Profile records what the programs of this process reach. It is safe for concurrent use.
type Profile struct {
	// Mode is the mode that the file declares; set if it is empty. In any mode, a block's count is 0 or 1.
	Mode string

	path string

	mutex    sync.Mutex
	programs map[*sim.Probes]*profiled
	// idle holds blocks that are listed even if no program has them.
	idle Blocks
}

// profiled is a program with probes.
type profiled struct {
	blocks  Blocks
	reached Set
}

// Record checks that a file can be written, and adds probes to all programs that are loaded until Stop.
func Record(path string, packages Packages) (*Profile, error) {
	_, err := os.Lstat(path)
	existed := err == nil
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o666)
	if err != nil {
		return nil, err
	}
	_ = file.Close() // nothing was written
	if !existed {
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

// Include lists all blocks of some files in the profile, even those that no program has. It returns their number of
// statements.
func (p *Profile) Include(files []guest.Source) (statements int, _ error) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	for _, file := range files {
		parsed, err := parseSource(file.Path)
		if err != nil {
			return 0, err
		}
		for _, b := range parsed.blocks {
			b.File, statements = file.Name, statements+b.Statements
		}
		p.idle = append(p.idle, parsed.blocks...)
	}
	return statements, nil
}

// Narrow removes the blocks of a program from the profile, except for those in some files. It returns how many of their
// statements have run.
func (p *Profile) Narrow(program sim.Program, files []guest.Source) (covered int) {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	known := p.programs[program.Probes()]
	if known == nil {
		return 0
	}
	kept := map[string]bool{}
	for _, file := range files {
		kept[file.Name] = true
	}
	known.reached.Merge(ReachedBy(program.Probes()))
	known.blocks = slices.DeleteFunc(known.blocks, func(b *Block) bool { return !kept[b.File] })
	for _, b := range known.blocks {
		if b.In(known.reached) {
			covered += b.Statements
		}
	}
	return covered
}

// Write writes what has been reached so far, in the format of go test -coverprofile. It leaves out the programs that
// never ran. If none ran, it leaves the file as it was and returns ErrEmpty.
func (p *Profile) Write() error {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	counts, modules := map[string]int{}, mainModules()
	add := func(blocks Blocks, reached Set) {
		for _, b := range blocks {
			name, count := b.File, 0
			inMain := slices.ContainsFunc(modules, func(m string) bool { return strings.HasPrefix(name, m+"/") })
			// go tool cover finds other modules only by their folders.
			if b.Begin.Filename != "" && (!inMain || strings.Contains(name, "@")) {
				name = b.Begin.Filename
			}
			if b.In(reached) {
				count = 1
			}
			counts[fmt.Sprintf("%s:%d.%d,%d.%d %d",
				name, b.Begin.Line, b.Begin.Column, b.End.Line, b.End.Column, b.Statements)] |= count
		}
	}
	add(p.idle, nil)
	for probes, program := range p.programs {
		program.reached.Merge(ReachedBy(probes))
		if len(program.reached) > 0 {
			add(program.blocks, program.reached)
		}
	}
	if len(counts) == 0 {
		return ErrEmpty
	}
	content := []byte("mode: " + cmp.Or(p.Mode, "set") + "\n")
	for _, block := range slices.Sorted(maps.Keys(counts)) {
		content = fmt.Appendln(content, block, counts[block])
	}
	return os.WriteFile(p.path, content, 0o666)
}

// mainModules returns the path of the module that holds the working directory, or those of its workspace.
func mainModules() []string {
	list := gocommand.New(context.Background(), "", []string{gocommand.NoFlags}, "list", "-m")
	paths, _ := gocommand.Output(list) // without them, files are named by their paths, which works too
	return strings.Fields(paths)
}
