package reader

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/native"
	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// reading is a file that the server reads.
type reading struct {
	deployment.File
	// order is the index of its location, and profile that in the name of a file of Spring.
	order   int
	profile string
	// assumption is what muster assumes in taking the file, or "".
	assumption string
}

// addFiles adds the settings of the files that the server reads, and then those of the others as unused. presumed holds
// the files that an unknown start script is assumed to write.
func (g *gatherer) addFiles(presumed []reading) {
	var readings []reading
	locations := g.locations()
	for i, l := range locations {
		for _, found := range g.filesAt(l) {
			found.order = i
			readings = append(readings, found)
		}
	}
	for _, f := range g.call.Files {
		g.view.sharesFolder = g.view.sharesFolder || f.Shared
		if f.Unplaced && !notSettings.MatchString(f.Path) {
			readings = append(readings, g.unplaced(f, len(locations)))
		}
	}
	for _, written := range presumed { // it lies among the files of its folder
		isBeside := func(r reading) bool { return path.Dir(r.Path) == path.Dir(written.Path) }
		if at := slices.IndexFunc(readings, isBeside); at >= 0 {
			written.order = readings[at].order
		}
		readings = append(readings, written)
	}
	slices.SortStableFunc(readings, func(a, b reading) int { return cmp.Compare(g.sortKey(a), g.sortKey(b)) })
	for _, r := range readings {
		added := g.adding(func() { g.addFile(r) })
		for i, s := range added {
			added[i].assumption = r.assumption
			g.includes = g.includes || g.namesFile(s)
			if r.Conditional {
				added[i].doubt = value.Doubt(value.Computed)
			}
		}
	}
	if isWhole := g.explicit || !g.view.process.Partial; g.launch.AlwaysHasFile && !g.hasFile && isWhole {
		g.view.addGap(installedFile, g.line())
	}
	isNamed := slices.ContainsFunc(locations, func(l location) bool { return l.line > 0 })
	for _, f := range g.call.Files {
		isRead := func(r reading) bool { return r.Path == f.Path || r.Text == f.Text && f.Value != "" }
		if !slices.ContainsFunc(readings, isRead) {
			g.addUnread(f, isNamed)
		}
	}
}

// line returns the line of the call.
func (g *gatherer) line() int {
	if len(g.call.Words) == 0 {
		return g.view.process.Line
	}
	return cmp.Or(g.call.Words[0].Line, g.view.process.Line)
}

// namesFile reports whether a setting of a file makes the server read another file.
func (g *gatherer) namesFile(s setting) bool {
	if g.rules.Spring {
		return springName(s) == springImport && !strings.Contains(s.Value, "classpath:")
	}
	return g.launch.Include != "" && s.Name == g.launch.Include
}

// notSettings matches the names of the files that lie beside a server's own.
var notSettings = regexp.MustCompile(`(\.sh|\.xml|^cluster\.conf|^log4j.*)$`)

var configFolder = regexp.MustCompile(`([/_-](conf|config)|\.d)$`)

// mayHaveSettings reports whether an operator may believe that a mount has the server's settings.
func (g *gatherer) mayHaveSettings(f deployment.File) bool {
	hasSyntax := g.hasExtension(f.Path) || path.Ext(f.Path) == path.Ext(g.rules.Usual)
	isOther := f.Computed || notSettings.MatchString(path.Base(f.Path))
	return (hasSyntax || configFolder.MatchString(f.Path)) && !isOther
}

// unplaced returns the reading of a file that is given without a command, and so is taken for the server's.
func (g *gatherer) unplaced(f deployment.File, order int) reading {
	r := reading{File: f, order: order}
	if g.kind != deployment.Native {
		r.profile, _ = g.springProfile(f.Path)
	}
	if g.kind == deployment.Kubernetes {
		r.assumption = trustsMount
	}
	return r
}

