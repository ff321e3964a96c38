package deployment

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// Call is a program that a process starts in the end, without the shells, wrappers and known scripts around it.
type Call struct {
	// Words is empty, or lacks the program, if an image that is not known chooses that.
	Words     []value.Text
	Variables []Variable
	// Folder is the working folder, or "" if it is not known. Files are those that exist when the call is made.
	Folder string
	Files  Files
	// Losses are what the deployment has for the call, but does not give to it.
	Losses []Loss

	// Image is that of the process, or of a container that it runs. Known is its description, or nil.
	Image string
	Known *registries.Image
	// Direct is set if the image's entry point is replaced, or there is no image.
	Direct bool
	// Assumed is set if the call passes through an entry point that is not known for certain.
	Assumed bool
	// Used holds the variables that the image's scripts have read. The value is why one is still without effect, or "".
	Used map[string]string
	// Unwritable is the line of a read-only mount into which those scripts must write, or 0.
	Unwritable int
	// Hidden is set if the program is mounted from elsewhere.
	Hidden bool

	isCopy bool
	system *system
}

// Loss is a part of a command or of an environment that does not reach a program.
type Loss struct {
	Words     []value.Text
	Variables []Variable
	Why       string
}

// system is the state that the calls on one host or in one container share. Its fields are those of a Call.
type system struct {
	files      Files
	used       map[string]string
	unwritable int
}

func (s *system) add(files ...File) { s.files = s.files.with(files...) }

// use records that a script has read a variable. The calls that were made before keep their own map.
func (s *system) use(name, ignored string) {
	used := map[string]string{}
	maps.Copy(used, s.used)
	used[name] = ignored
	s.used = used
}

// Trace is what the command of a process does.
type Trace struct {
	// Calls has at least one call.
	Calls []Call
	// Unseen holds the lines that take variables from another file, Sourced those that may do so, and Unparsed those at
	// which a script begins that is not valid.
	Unseen, Sourced, Unparsed []int
	// Rest is text that may hold settings, but was not followed to a program. Edits may also change a file.
	Rest, Edits []value.Text

	images Images
	// units holds the units of systemd that a script writes.
	units []value.Text
}

// cutByCompose is the reason for Process.Cut.
const cutByCompose = "Compose ends a command at the first ; & | < or > outside quotes"

// Follow follows the command of a process through images, wrappers, shells and scripts. It runs nothing.
func Follow(p Process, images Images) Trace {
	t := Trace{images: images}
	own := &system{files: p.Files}
	t.start(p, own)
	for _, text := range slices.Clone(t.units) { // they start when the script has written all its files
		if service := unit("", text, own.files); service.OwnStart {
			t.start(service, own)
		} else {
			t.Edits = append(t.Edits, text)
		}
	}
	if len(t.Calls) == 0 {
		t.add(Call{Variables: p.Variables, Image: p.Image, system: own})
	}
	return t
}

// start adds the calls of a process.
func (t *Trace) start(p Process, own *system) {
	t.Unseen = append(t.Unseen, p.Unseen...)
	c := Call{
		Words: p.Command, Variables: p.Variables, Folder: p.Folder, Image: p.Image, Direct: p.OwnStart, system: own,
	}
	if len(p.Cut) > 0 {
		c.Losses = []Loss{{Words: p.Cut, Why: cutByCompose}}
	}
	if hasTag := strings.Contains(path.Base(c.Image), ":"); c.Image != "" && p.Tag != "" && !hasTag {
		c.Image += ":" + p.Tag
	}
	if p.InContainer {
		c = t.enter(c, p.Line, p.IsTemplated())
	}
	t.follow(c, 0)
}

// add adds a call that leads to no other.
func (t *Trace) add(c Call) {
	c.Files = c.system.files
	c.Used = c.system.used
	c.Unwritable = c.system.unwritable
	t.Calls = append(t.Calls, c)
}

var (
	shell      = regexp.MustCompile(`^(ba|a|da|z)?sh$`)
	scriptFlag = regexp.MustCompile(`^-[a-z]*c[a-z]*$`)
)

// maxDepth limits the scripts that start each other, and maxCalls the calls of one process.
const maxDepth, maxCalls = 8, 2000

// follow adds the calls that one call leads to.
func (t *Trace) follow(c Call, depth int) {
	c = c.unwrapped()
	if len(c.Words) == 0 {
		t.add(c)
		return
	}
	if depth > maxDepth || len(t.Calls) > maxCalls {
		t.Rest = append(t.Rest, c.Words...)
		return
	}
	program := path.Base(value.Clean(c.Words[0].Value))
	own := c.programFile()
	c.Hidden = own.Missing
	branch, isOfImage := c.script()
	words, startsContainer := c.containerWords()
	switch {
	case shell.MatchString(program):
		t.followShell(c, depth)
	case own.Value != "":
		c.system.add(File{Path: own.Path, Text: own.With("")}) // so it neither runs again nor counts as a file
		t.run(own.Text, c, c.Words[1:], depth+1)
	case isOfImage && !c.Hidden:
		t.follow(c.through(branch), depth+1)
	case strings.Contains(program, "entrypoint"): // by convention, such a script ends by starting its arguments
		if c.Hidden {
			t.Unseen = append(t.Unseen, own.Line)
		}
		c.Words = c.Words[1:]
		c.Direct = false
		c.Assumed = true
		t.follow(c, depth+1)
	case startsContainer:
		t.follow(t.contained(c, words), depth+1)
	default:
		t.add(c)
	}
}

// programFile returns the file that a call runs, or the missing folder that holds it, or else the zero File.
func (c Call) programFile() File {
	program := value.Clean(c.Words[0].Value)
	target := Resolve(c.Folder, program)
	isScript := path.Ext(program) != ""
	hasPath := strings.Contains(program, "/")
	f, isExact := c.system.files.Find(target)
	isInMissing := f.Missing && hasPath && f.Path != "/"
	if isExact && (hasPath || isScript) || isInMissing {
		return f
	}
	if mayBeAnywhere := !hasPath || !path.IsAbs(target); isScript && mayBeAnywhere {
		for _, f := range c.system.files {
			if !f.Unplaced && path.Base(f.Path) == path.Base(program) {
				return f
			}
		}
	}
	return File{}
}

// followShell follows sh -c SCRIPT or sh FILE.
func (t *Trace) followShell(c Call, depth int) {
	inline := false
	for i := 1; i < len(c.Words); i++ {
		switch word := c.Words[i].Value; {
		case strings.HasPrefix(word, "-"), word == "pipefail":
			inline = inline || scriptFlag.MatchString(word)
		case inline:
			arguments := c.Words[min(i+2, len(c.Words)):]
			if usesArguments.MatchString(word) {
				t.Rest = append(t.Rest, c.Words[i+1:]...)
			} else if i+1 < len(c.Words) {
				loss := Loss{Words: c.Words[i+1:], Why: "sh -c runs only the word after it"}
				c.Losses = append(slices.Clip(c.Losses), loss)
			}
			t.run(c.Words[i], c, arguments, depth+1)
			return
		default:
			c.Words = c.Words[i:]
			t.follow(c, depth+1)
			return
		}
	}
	t.add(c)
}

var usesArguments = regexp.MustCompile(`\$\{?[\d@*]`)
