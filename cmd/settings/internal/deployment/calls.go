package deployment

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
)

// Call is a program that a process starts in the end, without the shells and wrappers around it.
type Call struct {
	// Words is empty, or lacks the program, if the image chooses that.
	Words     []value.Text
	Variables []Variable
	// Image is that of the process, or of a container that it runs. Direct is set if no start script of it is involved.
	Image  string
	Direct bool
}

// Trace is what the command of a process does.
type Trace struct {
	// Calls has at least one call.
	Calls []Call
	// Files are those of the process, and those that its scripts write.
	Files []File
	// Unseen are those of the process, and the lines of its scripts that read variables from elsewhere.
	Unseen []int
	// Rest is text that may hold settings, but was not followed to a program.
	Rest []value.Text
}

// Follow follows the command of a process through wrappers, shells and scripts. It runs nothing.
func Follow(p Process) Trace {
	t := Trace{Files: slices.Clone(p.Files), Unseen: slices.Clone(p.Unseen)}
	t.follow(Call{Words: p.Command, Variables: p.Variables, Image: p.Image, Direct: p.OwnStart}, 0)
	if len(t.Calls) == 0 {
		t.Calls = []Call{{Variables: p.Variables, Image: p.Image}}
	}
	return t
}

var (
	shell = regexp.MustCompile(`^(ba|a|da|z)?sh$`)
	// wrapper matches the programs that start their arguments, and takesUser those whose first one is a user.
	wrapper = regexp.MustCompile(`^(exec|env|nohup|sudo|tini|dumb-init|nice|ionice|chrt|taskset|numactl|setsid|` +
		`gosu|su-exec|eval)$`)
	takesUser  = regexp.MustCompile(`^(gosu|su-exec|-u|--user)$`)
	option     = regexp.MustCompile(`^(-|\d+$)`)
	assigning  = regexp.MustCompile(`^[\w.-]+=`)
	scriptFlag = regexp.MustCompile(`^-[a-z]*c[a-z]*$`)
)

// maxDepth limits the scripts that start each other, and maxCalls the calls of one process.
const maxDepth, maxCalls = 4, 2000

// follow adds the calls that one call leads to.
func (t *Trace) follow(c Call, depth int) {
	c = c.unwrapped()
	if len(c.Words) == 0 {
		t.Calls = append(t.Calls, c)
		return
	}
	if depth > maxDepth || len(t.Calls) > maxCalls {
		t.Rest = append(t.Rest, c.Words...)
		return
	}
	program := path.Base(value.Clean(c.Words[0].Value))
	own := slices.IndexFunc(t.Files, func(f File) bool { return f.Path == c.Words[0].Value && !f.Missing })
	isMounted := slices.ContainsFunc(t.Files, func(f File) bool { return f.hides(c.Words[0].Value) })
	if own < 0 && isMounted {
		t.Unseen = append(t.Unseen, c.Words[0].Line)
	}
	isEngine := program == "docker" || program == "podman"
	switch {
	case shell.MatchString(program):
		t.followShell(c, depth)
	case own >= 0:
		script := t.Files[own].Text
		t.Files = slices.Delete(t.Files, own, own+1)
		t.run(script, c, c.Words[1:], depth+1)
	case strings.Contains(program, "entrypoint"):
		c.Words = c.Words[1:]
		c.Direct = false
		t.follow(c, depth+1)
	case isEngine && len(c.Words) > 1 && c.Words[1].Value == "run":
		t.follow(t.contained(c), depth+1)
	default:
		t.Calls = append(t.Calls, c)
	}
}

// hides reports whether a program is, or may be inside, a file or a folder whose content is elsewhere.
func (f File) hides(program string) bool {
	program = path.Clean(value.Clean(program))
	target := path.Clean(f.Path)
	isInside := strings.HasPrefix(program+"/", target+"/")
	hasName := !path.IsAbs(program) && path.Ext(program) != "" && path.Base(program) == path.Base(target)
	mayBeProgram := isInside || hasName
	return f.Missing && mayBeProgram
}

// unwrapped returns a call without the wrappers at its start.
func (c Call) unwrapped() Call {
	wrapped := false
	for len(c.Words) > 0 {
		first := c.Words[0]
		switch base := path.Base(first.Value); {
		case wrapped && assigning.MatchString(first.Value) && !option.MatchString(first.Value):
			c.Variables = append(slices.Clip(c.Variables), assigned(first))
		case wrapper.MatchString(base), wrapped && option.MatchString(first.Value):
			wrapped = true
			if takesUser.MatchString(base) && len(c.Words) > 1 {
				c.Words = c.Words[1:]
			}
		default:
			return c
		}
		c.Words = c.Words[1:]
	}
	return c
}

// followShell follows sh -c SCRIPT or sh FILE.
func (t *Trace) followShell(c Call, depth int) {
	inline := false
	for i := 1; i < len(c.Words); i++ {
		switch word := c.Words[i].Value; {
		case strings.HasPrefix(word, "-"), word == "pipefail":
			inline = inline || scriptFlag.MatchString(word)
		case inline:
			t.Rest = append(t.Rest, c.Words[i+1:]...)
			t.run(c.Words[i], c, c.Words[min(i+2, len(c.Words)):], depth+1)
			return
		default:
			c.Words = c.Words[i:]
			t.follow(c, depth+1)
			return
		}
	}
	t.Calls = append(t.Calls, c)
}

// dockerSwitch matches the options of docker run that take no value.
var dockerSwitch = regexp.MustCompile(`^(-[ditP]+|--(rm|detach|init|privileged|interactive|tty|read-only|replace))$`)

// contained returns the call that docker run makes.
func (t *Trace) contained(outer Call) (c Call) {
	words := outer.Words[2:]
	for len(words) > 0 && strings.HasPrefix(words[0].Value, "-") {
		name, text, joined := strings.Cut(words[0].Value, "=")
		if !joined && !dockerSwitch.MatchString(name) && len(words) > 1 {
			words = words[1:]
			text = words[0].Value
		}
		switch at := words[0]; name {
		case "-e", "--env":
			if !strings.Contains(text, "=") {
				text += "=" + value.Parameter(text, "", "", Lookup(outer.Variables))
			}
			c.Variables = append(c.Variables, assigned(at.With(text)))
		case "--env-file":
			t.Unseen = append(t.Unseen, at.Line)
		case "-v", "--volume":
			_, target, _ := strings.Cut(text, ":")
			target, _, _ = strings.Cut(target, ":")
			t.Files = append(t.Files, File{Path: target, Text: at.With(""), Missing: true})
		case "--entrypoint":
			c.Words = []value.Text{at.With(text)}
			c.Direct = true
		default:
			t.Rest = append(t.Rest, at.With(name+"="+text))
		}
		words = words[1:]
	}
	for _, v := range outer.Variables { // the container does not inherit them
		t.Rest = append(t.Rest, v.With(v.Name+"="+v.Value))
	}
	if len(words) > 0 {
		c.Image = words[0].Value
		c.Words = append(c.Words, words[1:]...)
	}
	return c
}