// sortKey orders the files. For Spring, properties override YAML, and a profile's file overrides all others.
func (g *gatherer) sortKey(r reading) string {
	name := path.Base(r.Path)
	isProperties := g.rules.Spring && path.Ext(name) == ".properties"
	return fmt.Sprintf("%t %06d %t %s", r.profile != "", r.order, isProperties, name)
}

// The reason why a file has no effect, and the doubt about one that may have.
const (
	notRead   = "the command that starts the server does not read its file"
	mayBeRead = "is in a file, and muster cannot tell whether the server reads that"
)

// addUnread adds the settings of a file that the command does not name. isNamed is set if the deployment names others.
func (g *gatherer) addUnread(f deployment.File, isNamed bool) {
	isUsedByScript := slices.ContainsFunc(g.view.edits, func(t value.Text) bool {
		folder := path.Dir(f.Path)
		return strings.Contains(t.Value, path.Base(f.Path)) || len(folder) > 1 && strings.Contains(t.Value, folder)
	})
	mayBeOfImage := g.call.Assumed && !isNamed
	mayBeBehindGap := slices.ContainsFunc(g.view.gaps, func(gap gap) bool { // nothing else knows the image's own file
		return f.Line > 0 || gap.kind == unknownWord
	})
	isCertain := g.isFollowed && !mayBeOfImage && !mayBeBehindGap && !isUsedByScript && !g.includes
	add := func() { g.addFile(reading{File: f}) }
	switch {
	case f.Missing && !g.mayHaveSettings(f):
	case f.Missing && isCertain:
		g.view.unreadMounts = append(g.view.unreadMounts, f.Line)
	case f.Missing && isNamed:
		g.view.asides = append(g.view.asides, f.Line)
	case f.Missing:
		g.view.addGap(possibleFile, f.Line)
	case isCertain && f.Line == 0:
		g.addUnused("the image writes it to a file that the command does not read", "", add)
	case isCertain:
		g.addUnused(notRead, "", add)
	default:
		g.addUnused("", mayBeRead, add)
	}
}

// addFile adds one file.
func (g *gatherer) addFile(r reading) {
	syntax := native.SyntaxOf(r.Path, r.Value, g.rules.Syntaxes...)
	mayBeOther := r.Unplaced && r.Path != "" && g.kind != deployment.Native // only its content can tell
	before := g.view.err
	added := g.adding(func() {
		if r.Line > 0 && !r.Missing && !r.IsFolder {
			g.addText(syntax, inFile, r.Text, r.profile)
		}
	})
	if mayBeOther {
		g.view.err = before
	}
	isKnown := func(s setting) bool { return g.patternOf(g.rules.Interpret(s.Given).Name) != "" }
	isOwn := !mayBeOther || slices.ContainsFunc(added, isKnown)
	if isOwn && syntax != registries.Environment {
		g.hasFile = true
	}
	for _, a := range r.Additions {
		if a.Syntax != "" {
			g.addText(a.Syntax, inFile, a.Text, "")
			continue
		}
		at := inFile
		if a.Line == 0 && g.view.process.IsTemplated() { // a chart's value sets the variable that replaces it
			at = imageDefault
		}
		s := g.add(registries.FromFile, at, a.Name, a.Text)
		s.Plain = unquoted.MatchString(value.Clean(a.Value))
		s.Quoted = !s.Plain
	}
}

// unquoted matches the values that an image's script writes without quotes.
var unquoted = regexp.MustCompile(`^([-+]?\d+(\.\d+)?|true|false)$`)

// explain returns the error for a text that cannot be parsed.
func (g *gatherer) explain(t value.Text, parsing error) error {
	if g.kind == deployment.Native {
		return deployment.Explain(t.Value, parsing)
	}
	if doubt := value.Doubt(t.Value); doubt != "" {
		return fmt.Errorf("line %d: a part of the server's file there %s; write that file out, and name it",
			t.Line, doubt)
	}
	return fmt.Errorf("in the server's file that begins at line %d: %w", t.Line, parsing)
}
