package guest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"regexp"
	"slices"

	"muster/sim/internal/port"
)

// A package may compile although it lacks a name, for example a constant in a file for "amd64 || arm64". The compiler
// then blames the package that uses the name.

// missingName matches an exported name of a package, or else of a type, in a message which says that it does not exist.
var missingName = regexp.MustCompile(
	`undefined: (?:\w+\.)?(\p{Lu}\w*)$|(?:no field or method|missing method|unknown field) (\p{Lu}\w*)`)

// gap is a name that a package declares on linux/amd64, but not in its selected files.
type gap struct {
	pack    *listed
	name    string
	message string // about a use of the name
}

// gaps returns the gaps in other packages that the messages about user point to.
func (j *job) gaps(all packages, user *listed, messages []string) (found []gap) {
	lacking := map[*listed]map[string]bool{}
	for _, message := range messages {
		match := missingName.FindStringSubmatch(message)
		if match == nil {
			continue
		}
		name, ofType := match[1]+match[2], match[2] != ""
		if ofType {
			name = "." + name
		}
		for _, p := range all {
			// A value can have a type of a package that its user does not import.
			if p == user || p.Standard || !ofType && !slices.Contains(user.Imports, p.ImportPath) {
				continue
			}
			if lacking[p] == nil {
				lacking[p] = j.lacking(p)
			}
			if lacking[p][name] {
				found = append(found, gap{p, name, message})
			}
		}
	}
	return found
}

// lacking returns the names that a package declares on linux/amd64 with cgo, in files that are not selected, unless the
// files that are selected in their place declare them too.
func (j *job) lacking(p *listed) map[string]bool {
	files, _ := p.read() // it was read for the plan
	left, added := port.Files{}, port.Files{}
	for name, source := range files {
		usual, selected := j.system(production).With("cgo").Builds(name, source), slices.Contains(p.Selected, name)
		if usual && !selected {
			left[name] = source
		} else if selected && !usual {
			added[name] = source
		}
	}
	names := declared(left)
	for name := range declared(added) {
		delete(names, name)
	}
	return names
}

// declared returns the top-level names in Go files, and the names of fields and methods after a dot.
func declared(files port.Files) map[string]bool {
	names := map[string]bool{}
	add := func(prefix string, identifiers ...*ast.Ident) {
		for _, identifier := range identifiers {
			names[prefix+identifier.Name] = true
		}
	}
	for name, source := range files {
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.SkipObjectResolution)
		if err != nil {
			continue // assembly
		}
		ast.Inspect(file, func(node ast.Node) bool {
			switch node := node.(type) {
			case *ast.FuncDecl:
				if node.Recv == nil {
					add("", node.Name)
				} else {
					add(".", node.Name)
				}
				return false
			case *ast.ValueSpec:
				add("", node.Names...)
				return false
			case *ast.TypeSpec:
				add("", node.Name)
			case *ast.Field:
				add(".", node.Names...)
			}
			return true
		})
	}
	return names
}

// fill returns the rank of the next selection for Linux that has the name, or false if there is none.
func (j *job) fill(g gap) (next int, found bool) {
	files, _ := g.pack.read() // it was read for the plan
	// Files for riscv64 must stay: they may hold the numbers and layouts by which machines read system calls.
	generic := files.For(j.system(port.System{OS: linux.OS, Arch: "unknown"}))
	special := slices.DeleteFunc(files.For(j.system(linux)).Names(), func(name string) bool {
		return generic[name] != nil || !slices.Contains(g.pack.Selected, name)
	})
	_ = j.selections(g.pack, files, func(rank int, s selection) bool { // the plan has reported errors in shims
		drops := slices.ContainsFunc(special, func(name string) bool { return s.files[name] == nil })
		next, found = rank, rank > g.pack.Rank && s.system.OS == linux.OS && !drops && declared(s.files)[g.name]
		return found
	})
	return next, found
}

// fillGaps returns the setbacks of other packages that supply names which user misses.
func (j *job) fillGaps(all packages, user *listed, messages []string) map[string]setback {
	setbacks := map[string]setback{}
	for _, g := range j.gaps(all, user, messages) {
		if rank, ok := j.fill(g); ok && rank > setbacks[g.pack.ImportPath].rank {
			setbacks[g.pack.ImportPath] = setback{rank, user.ImportPath + ": " + g.message}
		}
	}
	return setbacks
}
