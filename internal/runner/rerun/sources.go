package rerun

import (
	"context"
	"maps"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"muster/sim"
	"muster/sim/guest"
)

// Anchors holds anchors by their lines, such as "example.com/shop/store.go:88".
type Anchors map[string]Anchor

// file returns the anchors of a file's lines, which it reads at its first call. A file that was
// edited after its program was built has none, because its lines are not the program's.
type file func() []Anchor

// began is when this process started. It has checked or built its programs since.
var began = time.Now()

// sources holds the files of programs, by their names in stack traces.
type sources map[string]file

// listed caches the sources of each guest.Program.
var listed sync.Map

// sourcesOf leaves out released modules, which cannot be edited. A program that was not built here has no sources, nor
// has one whose sources are gone. Its lines are taken to stay where they are.
func sourcesOf(ctx context.Context, programs []guest.Program) sources {
	all := sources{}
	for _, program := range programs {
		list, _ := listed.LoadOrStore(program, sync.OnceValue(func() sources {
			own := sources{}
			files, _ := program.Sources(context.WithoutCancel(ctx))
			for _, f := range files {
				if !strings.Contains(f.Name, "@") {
					own[f.Name] = sync.OnceValue(func() []Anchor {
						if modified := modTime(f.Path); modified.After(began) && modified.After(modTime(program.Path)) {
							return nil
						}
						text, _ := os.ReadFile(f.Path)
						return anchorsOf(string(text))
					})
				}
			}
			return own
		}))
		maps.Copy(all, list.(func() sources)())
	}
	return all
}

// modTime returns the zero time for a missing file.
func modTime(file string) (at time.Time) {
	if info, err := os.Stat(file); err == nil {
		at = info.ModTime()
	}
	return at
}

// lineOf parses a site. It reports false unless the site names a line.
func lineOf(site string) (sim.Frame, bool) {
	name, number, _ := strings.Cut(site, ":")
	line, err := strconv.Atoi(number)
	return sim.Frame{File: name, Line: line}, err == nil && line > 0
}

// AnchorsOf returns the anchors of the lines that sites name in programs. It ignores sites that name no line.
func AnchorsOf(ctx context.Context, programs []guest.Program, sites []string) Anchors {
	if !slices.ContainsFunc(sites, func(site string) bool { return strings.Contains(site, ":") }) {
		return nil // listing the sources takes a moment
	}
	return sourcesOf(ctx, programs).anchors(sites)
}

func (s sources) anchors(sites []string) Anchors {
	anchors := Anchors{}
	for _, site := range sites {
		named, isLine := lineOf(site)
		for name, lines := range s {
			at := sim.Frame{File: name, Line: named.Line}
			if isLine && strings.HasSuffix(name, path.Base(named.File)) && at.Matches(site) && at.Line <= len(lines()) {
				anchor := lines()[at.Line-1]
				anchor.InPackage, anchor.Others = s.count(path.Dir(name), anchor.Text)
				anchor.Others -= anchor.Function
				anchors[at.Site()] = anchor
			}
		}
	}
	return anchors
}

// count returns the number of lines in a package that have a text, and the sum of their functions.
func (s sources) count(pack string, text uint32) (n int, functions uint32) {
	for name, lines := range s {
		if path.Dir(name) == pack {
			for _, line := range lines() {
				if line.Text == text {
					n, functions = n+1, functions+line.Function
				}
			}
		}
	}
	return n, functions
}

// Moves holds the present places of anchored lines, by their former ones. A line that is gone has the zero Frame.
type Moves map[string]sim.Frame

// Find looks for anchored lines in the present sources of programs.
func (anchors Anchors) Find(ctx context.Context, programs []guest.Program) Moves {
	if len(anchors) == 0 {
		return nil
	}
	return sourcesOf(ctx, programs).find(anchors)
}

func (s sources) find(anchors Anchors) Moves {
	moves, packages := Moves{}, map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(s)) {
		packages[path.Dir(name)] = append(packages[path.Dir(name)], name)
	}
	for site, anchor := range anchors {
		if was, isLine := lineOf(site); isLine && packages[path.Dir(was.File)] != nil {
			moves[site] = s.nearest(was, anchor, packages[path.Dir(was.File)])
		}
	}
	return moves
}

// nearest returns the line of some files that is most like an anchor, and of several the one nearest to where it was.
func (s sources) nearest(was sim.Frame, anchor Anchor, files []string) sim.Frame {
	distance := func(f sim.Frame) int {
		if f.File != was.File {
			return 1 << 30
		}
		return max(f.Line-was.Line, was.Line-f.Line)
	}
	count, functions := s.count(path.Dir(was.File), anchor.Text)
	var like [samePosition + 1][]sim.Frame
	for _, name := range files {
		for i, line := range s[name]() {
			degree := anchor.likeness(line)
			if degree != unlike && (degree != sameText || functions-line.Function == anchor.Others) {
				like[degree] = append(like[degree], sim.Frame{File: name, Line: i + 1})
			}
		}
	}
	// If such a line was removed, the ones that merely resemble the anchor are others.
	if count < anchor.InPackage {
		clear(like[sameText:bothNeighboursInFunction])
	}
	for degree, lines := range slices.Backward(like[:]) {
		if len(lines) == 1 || len(lines) > 1 && degree != sameText {
			return slices.MinFunc(lines, func(a, b sim.Frame) int { return distance(a) - distance(b) })
		}
	}
	return sim.Frame{}
}

// Of returns where a line is now, or the zero Frame if it is gone.
func (m Moves) Of(line sim.Frame) sim.Frame {
	if now, anchored := m[line.Site()]; anchored {
		return now
	}
	return line
}

// Site returns a site as it must be written now, with as many folders as before. It returns false, and the site
// unchanged, if its line is gone.
func (m Moves) Site(site string) (_ string, exists bool) {
	for _, former := range slices.Sorted(maps.Keys(m)) {
		was, _ := lineOf(former)
		if named, isLine := lineOf(site); isLine && was.Matches(site) {
			now := m[former]
			if now.File == "" {
				return site, false
			}
			return sim.Frame{File: path.Join(path.Dir(named.File), path.Base(now.File)), Line: now.Line}.Site(), true
		}
	}
	return site, true
}
