package sim

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/model/words"
	"muster/sim/guest"
	"muster/sim/trace"
)

// Prints asks for the values of Go expressions each time that a source line is about to run.
type Prints struct {
	// Lines have the form FILE:LINE: EXPRESSIONS.
	Lines []string
	// Folder is the working directory for a FILE that is a relative path.
	Folder string
	// Machines, From and To select what is printed. They are like those of a trace.Filter.
	Machines []string
	From, To time.Duration
}

// Printer adds Prints to programs, and writes what they print in a world that has it; see World.SetPrinter. The values
// are no part of the trace.
type Printer struct {
	selected   Prints
	lines      []printedLine
	out, notes io.Writer
	printed    map[string]bool    // by site
	unfinished int                // counts the prints that have begun and not ended
	added      map[string]Program // by the hash of the program without prints
}

// printedLine is one of Prints.Lines. Its Path is empty until a program has the file.
type printedLine struct {
	guest.Print
	file string
}

// NewPrinter returns a printer that writes values to out, and the path of each file to notes.
func NewPrinter(prints Prints, out, notes io.Writer) (*Printer, error) {
	p := &Printer{selected: prints, out: out, notes: notes, printed: map[string]bool{}, added: map[string]Program{}}
	for _, text := range prints.Lines {
		file, rest, _ := strings.Cut(strings.TrimSpace(text), ":")
		number, list, _ := strings.Cut(rest, ":")
		line, err := strconv.Atoi(number)
		if err != nil || line < 1 || !strings.HasSuffix(file, ".go") {
			return nil, fmt.Errorf("%q must be FILE:LINE: EXPRESSIONS, such as 'table.go:74: key, r.Version'", text)
		}
		expressions, err := guest.SplitExpressions(list)
		if err != nil {
			return nil, fmt.Errorf("%q: %w", text, err)
		}
		each := guest.Print{Line: line, Site: file + ":" + number, Expressions: expressions}
		p.lines = append(p.lines, printedLine{each, file})
	}
	return p, nil
}

// Add returns the program with the prints in its files. The name of a file stands for one in the first program that
// has such a file. A nil Printer adds none.
func (p *Printer) Add(ctx context.Context, program Program) (_ Program, err error) {
	if p == nil {
		return program, nil
	}
	printing, isKnown := p.added[program.SHA256]
	if !isKnown {
		if printing, err = p.build(ctx, program); err != nil {
			return program, err
		}
		p.added[program.SHA256] = printing
	}
	printing.Env = program.Env
	printing.MemoryLimit = program.MemoryLimit
	printing.WorkLimit = program.WorkLimit
	return printing, nil
}

func (p *Printer) build(ctx context.Context, program Program) (Program, error) {
	sources, err := program.guest.Sources(ctx)
	if err != nil {
		return program, err
	}
	var prints []guest.Print
	for i := range p.lines {
		line := &p.lines[i]
		if line.Path == "" {
			if line.Path, err = findSource(sources, line.file, p.localFile(line.file)); err != nil {
				return program, err
			}
			if line.Path != "" {
				fmt.Fprintf(p.notes, "%s is in %s\n", line.Site, line.Path)
			}
		}
		if slices.ContainsFunc(sources, func(s guest.Source) bool { return s.Path == line.Path }) {
			prints = append(prints, line.Print)
		}
	}
	if len(prints) == 0 {
		return program, nil
	}
	built, err := program.guest.WithPrints(ctx, prints)
	if err != nil {
		return program, err
	}
	return Load(ctx, built)
}

// localFile returns the file that has a name as its path, or nil.
func (p *Printer) localFile(name string) os.FileInfo {
	if !filepath.IsAbs(name) {
		name = filepath.Join(p.selected.Folder, name)
	}
	info, _ := os.Stat(name)
	return info
}

// findSource returns the path of the source that is the given file, or "". Without a file, name is the end of the
// source's path or of its name in stack traces, and the user's own sources come first.
func findSource(sources []guest.Source, name string, given os.FileInfo) (string, error) {
	var own, others []string
	for _, s := range sources {
		matches := Frame{File: s.Name, Line: 1}.Matches(name+":1") || strings.HasSuffix(s.Path, "/"+name)
		if given != nil {
			info, err := os.Stat(s.Path)
			matches = err == nil && os.SameFile(given, info)
		}
		if matches && s.IsOwn {
			own = append(own, s.Path)
		} else if matches {
			others = append(others, s.Path)
		}
	}
	if len(own) == 0 {
		own = others
	}
	if len(own) > 1 {
		return "", fmt.Errorf("%s names %d files; add a folder to choose one:\n  %s",
			name, len(own), strings.Join(own, "\n  "))
	}
	return cmp.Or(own...), nil
}

// CheckFound returns an error for each file that none of the added programs has.
func (p *Printer) CheckFound() (err error) {
	for _, line := range p.lines {
		if line.Path == "" && p.localFile(line.file) != nil {
			err = errors.Join(err, fmt.Errorf("%s is a file in the working directory, but no simulated program of the "+
				"run is built from it; for another file of that name, add its folder", line.file))
		} else if line.Path == "" {
			err = errors.Join(err, fmt.Errorf("no program of the run is built from %s; it must be a file outside Go's "+
				"standard library, in a simulated program that muster builds from its sources", line.file))
		}
	}
	return err
}

// NoteSilentLines names the lines that have printed nothing, or says that an expression has blocked.
func (p *Printer) NoteSilentLines() {
	if p.unfinished > 0 {
		fmt.Fprintln(p.notes, "an expression never returned, and blocked its goroutine; "+
			"a String method may wait for a lock that is held at that line")
		return
	}
	where := ""
	if len(p.selected.Machines) > 0 || p.selected.From > 0 || p.selected.To > 0 {
		where = " in the selected time and machines"
	}
	for _, line := range p.lines {
		if !p.printed[line.Site] {
			fmt.Fprintf(p.notes, "%s never ran%s\n", line.Site, where)
		}
	}
}

// SetPrinter sets the receiver of the values that programs print, which may be nil. Forks do not inherit it.
func (w *World) SetPrinter(p *Printer) { w.options.printer = p }

// beginPrint reports whether values from this machine are wanted now. If so, printValues follows.
func (m *Machine) beginPrint() bool {
	p := m.world.options.printer
	if p == nil {
		return false
	}
	filter := trace.Filter{Machines: p.selected.Machines, From: p.selected.From, To: p.selected.To}
	isWanted := filter.Wants(&trace.Record{At: m.world.Now(), Machine: m.name})
	if isWanted {
		p.unfinished++
	}
	return isWanted
}

func (m *Machine) printValues(site, values string) {
	p := m.world.options.printer
	if p == nil { // an expression has blocked until a fork
		return
	}
	p.unfinished--
	p.printed[site] = true
	at := trace.Record{At: m.world.Now(), Machine: m.name}
	fmt.Fprintln(p.out, at.LineWith(words.OneLine(site+m.world.hide(values))))
}
