package coverage

import (
	"cmp"
	"context"
	"fmt"
	"go/token"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"muster/sim"
	"muster/sim/guest/restructure"
	"muster/sim/machine"
)

// Block is a sequence of statements that run together.
type Block struct {
	// File is named as in stack traces. Begin.Filename is where it is on this computer, if it is there.
	File       string
	Begin, End token.Position
	Statements int
	// Receiver is the name of the type, if Function is a method.
	Function, Receiver string
	// Reporting counts the statements that only log, panic or return an error.
	Reporting int
	// Error is true if the block runs only after an error, and Defect if only with a deliberate bug of muster's node.
	Error, Defect bool

	// after is the last block that must have run before this one, or nil.
	after *Block
	// probes are those that prove that the block has run. own are those among them that are on its lines.
	probes, own []int
}

// In reports whether the block has run, given the probes that were reached.
func (b *Block) In(reached Set) bool { return slices.ContainsFunc(b.probes, reached.Has) }

// OwnProbes returns the probes in the block's own code. Unlike those of later blocks, they show when it ran.
func (b *Block) OwnProbes() []int { return b.own }

// TimingProbes returns OwnProbes, or without any, the probes of the later blocks that prove that it has run.
func (b *Block) TimingProbes() []int {
	if len(b.own) > 0 {
		return b.own
	}
	return b.probes
}

// HasCode is false if nothing calls the block's function, or the compiler has merged it into its callers.
func (b *Block) HasCode() bool { return len(b.probes) > 0 }

// Blocks are the blocks of a program, in the order of their files and positions.
type Blocks []*Block

// probedLine is one of a probe's lines.
type probedLine struct {
	restructure.Line
	probe int
}

// BlocksOf returns the blocks of the packages in which a program has probes. Functions that the linker has dropped are
// included, and can never be reached. Blocks that the compiler has merged into others are left out. If the sources are
// not on this computer, each line with a probe counts as a block.
func BlocksOf(ctx context.Context, p sim.Program) (all Blocks, _ error) {
	if p.Probes() == nil {
		return nil, nil
	}
	lines, folders := map[string][]probedLine{}, map[string]bool{}
	for probe, ofProbe := range p.Probes().Lines {
		for _, line := range ofProbe {
			lines[line.File], folders[path.Dir(line.File)] = append(lines[line.File], probedLine{line, probe}), true
		}
	}
	sources, err := p.Guest().Sources(ctx)
	if err != nil {
		return nil, err
	}
	for _, file := range sources {
		if !folders[path.Dir(file.Name)] {
			continue
		}
		parsed, err := parseSource(file.Path)
		if err != nil {
			return nil, fmt.Errorf("reading the sources of %s: %w", p.Name, err)
		}
		all = append(all, parsed.measurable(file.Name, lines[file.Name])...)
	}
	if len(sources) == 0 {
		for _, ofFile := range lines {
			all = append(all, blocksOfLines(ofFile)...)
		}
	}
	slices.SortFunc(all, byPosition)
	return all, nil
}

func byPosition(a, b *Block) int {
	return cmp.Or(cmp.Compare(a.File, b.File), a.Begin.Line-b.Begin.Line, a.Begin.Column-b.Begin.Column)
}

// measurable assigns probes to the file's blocks, and returns the blocks of which one can tell whether they ran.
func (s *source) measurable(name string, lines []probedLine) (blocks Blocks) {
	doubtful := map[*Block][]int{}
	for _, line := range lines {
		block := s.byLine[line.Number]
		if line.Entry {
			block = cmp.Or(s.byEntry[line.Number], block)
		}
		if block != nil && !line.Doubtful {
			block.own = append(block.own, line.probe)
		}
		for ; block != nil; block = block.after {
			if line.Doubtful {
				doubtful[block] = append(doubtful[block], line.probe)
			} else {
				block.probes = append(block.probes, line.probe)
			}
		}
	}
	for _, block := range s.blocks {
		if len(block.probes) == 0 {
			block.probes, block.own = doubtful[block], doubtful[block]
		}
		entry := block
		for entry.after != nil {
			entry = entry.after
		}
		block.File = name
		if len(block.probes) > 0 || len(entry.probes) == 0 {
			blocks = append(blocks, block)
		}
	}
	return blocks
}

// blocksOfLines returns a block for each of a file's lines with a probe.
func blocksOfLines(lines []probedLine) Blocks {
	blocks := map[int]*Block{}
	for _, line := range lines {
		if blocks[line.Number] == nil {
			blocks[line.Number] = &Block{
				File: line.File, Statements: 1,
				Begin: token.Position{Line: line.Number, Column: 1},
				End:   token.Position{Line: line.Number + 1, Column: 1},
			}
		}
		blocks[line.Number].probes = append(blocks[line.Number].probes, line.probe)
		blocks[line.Number].own = blocks[line.Number].probes
	}
	return slices.Collect(maps.Values(blocks))
}

// At returns the block with a line, such as storage/log.go:88. Leading folders may be left out. It fails if there is no
// such block, or if no run can reach it.
func (bs Blocks) At(site string) (*Block, error) {
	name, number, _ := strings.Cut(site, ":")
	line, err := strconv.Atoi(number)
	if err != nil || machine.CheckSite(site) != nil {
		return nil, fmt.Errorf("%q must be a file and a line, such as storage/log.go:88", site)
	}
	distance := func(b *Block) int {
		last := b.End.Line
		if b.End.Column == 1 { // the end is exclusive
			last--
		}
		return max(0, b.Begin.Line-line, line-last)
	}
	var nearest *Block
	for _, b := range bs {
		switch {
		case !(machine.Frame{File: b.File}).Matches(name) && b.Begin.Filename != name:
		case nearest != nil && nearest.File != b.File:
			return nil, fmt.Errorf("%s could be %s or %s; add its folder", name, nearest.File, b.File)
		case nearest == nil || distance(b) < distance(nearest):
			nearest = b
		}
	}
	switch {
	case nearest == nil:
		return nil, fmt.Errorf("no file %s has probes; check its name, or select its package with --coverpkg", name)
	case distance(nearest) > 0:
		return nil, fmt.Errorf("%s has no code of its own; the nearest block begins on line %d",
			site, nearest.Begin.Line)
	case !nearest.HasCode():
		return nil, fmt.Errorf("%s has no code: nothing calls %s, or the compiler has merged it into its callers",
			site, nearest.Function)
	}
	return nearest, nil
}
