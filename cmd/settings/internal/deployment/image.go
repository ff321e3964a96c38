package deployment

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// Images returns what is known of the image with a name, or nil. isCopy is set if only the end of the name is known.
type Images func(name string) (image *registries.Image, isCopy bool)

// enter returns the call with which a container starts. line is that of the container. If isTemplated is set, the
// call's flags are added to a command that is not known, and of which the image's default gives only the program.
func (t *Trace) enter(c Call, line int, isTemplated bool) Call {
	c.Known, c.isCopy = t.images(c.Image)
	c.Assumed = !c.Direct && c.isCopy
	if c.Known == nil {
		c.Assumed = !c.Direct && !isTemplated
		return c
	}
	c.Folder = cmp.Or(c.Folder, c.Known.Folder)
	if above, _ := c.system.files.Find(c.Known.File); c.Known.ShipsFile && above.Path == "" {
		c.system.add(File{Path: c.Known.File, Additions: defaultsOf(c.Known)})
	}
	if c.Direct {
		return c
	}
	isFlag := func(word value.Text) bool { return strings.HasPrefix(word.Value, "-") }
	command := value.Fields(value.Text{Value: c.Known.Command, Line: line})
	if at := slices.IndexFunc(command, isFlag); isTemplated && at >= 0 {
		command = command[:at]
	}
	if isAdded := isTemplated && len(c.Words) > 0 && isFlag(c.Words[0]); len(c.Words) > 0 && !isAdded {
		command = nil
	}
	c.Words = slices.Concat(value.Fields(value.Text{Value: c.Known.Entrypoint, Line: line}), command, c.Words)
	return c
}

// expand returns a text of an image's description, with the variables of a call.
func (c Call) expand(text string) string { return value.Clean(value.Expand(text, Lookup(c.Variables))) }

// script returns the branch that a call takes in a script of its image, and whether it starts such a script.
func (c Call) script() (registries.Script, bool) {
	if c.Known == nil {
		return registries.Script{}, false
	}
	argument := ""
	if len(c.Words) > 1 {
		argument = value.Clean(c.Words[1].Value)
	}
	for _, s := range c.Known.Scripts {
		switch {
		case !s.Program.MatchString(value.Clean(c.Words[0].Value)):
		case s.Argument != nil && !s.Argument.MatchString(argument):
		case s.IfFile != "" && !c.system.files.mayHave(c.expand(s.IfFile)):
		default:
			return s, true
		}
	}
	return registries.Script{}, false
}

// through returns the call that a script of the image makes. The words that the script adds have the line 0.
func (c Call) through(s registries.Script) Call {
	c.Assumed = c.Assumed || c.isCopy
	if s.Writes {
		c.writeFiles()
	}
	arguments := c.Words[1:]
	passesArguments := false
	c.Words = nil
	for word := range strings.FieldsSeq(s.Runs) {
		switch word {
		case "$@":
			c.Words = append(c.Words, arguments...)
			passesArguments = true
		case "$REST":
			c.Words = append(c.Words, arguments[min(1, len(arguments)):]...)
			passesArguments = true
		case "$OPTIONS":
			c.addFields(c.Known.Options)
		case "$ARGUMENTS":
			c.addFields(c.Known.Arguments)
		default:
			c.Words = append(c.Words, value.Text{Value: c.expand(word)})
		}
	}
	if !passesArguments && len(arguments) > 0 {
		loss := Loss{Words: arguments, Why: "this image's start script ignores its arguments"}
		c.Losses = append(slices.Clip(c.Losses), loss)
	}
	return c
}

// addFields adds the words of some variables to a call.
func (c *Call) addFields(names []string) {
	variables := Effective(c.Variables)
	for _, name := range names {
		if at := slices.IndexFunc(variables, func(v Variable) bool { return v.Name == name }); at >= 0 {
			c.Words = append(c.Words, value.Fields(variables[at].Text)...)
			c.system.use(name, "")
		}
	}
}

// Effective returns the variables that are neither overridden nor empty.
func Effective(variables []Variable) (effective []Variable) {
	seen := map[string]bool{}
	for _, v := range slices.Backward(variables) {
		if !seen[v.Name] && value.Clean(v.Value) != "" {
			effective = append(effective, v)
		}
		seen[v.Name] = true
	}
	slices.Reverse(effective)
	return effective
}

// FileIsKept is why an image ignores a variable.
const FileIsKept = "the image does not use its variable, because the server has a file"

// writeFiles writes the files that the image makes from the call's variables.
func (c Call) writeFiles() {
	image := c.Known
	own, _ := c.system.files.Find(c.expand(image.File))
	if own.Path != c.expand(image.File) || own.IsFolder {
		own = File{Path: c.expand(image.File), Additions: defaultsOf(image)}
	}
	isOwn := func(f File) bool { return f.Unplaced && !f.IsExtra }
	isKept := image.WritesFile && (c.system.files.mayHave(own.Path) || slices.ContainsFunc(c.system.files, isOwn))
	isWritten := image.WritesFile && !isKept
	var texts []Addition
	for _, v := range Effective(c.Variables) {
		written, isRead := FileOf(image, v, c.Variables)
		switch {
		case !isRead:
			continue
		case written.Path != own.Path:
			c.write(written)
		case isKept:
			c.system.use(v.Name, FileIsKept)
			continue
		case written.Additions[0].Syntax != "":
			texts = append(texts, written.Additions...)
			isWritten = true
		default:
			own.Additions = append(slices.Clip(own.Additions), written.Additions...)
			isWritten = true
		}
		c.system.use(v.Name, "")
	}
	if isWritten {
		own.Additions = append(slices.Clip(own.Additions), texts...)
		c.write(own)
	}
}

// write adds a file that an image's script writes, which fails in a mount that cannot be written.
func (c Call) write(f File) {
	if mount, _ := c.system.files.Find(f.Path); mount.ReadOnly {
		c.system.unwritable = mount.Line
	}
	c.system.add(f)
}

func defaultsOf(image *registries.Image) (defaults []Addition) {
	for _, name := range slices.Sorted(maps.Keys(image.Defaults)) {
		defaults = append(defaults, Addition{Name: name, Text: value.Text{Value: image.Defaults[name]}})
	}
	return defaults
}

// FileOf returns the file that an image's script makes of one variable among all, and whether it makes one.
func FileOf(image *registries.Image, v Variable, all []Variable) (File, bool) {
	added := Addition{Name: image.Settings[v.Name], Syntax: image.Texts[v.Name], Text: v.Text}
	target := image.File
	switch {
	case added.Syntax == registries.Properties:
		added.Text = value.Text{Value: strings.Join(strings.Fields(v.Value), "\n"), Line: v.Line}
	case added.Syntax != "":
		target = cmp.Or(image.TextFile, target)
	case added.Name == "" && image.SettingOf != nil:
		added.Name = image.SettingOf(v.Name)
	}
	if added.Name == "" && added.Syntax == "" {
		return File{}, false
	}
	return File{Path: Resolve("", Call{Variables: all}.expand(target)), Additions: []Addition{added}}, true
}
