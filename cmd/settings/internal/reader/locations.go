package reader

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/native"
	"muster/cmd/settings/internal/value"
	"muster/model/spelling"
	"muster/registries"
)

// location is a file or a folder in which the server looks for settings.
type location struct {
	// path is relative if the working folder is not known.
	path string
	// line is where the deployment names it, or 0.
	line int
	// isOptional is set if the server does without it. isAssumed is set if only other images are known to read it.
	isOptional, isAssumed bool
}

// The settings with which Spring chooses its files, in their usual spelling.
const (
	springLocation   = "spring.config.location"
	springAdditional = "spring.config.additional-location"
	springImport     = "spring.config.import"
	springNames      = "spring.config.name"
)

// locations returns where the server looks for settings. A later location overrides an earlier one.
func (g *gatherer) locations() []location {
	folder := g.call.Folder
	if !g.isFollowed { // an unknown script may go anywhere
		folder = ""
	}
	var defaults []location
	for _, name := range g.launch.DefaultFiles {
		defaults = append(defaults, location{path: deployment.Resolve(folder, name), isOptional: true})
	}
	if g.rules.Spring {
		if own := g.springLocations(springLocation); own != nil {
			defaults = own
		}
		return slices.Concat(defaults, g.springLocations(springAdditional), g.springLocations(springImport))
	}
	named := g.namedLocations()
	switch {
	case g.merges():
		return append(g.assumedLocations(), named...)
	case len(named) > 0:
		return named[len(named)-1:]
	}
	return append(defaults, g.assumedLocations()...)
}

func (g *gatherer) locationOf(t value.Text) location {
	return location{path: deployment.Resolve(g.call.Folder, t.Value), line: t.Line}
}

// namedLocations returns the paths that the call's variables, flags and arguments name, in this order.
func (g *gatherer) namedLocations() (named []location) {
	for _, s := range g.view.settings {
		if slices.Contains(g.launch.FileOptions, g.rules.Interpret(s.Given).Name) && value.Clean(s.Value) != "" {
			named = append(named, g.locationOf(value.Text{Value: s.Value, Line: s.line}))
		}
	}
	for _, word := range g.call.Words {
		if g.explicit && g.launch.FileArgument != nil && g.launch.FileArgument.MatchString(value.Clean(word.Value)) {
			named = append(named, g.locationOf(word))
		}
	}
	return named
}

// assumedLocations returns the locations of the known images, for a command that is not known. Arguments replace an
// image's default command, and with it the flag that names a file, unless a script adds that to a subcommand.
func (g *gatherer) assumedLocations() (assumed []location) {
	if hasArguments := len(g.call.Words) > 0; g.isFollowed || hasArguments && g.launch.Subcommand == "" {
		return nil
	}
	for _, image := range g.launch.Images {
		target := value.Clean(value.Expand(image.File, deployment.Lookup(g.call.Variables)))
		if image.TextFile != "" {
			target = path.Dir(value.Clean(value.Expand(image.TextFile, deployment.Lookup(g.call.Variables))))
		}
		l := location{path: target, isOptional: true, isAssumed: true}
		if target != "" && !slices.Contains(assumed, l) {
			assumed = append(assumed, l)
		}
	}
	return assumed
}

// springList returns the entries of one of Spring's own settings. The strongest source counts, and flags add up.
func (g *gatherer) springList(name string) (entries []value.Text) {
	var strongest rank
	for _, s := range g.view.settings {
		counts := s.rank > inFile && s.rank >= strongest && s.taken.Ignored == ""
		if !counts || spelling.Letters(s.Name) != spelling.Letters(name) {
			continue
		}
		if s.rank != inFlag || strongest != inFlag {
			entries = nil
		}
		strongest = s.rank
		isSeparator := func(r rune) bool { return r == ',' || r == ';' }
		for _, entry := range strings.FieldsFunc(value.Clean(s.Value), isSeparator) {
			entries = append(entries, value.Text{Value: strings.TrimSpace(entry), Line: s.line})
		}
	}
	return entries
}

