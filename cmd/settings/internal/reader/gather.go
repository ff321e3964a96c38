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
	view  *view
	call  deployment.Call
	files []deployment.File
	// explicit is set if the call names the server's program.
	explicit bool

	// image is the entry of the call's image, or nil if that is not known.
	image *registries.Image
	// bypassed is set if the call starts the server without the image's script.
	bypassed bool
	// skipsFile is set if the call leaves out the script that would write the image's file.
	skipsFile bool
	// hasFile is set if the server reads a file of its own.
	hasFile bool
}

// The reasons why a setting does not reach the server.
const (
	otherImage   = "this image's start script does not read its variable"
	bypassed     = "the command starts the server without the script that would read its variable"
	fileIsKept   = "the image does not use its variable, because the server has a file"
	notPassed    = "this image's start script ignores its arguments"
	afterArchive = "Java takes -D options only before -jar"
)

// gather fills the view.
func (g *gatherer) gather() {
	for i, image := range g.launch.Images {
		if image.Repository != nil && image.Repository.MatchString(repositoryOf(g.call.Image)) {
			g.image = &g.launch.Images[i]
			break
		}
	}
	if words := cleanWords(g.call); len(words) > 0 {
		isDirect := g.explicit && g.call.Direct
		startsBinary := isDirect && path.Ext(words[0]) != ".sh"
		g.bypassed = isJava(words[0]) || startsBinary
		g.skipsFile = isDirect && g.image != nil && g.image.File != ""
	}
	ofImage := g.addVariables()
	g.addCommand()
	g.addModes()
	g.addChartValues()
	g.addFiles()
	g.addImage(ofImage)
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

// interpret asks the driver what the server makes of a setting.
func (g *gatherer) interpret(s *setting) {
	s.defaulted = s.defaulted || strings.Contains(s.Value, value.Defaulted)
	s.Value = strings.TrimSpace(value.Clean(s.Value))
	why := s.taken.Ignored
	s.taken = g.rules.Interpret(s.Given)
	s.taken.Ignored = cmp.Or(why, s.taken.Ignored)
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

// addVariables adds the variables that the server reads itself, and returns those that an image's script reads.
func (g *gatherer) addVariables() (ofImage []deployment.Variable) {
	last := map[string]int{}
	for i, v := range g.call.Variables {
		last[v.Name] = i
	}
	for i, v := range g.call.Variables {
		readByJava := v.Name == "JAVA_TOOL_OPTIONS" || v.Name == "JDK_JAVA_OPTIONS"
		holdsFlags := g.kind == deployment.Variables && optionsVariable.MatchString(v.Name)
		isRead := func(image registries.Image) bool { return reads(image, v.Name) }
		isLast := last[v.Name] == i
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
		case slices.ContainsFunc(g.launch.Images, isRead):
			if isLast && value.Clean(v.Value) != "" {
				ofImage = append(ofImage, v)
			}
		case holdsFlags && !g.launch.Java:
			g.addFlags(value.Split(v.Text))
		case value.Clean(v.Value) != "" || g.rules.Spring:
			g.add(registries.FromVariable, inVariable, v.Name, v.Text)
		case isLast: // to a server in Go, an empty variable is not set
			g.view.settings = slices.DeleteFunc(g.view.settings, func(s setting) bool {
				return s.Source == registries.FromVariable && s.Name == v.Name
			})
		}
	}
	return ofImage
}

// reads reports whether an image's script reads a variable.
func reads(image registries.Image, name string) bool {
	isList := slices.Contains(image.Options, name) || slices.Contains(image.Arguments, name)
	return isList || image.Settings[name] != "" || image.Texts[name] != ""
}

// addImage adds what the image's script makes of its variables, and its defaults.
func (g *gatherer) addImage(variables []deployment.Variable) {
	keepsFile := g.image != nil && g.image.WritesFile && g.hasFile
	if g.image != nil && !g.bypassed && !g.skipsFile && !keepsFile {
		for _, name := range slices.Sorted(maps.Keys(g.image.Defaults)) {
			g.add(registries.FromFile, imageDefault, name, value.Text{Value: g.image.Defaults[name]})
		}
	}
	for _, v := range variables {
		isRead := func(image registries.Image) bool { return reads(image, v.Name) }
		image := g.launch.Images[slices.IndexFunc(g.launch.Images, isRead)]
		added := g.adding(func() { g.addImageVariable(image, v) })
		isForFile := image.Settings[v.Name] != "" || image.Texts[v.Name] != ""
		switch {
		case g.bypassed, g.skipsFile && isForFile:
			ignore(added, bypassed)
		case g.image != nil && !isRead(*g.image):
			ignore(added, otherImage)
		case image.WritesFile && g.hasFile && isForFile:
			ignore(added, fileIsKept)
		}
		for i := range added {
			added[i].presumed = g.image == nil
		}
	}
}

func (g *gatherer) addImageVariable(image registries.Image, v deployment.Variable) {
	switch syntax := image.Texts[v.Name]; {
	case image.Settings[v.Name] != "":
		g.add(registries.FromFile, imageVariable, image.Settings[v.Name], v.Text)
	case syntax == registries.Properties:
		lines := value.Text{Value: strings.Join(strings.Fields(v.Value), "\n"), Line: v.Line}
		g.addText(syntax, inFile, lines, "")
	case syntax != "":
		g.addText(syntax, inFile, v.Text, "")
	default:
		g.addJava(value.Split(v.Text), slices.Contains(image.Arguments, v.Name))
	}
}

// addCommand adds the flags and options of the call.
func (g *gatherer) addCommand() {
	words := g.call.Words
	if len(words) == 0 {
		return
	}
	first := value.Clean(words[0].Value)
	onlyArguments := strings.HasPrefix(first, "-") || first == g.launch.Subcommand
	switch {
	case g.launch.Java && isJava(first):
		g.addJava(words[1:], false)
	case !g.explicit && !onlyArguments:
		g.view.rest = append(g.view.rest, words...)
		isOfImage := g.image != nil || strings.HasPrefix(first, bitnamiScripts)
		if !isOfImage && g.kind != deployment.Script { // an unknown program may give the server anything
			g.view.unseen = append(g.view.unseen, words[0].Line)
		}
	case !g.launch.Java:
		g.addFlags(words)
	default:
		added := g.adding(func() { g.addJava(words, true) })
		if g.image != nil && g.image.IgnoresArguments {
			ignore(added, notPassed)
		}
	}
}

// bitnamiScripts is the folder of the start scripts in Bitnami's images.
const bitnamiScripts = "/opt/bitnami/scripts/"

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

// addJava adds a command line of Java. inProgram is set if it begins after the archive or the class.
func (g *gatherer) addJava(words []value.Text, inProgram bool) {
	for _, word := range words {
		clean := value.Clean(word.Value)
		name, text, assigns := strings.Cut(word.Value, "=")
		switch {
		case value.Opaque(clean), strings.HasPrefix(clean, "@"):
			g.view.unseen = append(g.view.unseen, word.Line)
		case assigns && strings.HasPrefix(name, "-D"):
			if s := g.add(registries.FromProperty, inProperty, name[2:], word.With(text)); inProgram {
				s.taken.Ignored = afterArchive
			}
		case assigns && strings.HasPrefix(name, "--") && inProgram:
			g.add(registries.FromFlag, inFlag, name[2:], word.With(text))
		default:
			inProgram = inProgram || clean == "-jar"
			g.view.rest = append(g.view.rest, word)
		}
	}
}

// addFlags adds a command line as Go's package flag reads it, apart from the words before the first flag.
func (g *gatherer) addFlags(words []value.Text) {
	words = slices.DeleteFunc(slices.Clone(words), func(w value.Text) bool { return value.Clean(w.Value) == "" })
	var previous *setting
	for i := 0; i < len(words); i++ {
		word := words[i]
		name, text, assigns := strings.Cut(strings.TrimLeft(word.Value, "-"), "=")
		name = value.Clean(name)
		takesNext := !assigns && !slices.Contains(g.launch.Switches, name) && i+1 < len(words)
		switch {
		case value.Opaque(word.Value):
			g.view.unseen = append(g.view.unseen, word.Line)
			continue
		case !strings.HasPrefix(word.Value, "-"):
			g.view.rest = append(g.view.rest, word)
			if previous != nil && value.Doubt(previous.Value) == "" {
				previous.doubt = "is followed by a word that is no flag, at which the server stops"
			}
			continue
		case takesNext && !isFlag(words[i+1].Value):
			i++
			word = words[i]
		case assigns:
			word.Value = text
		default:
			word.Value = "true"
		}
		if previous = nil; name != "" && name == g.launch.Fragment {
			g.addText(g.rules.Syntaxes[0], inFragment, word, "")
		} else {
			previous = g.add(registries.FromFlag, inFlag, name, word)
		}
	}
}

var isFlag = regexp.MustCompile(`^--?[a-zA-Z]`).MatchString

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
		g.view.unseen = append(g.view.unseen, t.Line)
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
