package guest

import (
	"bytes"
	"maps"
	"slices"

	"muster/sim/internal/port"
)

// The go command builds guests for wasm. Their files are selected for linux: few packages have assembly for riscv64,
// and its system calls are Linux's generic ones.
var (
	wasm  = port.System{OS: "wasip1", Arch: "wasm"}
	linux = port.System{OS: "linux", Arch: "riscv64"}

	// production is what a program most likely runs on.
	production = port.System{OS: "linux", Arch: "amd64"}
	// anyProcessor selects the files for a processor that a package does not know.
	anyProcessor = port.System{OS: "linux", Arch: "wasm"}
)

// noAssembly lists the build tags by which packages commonly offer Go code in place of assembly.
var noAssembly = []string{"purego", "noasm"}

// systemsFor returns the systems whose files a package may be built from, the best first.
func systemsFor(forGuests bool) []port.System {
	systems := []port.System{
		linux,
		linux.With(noAssembly...),
		anyProcessor.With(noAssembly...),
		port.System{OS: "linux", Arch: "arm64"}.With(noAssembly...),
		production.With(noAssembly...),
		wasm,
	}
	if forGuests {
		return append([]port.System{linux.With(wasm.OS, wasm.Arch), wasm}, systems...)
	}
	return systems
}

// system returns s with the toolchain's release.
func (t toolchain) system(s port.System) port.System {
	s.Release = t.minor()
	return s
}

// system returns s with the toolchain's release and the program's tags.
func (j *job) system(s port.System) port.System { return j.tools.system(s).With(j.tags...) }

// mayKnowGuests reports whether a package's mention of wasip1 or wasm is taken to mean a simulated machine. In a
// project whose tests are built, it means the real wasip1, which can do much less.
func (j *job) mayKnowGuests(p *listed) bool { return p.own() && !j.test }

// distinguishesGuests reports whether a package selects files for simulated machines, by the tags wasip1 or wasm.
func (j *job) distinguishesGuests(p *listed, files port.Files) bool {
	return j.mayKnowGuests(p) &&
		!sameNames(files.For(j.system(linux)), files.For(j.system(linux.With(wasm.OS, wasm.Arch))))
}

func sameNames(a, b port.Files) bool { return slices.Equal(a.Names(), b.Names()) }

// asOnLinux returns the files with "linux" in place of runtime.GOOS, except for files that contain one of the texts.
func asOnLinux(files port.Files, except ...string) port.Files {
	files = maps.Clone(files)
	for name, source := range files {
		if !slices.ContainsFunc(except, func(text string) bool { return bytes.Contains(source, []byte(text)) }) {
			files[name] = port.RenameOS(name, source, "Linux")
		}
	}
	return files
}

// selection is one way to build a package.
type selection struct {
	system port.System
	files  port.Files // with shims
}

// buildable reports whether the compiler may accept the files.
func (s selection) buildable() bool {
	return s.files.HasGo() && (s.system.String() == wasm.String() || len(s.files.Assembly()) == 0)
}

// selections calls try with each distinct selection of a package's files and its rank, until try returns true.
func (j *job) selections(p *listed, files port.Files, try func(rank int, s selection) bool) error {
	var tried []port.Files
	for rank, system := range append(j.nativeSystems(p, files), systemsFor(j.distinguishesGuests(p, files))...) {
		system = j.system(system)
		shimmed, err := j.shim(p, files, system)
		if err != nil {
			return err
		}
		s := selection{system, shimmed.For(system)}
		if slices.ContainsFunc(tried, func(other port.Files) bool { return sameNames(other, s.files) }) {
			continue
		}
		tried = append(tried, s.files)
		if s.buildable() && (!p.Tested || j.testable(s, files)) && try(rank, s) {
			break
		}
	}
	return nil
}

// port selects a package's files, and returns the changes to its folder. It skips the ranks below p.Rank. If no
// selection is left, it changes nothing, and the go command reports what is missing.
func (j *job) port(p *listed) (changes port.Files, _ error) {
	files, err := p.read()
	if err != nil {
		return nil, err
	}
	if !j.inModuleCache(p.Dir) {
		p.Sources = hashSources(files)
	}
	if p.Standard {
		return j.portStandardTests(p, files), nil
	}
	err = j.selections(p, files, func(rank int, s selection) bool {
		if rank < p.Rank {
			return false
		}
		p.Rank, p.System, p.Selected = rank, s.system.String(), s.files.Names()
		if p.Sources != "" {
			p.Outline = outline(s)
		}
		switch {
		case s.system.OS != linux.OS:
		case j.mayKnowGuests(p):
			s.files = asOnLinux(s.files, `"`+wasm.OS+`"`) // such a file asks whether it is simulated
		default:
			s.files = asOnLinux(s.files)
		}
		if rank < len(j.nativeSystems(p, files)) {
			s.files = asOnProcessor(s.files, s.system.Arch)
		}
		if j.goTest.covers(p) {
			s.files = marked(s.files)
		}
		changes = files.Convert(s.files, j.system(wasm), j.builtIn(p))
		return true
	})
	return changes, err
}