// springLocations returns the locations outside the archive that one of Spring's settings names, or nil if it is unset.
func (g *gatherer) springLocations(name string) (all []location) {
	for _, entry := range g.springList(name) {
		target := strings.TrimPrefix(strings.TrimPrefix(entry.Value, "optional:"), "file:")
		if all == nil {
			all = []location{}
		}
		if !strings.HasPrefix(target, "classpath:") {
			all = append(all, g.locationOf(entry.With(target)))
		}
	}
	return all
}

// springProfile reports whether Spring reads a file with a name in one of its folders, and for which profile.
func (g *gatherer) springProfile(name string) (profile string, isRead bool) {
	names := g.springList(springNames)
	if len(names) == 0 {
		names = []value.Text{{Value: "application"}}
	}
	stem := strings.TrimSuffix(path.Base(name), path.Ext(name))
	for _, own := range names {
		if rest, hasName := strings.CutPrefix(stem+"-", own.Value+"-"); hasName && g.rules.Spring {
			return strings.TrimSuffix(rest, "-"), g.hasExtension(name) && path.Ext(name) != ".cfg"
		}
	}
	return "", false
}

func (g *gatherer) hasExtension(name string) bool {
	return slices.ContainsFunc(g.rules.Syntaxes, func(s registries.Syntax) bool { return native.HasExtension(name, s) })
}

// is reports whether a location is a path. A relative one is any path that ends in it, and then isGuess is set.
func (l location) is(target string) (matches, isGuess bool) {
	if matches, _ := path.Match(l.path, target); matches || l.path == target { // Spring has config/*
		return true, false
	}
	isOpen := !path.IsAbs(l.path) && path.IsAbs(target)
	return isOpen && (l.path == "." || strings.HasSuffix(target, "/"+l.path)), true
}

// readingAt reports whether the server reads a file at a location, or in that folder.
func (g *gatherer) readingAt(l location, f deployment.File) (r reading, isRead bool) {
	isAt, isGuess := l.is(f.Path)
	isInside, isFolderGuess := l.is(path.Dir(f.Path))
	r.File = f
	switch {
	case f.Unplaced, f.IsFolder:
	case isAt && l.path != "." && g.takesName(f.Path):
		isRead = true
	case isInside && g.rules.Spring:
		r.profile, isRead = g.springProfile(f.Path)
		isGuess = isFolderGuess
	case isInside && g.merges():
		isRead = g.takesName(f.Path)
		isGuess = isFolderGuess
	}
	if isGuess || l.isAssumed {
		r.assumption = trustsPath
	}
	return r, isRead
}

// merges reports whether the server reads all files and folders that its options name, and not only the last file.
func (g *gatherer) merges() bool { return g.launch.FormatOption != "" }

// takesName reports whether the server reads a file with a name, once it has found it.
func (g *gatherer) takesName(name string) bool {
	if g.hasExtension(name) {
		return true
	}
	if g.merges() {
		isFormat := func(s setting) bool { return g.rules.Interpret(s.Given).Name == g.launch.FormatOption }
		return slices.ContainsFunc(g.view.settings, isFormat)
	}
	return !g.rules.Spring
}

// filesAt returns the files that the server reads at a location. It records a gap for those that are elsewhere.
func (g *gatherer) filesAt(l location) (found []reading) {
	for _, f := range g.call.Files {
		if r, isRead := g.readingAt(l, f); isRead {
			found = append(found, r)
			if f.Missing {
				g.view.addMissing(f)
			}
		}
	}
	g.hasFile = g.hasFile || !l.isOptional
	mount, isExact := g.call.Files.Find(l.path)
	mayBeFolder := g.merges() || g.rules.Spring
	isFolder := mayBeFolder && !g.hasExtension(l.path)
	isListed := mount.IsFolder || g.call.Known != nil // an image has no settings but those of its description
	switch {
	case mount.Missing && l.isOptional && !isExact:
		g.view.asides = append(g.view.asides, mount.Line)
	case mount.Missing && (isExact || l.line > 0):
		g.view.addMissing(mount)
	case mount.Missing:
		g.view.addGap(possibleFile, mount.Line)
	case len(found) > 0, isExact, l.isOptional, isFolder && isListed:
	default:
		g.view.addGap(otherFile, cmp.Or(l.line, g.line()))
	}
	return found
}
