package reader

import (
	"cmp"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/native"
	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// gatherer fills a view with the settings that reach one call.
type gatherer struct {
	*reader
	view *view
	call deployment.Call
	// explicit is set if the call names the server's program or start script.
	explicit bool
	// isFollowed is set if the call is the server's program itself, so that no unknown script comes after it.
	isFollowed bool
	// hasFile is set if the server reads a file of its own.
	hasFile bool
	// includes is set if one of its files names another one.
	includes bool
}

// The reasons why a variable does not reach the server.
const (
	otherImage = "this image's start script does not read its variable"
	bypassed   = "the command starts the server without the script that would read its variable"
)

// gather fills the view.
func (g *gatherer) gather() {
	g.isFollowed = g.explicit && (!g.launch.Java || isJava(value.Clean(g.call.Words[0].Value)))
	if g.call.Hidden && (!g.isFollowed || path.Ext(g.call.Words[0].Value) == ".sh") {
		g.view.addGap(otherFile, g.line())
	}
	if g.call.Unwritable > 0 {
		g.fail(g.call.Unwritable, "the image's start script cannot write its file into this read-only mount")
	}
	g.addVariables(g.call.Variables)
	presumed := g.addImageVariables()
	g.addCommand()
	g.addModes()
	g.addChartValues()
	g.addFiles(presumed)
	g.addLosses()
	g.markUnknownStart()
	v := g.view
	g.sortByRank(v.settings)
	if g.rules.Spring {
		g.applySpring()
	}
	for i := range v.settings {
		g.interpret(&v.settings[i])
	}
	if g.rules.Spring {
		g.ignoreAbsentKeys()
	}
	if g.launch.Exclusive {
		g.exclude()
	}
}

// add adds a setting, and returns it for further changes.
func (g *gatherer) add(source registries.Source, at rank, name string, t value.Text) *setting {
	given := registries.Given{Source: source, Name: value.Clean(name), Value: t.Value}
	g.view.settings = append(g.view.settings, setting{Given: given, line: t.Line, rank: at})
	return &g.view.settings[len(g.view.settings)-1]
}

// adding returns the settings that a function adds.
func (g *gatherer) adding(add func()) []setting {
	before := len(g.view.settings)
	add()
	return g.view.settings[before:]
}

func ignore(settings []setting, why string) {
	for i := range settings {
		settings[i].taken.Ignored = cmp.Or(settings[i].taken.Ignored, why)
	}
}

// addUnused adds the safe settings that a function adds, as ones that the server ignores for a reason or, without one,
// as ones with a doubt. Nothing else of the function counts.
func (g *gatherer) addUnused(why, doubt string, add func()) {
	before := *g.view
	hadFile := g.hasFile
	added := slices.Clone(g.adding(add))
	rest := slices.Clone(g.view.rest[len(before.rest):])
	*g.view = before
	g.hasFile = hadFile
	for _, s := range added {
		switch {
		case s.isOfImage():
		case g.isSafe(g.rules.Interpret(s.Given).Name):
			s.taken.Ignored = why
			s.doubt = doubt
			s.advice = nameOwnFile
			s.document = nil
			g.view.settings = append(g.view.settings, s)
		default:
			rest = append(rest, value.Text{Value: s.Name + "=" + s.Value, Line: s.line})
		}
	}
	if why == "" {
		g.view.rest = append(g.view.rest, rest...)
	} else {
		g.view.unused = append(g.view.unused, unusedText{rest, why})
	}
}

// markUnknownStart marks the settings of a call that is not certain to give them to the server.
func (g *gatherer) markUnknownStart() {
	isOtherProgram := g.runsOtherProgram(g.call)
	for i := range g.view.settings {
		switch s := &g.view.settings[i]; {
		case isOtherProgram && g.kind == deployment.Script && g.call.Image == "":
			s.doubt = "is set in a script in which muster finds no call of " + g.name
			s.advice = "add the command that starts " + g.name
			if s.Source == registries.FromFile {
				s.advice = "name the file that the script writes, " + s.advice
			}
		case g.call.Assumed:
			s.assumption = cmp.Or(s.assumption, trustsImage)
		case g.view.process.Idle != "":
			s.assumption = cmp.Or(s.assumption, trustsStart)
		case isOtherProgram:
			s.assumption = cmp.Or(s.assumption, trustsScript)
		}
	}
}

// interpret asks the driver what the server makes of a setting.
func (g *gatherer) interpret(s *setting) {
	s.defaulted = s.defaulted || strings.Contains(s.Value, value.Defaulted)
	s.Value = strings.TrimSpace(value.Clean(s.Value))
	why := s.taken.Ignored
	s.taken = g.rules.Interpret(s.Given)
	if why != "" { // the server never sees it
		s.taken.Ignored = why
		s.taken.Refused = ""
	}
	s.doubt = cmp.Or(s.doubt, value.Doubt(s.taken.Value))
	if s.taken.Refused != "" {
		s.doubt = cmp.Or(s.doubt, value.Doubt(s.Value))
	}
}

// exclude applies the rules of a server whose sources do not mix.
func (g *gatherer) exclude() {
	variables, keys := map[string]bool{}, map[string]string{}
	for _, v := range g.call.Variables { // even an empty one conflicts with its flag
		taken := g.rules.Interpret(registries.Given{Source: registries.FromVariable, Name: v.Name})
		variables[taken.Name] = variables[taken.Name] || taken.Ignored == ""
	}
	for i := range g.view.settings {
		s := &g.view.settings[i]
		switch {
		case s.taken.Ignored != "":
		case s.rank == inFile:
			keys[s.taken.Name] = cmp.Or(keys[s.taken.Name], s.Name)
			if keys[s.taken.Name] != s.Name {
				s.doubt = "is also set in another spelling"
			}
		case g.hasFile:
			s.taken.Ignored = g.name + " ignores its flags and variables if it has a file"
		case s.Source == registries.FromVariable:
			variables[s.taken.Name] = true
		case s.Source == registries.FromFlag && variables[s.taken.Name]:
			s.doubt = "is both a flag and a variable, with which " + g.name + " refuses to start"
		}
	}
}

// optionsVariable matches the variables through which a unit usually takes its program's flags.
var optionsVariable = regexp.MustCompile(`^(\w+_)?(OPTS|OPTIONS|ARGS|FLAGS)$`)

// addVariables adds those of some variables that the server reads itself.
func (g *gatherer) addVariables(variables []deployment.Variable) {
	last := map[string]int{}
	for i, v := range variables {
		last[v.Name] = i
	}
	for i, v := range variables {
		readByJava := v.Name == "JAVA_TOOL_OPTIONS" || v.Name == "JDK_JAVA_OPTIONS"
		holdsFlags := g.kind == deployment.Variables && optionsVariable.MatchString(v.Name)
		isLast := last[v.Name] == i
		isCleared := value.Clean(variables[last[v.Name]].Value) == "" // to a server in Go, it is then not set
		switch {
		case v.Name == deployment.Remark:
			g.view.edits = append(slices.Clip(g.view.edits), v.Text)
		case v.Name == deployment.JavaOptions:
			g.addJava([]value.Text{v.Text}, false)
		case g.launch.Java && readByJava:
			if isLast {
				g.addJava(value.Split(v.Text), false)
			}
		case g.rules.Spring && v.Name == "SPRING_APPLICATION_JSON":
			if isLast {
				g.addText(registries.JSON, inSpringJSON, v.Text, "")
			}
		case g.readerOf(v.Name) != nil:
		case holdsFlags && !g.launch.Java:
			g.addFlags(value.Split(v.Text), false)
		case g.rules.Spring, value.Clean(v.Value) != "" && !isCleared:
			g.add(registries.FromVariable, inVariable, v.Name, v.Text)
		}
	}
}

// addImageVariables adds the variables of the images' scripts that no known script has used. It returns the files that
// an unknown script is assumed to write from them.
func (g *gatherer) addImageVariables() (presumed []reading) {
	isMounted := func(f deployment.File) bool {
		if f.Unplaced {
			return !f.IsExtra
		}
		return path.Base(f.Path) == g.rules.Usual && !f.Computed && f.Line > 0
	}
	for _, v := range deployment.Effective(g.call.Variables) {
		image := g.readerOf(v.Name)
		why, isUsed := g.call.Used[v.Name]
		if image == nil || isUsed && why == "" {
			continue
		}
		add := func() { g.addImageVariable(v) }
		written, isForFile := deployment.FileOf(image, v, g.call.Variables)
		mayBeKept := image.WritesFile && image.TextFile == ""
		switch {
		case isUsed:
			g.addUnused(why, "", add)
		case g.isFollowed && g.call.Known != nil && !reads(g.call.Known, v.Name):
			g.addUnused(otherImage, "", add)
		case g.isFollowed && g.call.Known == nil && g.call.Assumed && isForFile:
			g.addUnused("", "is for the start script of an image, and muster does not know this image", add)
		case g.isFollowed:
			g.addUnused(bypassed, "", add)
		case isForFile && mayBeKept && slices.ContainsFunc(g.call.Files, isMounted):
			g.addUnused(deployment.FileIsKept, "", add)
		case isForFile:
			presumed = append(presumed, reading{File: written, assumption: trustsScript})
		default:
			added := g.adding(add)
			for i := range added {
				added[i].assumption = trustsScript
			}
		}
	}
	return presumed
}

// addImageVariable adds what the first image that reads a variable makes of it, if any does.
func (g *gatherer) addImageVariable(v deployment.Variable) {
	image := g.readerOf(v.Name)
	if image == nil {
		return
	}
	written, isForFile := deployment.FileOf(image, v, g.call.Variables)
	switch {
	case isForFile:
		g.addFile(reading{File: written})
	case g.launch.Java:
		g.addJava(value.Fields(v.Text), slices.Contains(image.Arguments, v.Name))
	default:
		g.addFlags(value.Fields(v.Text), false)
	}
}

// addModes adds the defaults that the call's switches give to other settings.
func (g *gatherer) addModes() {
	for _, s := range g.view.settings {
		if s.Source != registries.FromFlag || value.Clean(s.Value) != "true" {
			continue
		}
		defaults := g.launch.Modes[s.Name]
		for _, name := range slices.Sorted(maps.Keys(defaults)) {
			g.add(registries.FromFile, modeDefault, name, value.Text{Value: defaults[name], Line: s.line})
		}
	}
}

// addChartValues adds the values that the well-known charts turn into settings.
func (g *gatherer) addChartValues() {
	for _, leaf := range g.view.process.Keys {
		name, at := g.launch.Chart[leaf.Key], chartValue
		for pattern, target := range g.launch.Chart { // no two prefixes match one key
			prefix, isPrefix := strings.CutSuffix(pattern, "*")
			if rest, below := strings.CutPrefix(leaf.Key, prefix); isPrefix && below {
				name = strings.TrimSuffix(target, "*") + rest
				at = inFile
			}
		}
		if name == "" {
			g.view.rest = append(g.view.rest, leaf.With(leaf.Key+"="+leaf.Value))
			continue
		}
		g.add(registries.FromFile, at, name, leaf.Text).Plain = leaf.Plain && at == inFile
		if at == inFile && g.launch.Exclusive {
			g.hasFile = true
		}
	}
}

// addText adds the settings of a text in a syntax. profile is that of a file of Spring, if any.
func (g *gatherer) addText(syntax registries.Syntax, at rank, t value.Text, profile string) {
	if value.Opaque(t.Value) {
		g.view.addGap(otherFile, t.Line)
		return
	}
	documents, err := native.Parse(syntax, t, deployment.Lookup(g.call.Variables))
	if err != nil {
		g.view.rest = append(g.view.rest, t)
		g.view.err = cmp.Or(g.view.err, g.explain(t, err))
	}
	source := registries.FromFile
	if syntax == registries.Environment {
		source = registries.FromVariable
	}
	for i, leaves := range documents {
		document := &part{profile: profile}
		for _, leaf := range leaves {
			s := g.add(source, at, leaf.Key, leaf.Text)
			s.Quoted = leaf.Quoted
			s.Plain = leaf.Plain
			s.document = document
			if i > 0 && syntax != registries.Properties && !g.rules.Spring {
				s.taken.Ignored = g.name + " reads only the first document of a file"
			}
		}
	}
}
