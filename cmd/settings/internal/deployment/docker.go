package deployment

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
)

var (
	engine = regexp.MustCompile(`^(docker|podman|nerdctl)$`)
	// dockerSwitch matches the options of docker run that take no value.
	dockerSwitch = regexp.MustCompile(`^(-[ditPq]+|--(rm|detach|init|privileged|interactive|tty|read-only|replace|` +
		`publish-all|no-healthcheck|oom-kill-disable|sig-proxy|quiet))$`)
	// shortOption matches one that does, perhaps after switches and with its value.
	shortOption = regexp.MustCompile(`^-[ditPq]*([a-z])=?((?s:.*))$`)
)

// containerWords returns the words after docker run, and whether a call is such a command.
func (c Call) containerWords() ([]value.Text, bool) {
	words := c.Words[1:]
	if len(words) > 0 && words[0].Value == "container" {
		words = words[1:]
	}
	runs := len(words) > 0 && (words[0].Value == "run" || words[0].Value == "create")
	if !runs || !engine.MatchString(path.Base(value.Clean(c.Words[0].Value))) {
		return nil, false
	}
	return words[1:], true
}

// contained returns the call that docker run makes with some words.
func (t *Trace) contained(outer Call, words []value.Text) Call {
	c := Call{system: &system{}}
	for len(words) > 0 && strings.HasPrefix(words[0].Value, "-") {
		name, text, joined := strings.Cut(words[0].Value, "=")
		isSwitch := dockerSwitch.MatchString(name)
		if short := shortOption.FindStringSubmatch(words[0].Value); short != nil {
			name = "-" + short[1]
			text = short[2]
			joined = text != ""
		}
		if !isSwitch && !joined && len(words) > 1 {
			words = words[1:]
			text = words[0].Value
		}
		t.addOption(&c, outer, name, words[0].With(text))
		words = words[1:]
	}
	for _, v := range outer.Variables { // the container does not inherit them
		t.Rest = append(t.Rest, v.With(v.Name+"="+v.Value))
	}
	// The image's name may follow a variable with further options.
	for len(words) > 1 && value.Opaque(words[0].Value) && imageName.MatchString(words[1].Value) {
		t.Sourced = append(t.Sourced, words[0].Line)
		words = words[1:]
	}
	if len(words) == 0 {
		return c
	}
	c.Image = words[0].Value
	c.Words = slices.Concat(c.Words, words[1:])
	return t.enter(c, words[0].Line, false)
}

// imageName matches a word that names an image with its tag, which no command does.
var imageName = regexp.MustCompile(`^\w[\w./-]*:`)

// addOption adds an option of docker run to the container's call.
func (t *Trace) addOption(c *Call, outer Call, name string, text value.Text) {
	mount := func(source, target string) {
		source = value.Clean(source)
		if source == "" || isVolumeName(source) {
			return
		}
		target = Resolve("/", target)
		known := outer.system.files.copied(Resolve(outer.Folder, source), target)
		c.system.add(File{Path: target, Text: text.With(""), Missing: len(known) == 0, IsFolder: len(known) > 0})
		c.system.add(known...)
	}
	switch name {
	case "-e", "--env":
		if !strings.Contains(text.Value, "=") {
			text.Value += "=" + value.Parameter(text.Value, "", "", Lookup(outer.Variables))
		}
		c.Variables = append(c.Variables, assigned(text))
	case "--env-file":
		t.Unseen = append(t.Unseen, text.Line)
	case "-v", "--volume":
		mount(splitMount(text.Value))
	case "--mount":
		fields := map[string]string{}
		for field := range strings.SplitSeq(text.Value, ",") {
			key, content, _ := strings.Cut(field, "=")
			fields[key] = content
		}
		mount(fields["source"]+fields["src"], fields["target"]+fields["destination"]+fields["dst"])
	case "-w", "--workdir":
		c.Folder = text.Value
	case "--entrypoint":
		c.Words = value.Fields(text)
		c.Direct = true
	default:
		t.Rest = append(t.Rest, text.With(name+"="+text.Value))
	}
}
