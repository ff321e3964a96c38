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

// fileOptions returns the paths that the call names as the server's files or folders.
func (g *gatherer) fileOptions() (paths []value.Text) {
	for _, s := range g.view.settings {
		if !slices.Contains(g.launch.FileOptions, g.rules.Interpret(s.Given).Name) {
			continue
		}
		for entry := range strings.SplitSeq(value.Clean(s.Value), ",") {
			entry = strings.TrimPrefix(strings.TrimPrefix(entry, "optional:"), "file:")
			if entry != "" && !strings.HasPrefix(entry, "classpath:") {
				paths = append(paths, value.Text{Value: path.Clean(entry), Line: s.line})
			}
		}
	}
	for _, word := range g.call.Words {
		argument := value.Clean(word.Value)
		isFile := g.launch.FileArgument != nil && g.launch.FileArgument.MatchString(argument)
		isOfImage := g.image != nil && argument == g.image.File
		if g.explicit && isFile && !isOfImage {
			paths = append(paths, word.With(path.Clean(argument)))
		}
	}
	return paths
}

var (
	// configFolder matches the usual names of the folders for a server's files.
	configFolder = regexp.MustCompile(`(conf|config|etc|\.d)$`)
	// otherFile matches the names of the files that lie beside a server's own.
	otherFile   = regexp.MustCompile(`(\.sh|\.xml|^cluster\.conf|^log4j.*)$`)
	profileFile = regexp.MustCompile(`^application-(.+)\.\w+$`)
)

// names reports whether the path of an option leads to a file. Scripts often copy one, so its folder may differ.
func (g *gatherer) names(option string, f deployment.File) bool {
	hasSyntax := slices.ContainsFunc(g.rules.Syntaxes, func(s registries.Syntax) bool {
		return native.HasExtension(f.Path, s)
	})
	isInFolder := hasSyntax && path.Base(path.Dir(f.Path)) == path.Base(option)
	if g.rules.Spring {
		isInFolder = isInFolder && g.launch.Files.MatchString(f.Path)
	}
	return isInFolder || path.Base(f.Path) == path.Base(option)
}

// isUsual reports whether the server reads a file, or a folder's, without an option.
func (g *gatherer) isUsual(f deployment.File) bool {
	isFolder := f.Missing && configFolder.MatchString(f.Path)
	isUsualFolder := isFolder && g.launch.Files.MatchString(f.Path+"/"+g.rules.Usual)
	return isUsualFolder || g.launch.Files.MatchString(f.Path)
}

// addFiles adds the settings of the files that the server reads.
func (g *gatherer) addFiles() {
	options := g.fileOptions()
	order := func(f deployment.File) int { // -1 if no option names it
		return slices.IndexFunc(options, func(option value.Text) bool { return g.names(option.Value, f) })
	}
	files := slices.Clone(g.files)
	slices.SortStableFunc(files, func(a, b deployment.File) int {
		return cmp.Or(cmp.Compare(order(a), order(b)), cmp.Compare(g.sortKey(a), g.sortKey(b)))
	})
	replacesUsual := len(options) > 0 && !g.rules.Spring && g.launch.Fragment == "" // the others merge their files
	for _, f := range files {
		isUnplaced := !path.IsAbs(f.Path) && !f.Missing && !otherFile.MatchString(f.Path)
		isReadUnasked := g.isUsual(f) && !replacesUsual
		isRead := order(f) >= 0 || isUnplaced || isReadUnasked
		g.view.sharesFolder = g.view.sharesFolder || f.Shared
		switch {
		case !isRead:
			g.view.rest = append(g.view.rest, f.Text)
		case f.Missing:
			g.view.unseen = append(g.view.unseen, f.Line)
			g.hasFile = true
		default:
			g.addFile(f, isUnplaced && f.Path != "" && g.kind != deployment.Native)
		}
	}
	for _, option := range options {
		g.hasFile = true
		isSeen := slices.ContainsFunc(files, func(f deployment.File) bool { return g.names(option.Value, f) })
		if !isSeen && !g.isEmptyFolder(option.Value) {
			g.view.unseen = append(g.view.unseen, option.Line)
		}
	}
	g.addInstalledFile()
}

// addInstalledFile notes the file that the server has although the deployment neither shows nor names it.
func (g *gatherer) addInstalledFile() {
	isOfImage := g.image != nil && !g.skipsFile
	isWhole := g.explicit || !g.view.process.Partial
	if !g.launch.AlwaysHasFile || g.hasFile || isOfImage || !isWhole {
		return
	}
	line := g.view.process.Line
	if len(g.call.Words) > 0 {
		line = g.call.Words[0].Line
	}
	g.view.unseen = append(g.view.unseen, line)
}

// isEmptyFolder reports whether a path is the folder of the server's files in an image, with nothing mounted there.
func (g *gatherer) isEmptyFolder(folder string) bool {
	return g.image != nil && path.Ext(folder) == "" && g.launch.Files.MatchString(folder+"/"+g.rules.Usual)
}

// sortKey orders the files of a folder. For Spring, properties override YAML, and a profile's file overrides both.
func (g *gatherer) sortKey(f deployment.File) string {
	name := path.Base(f.Path)
	if !g.rules.Spring {
		return name
	}
	return fmt.Sprint(profileFile.MatchString(name), path.Ext(name) == ".properties", name)
}

// addFile adds one file. mayBeOther is set if only its content can tell that it is the server's.
func (g *gatherer) addFile(f deployment.File, mayBeOther bool) {
	syntax := native.SyntaxOf(f.Path, f.Value, g.rules.Syntaxes...)
	profile := ""
	if found := profileFile.FindStringSubmatch(path.Base(f.Path)); found != nil && g.kind != deployment.Native {
		profile = found[1]
	}
	before := g.view.err
	added := g.adding(func() { g.addText(syntax, inFile, f.Text, profile) })
	if mayBeOther {
		g.view.err = before
	}
	isKnown := func(s setting) bool { return g.patternOf(g.rules.Interpret(s.Given).Name) != "" }
	isOwn := !mayBeOther || slices.ContainsFunc(added, isKnown)
	if isOwn && syntax != registries.Environment {
		g.hasFile = true
	}
}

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
