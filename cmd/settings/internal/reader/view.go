package reader

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// view is what one start of a process would give to the server, if it is the server.
type view struct {
	process  *deployment.Process
	evidence evidence
	call     deployment.Call
	// choice tells apart the views of one call with the releases that its image may be.
	choice int
	// settings are in the order in which they override each other.
	settings []setting
	// gaps are where it takes settings from outside the file. asides holds the lines of mounts that hardly ever do.
	gaps   []gap
	asides []int
	// unreadMounts holds the lines that mount settings at which the server does not look.
	unreadMounts []int
	// sharesFolder is set if another container can write into one of its folders.
	sharesFolder bool
	// rest is text that may hold settings in a form that is not read. edits is such text in other commands of a script,
	// which may change a setting that is read.
	rest, edits []value.Text
	// unused is such text that does not reach the server.
	unused []unusedText
	// err is why the server would not start, or that of a file that it would read.
	err error
}

// unusedText is text that the server ignores for one reason.
type unusedText struct {
	texts []value.Text
	why   string
}

// evidence is how certain it is that a process is the server.
type evidence int

const (
	none evidence = iota
	// assumed is for a file that does not say what it is for, such as one of variables.
	assumed
	byName
	byProgram
)

// setting is one place where a file sets a value.
type setting struct {
	registries.Given
	// taken is what the server makes of it. The reader adds its own reasons to Ignored.
	taken registries.Taken
	line  int
	rank  rank
	// doubt is why the value cannot be known, as value.Doubt says it.
	doubt string
	// advice says how to remove a doubt, unless writing a plain value does.
	advice string
	// defaulted is set if the value is the default of a variable.
	defaulted bool
	// assumption is what else muster assumes in taking it, or "".
	assumption string
	// document is the part of a file that it is in, if any.
	document *part
}

// isOfImage reports whether a setting comes from the image, and not from the file.
func (s setting) isOfImage() bool { return s.line == 0 }

// rank orders the places of settings. A higher one overrides a lower one.
type rank int

const (
	imageDefault rank = iota
	modeDefault
	chartValue
	inFile
	inVariable
	inProperty
	inSpringJSON
	inFlag
	inFragment
)

// values returns the value that wins for each name, unless nothing is known of it.
func (v *view) values() map[string]string {
	values := map[string]string{}
	for _, s := range v.settings {
		if s.taken.Ignored == "" && !value.Opaque(s.Value) {
			values[s.taken.Name] = s.taken.Value
		}
	}
	return values
}

// filler matches the words that may follow the server's name in the name of its image or service.
var filler = regexp.MustCompile(`^(v?\d+|[a-c]|server|node|peer|member|cluster|service|registry|standalone|master|` +
	`slave|leader|follower|primary|secondary|bootstrap|agent|enterprise|amd|arm|one|two|three|ha|prod|dev|test)$`)

var number = regexp.MustCompile(`\d+`)

// named reports whether a name is the server's, such as quay.io/coreos/etcd:v3, my-etcd or etcd2, but not etcd-backup.
func (r *reader) named(name string) bool {
	words := value.Words(number.ReplaceAllString(path.Base(repositoryOf(name)), "-$0-"))
	for len(words) > 0 && filler.MatchString(words[len(words)-1]) {
		words = words[:len(words)-1]
	}
	return len(words) > 0 && slices.Contains(r.launch.Names, words[len(words)-1])
}

// commonTool matches the commands that keep a container busy with something other than its server.
var commonTool = regexp.MustCompile(`(^|/)(sleep|tail|curl|wget|echo|true|cat|nc|chown|chmod|cp|mkdir|(ba|a)?sh)$`)

// viewsWith returns a view for each call of the server in a process. If there is none, an unknown script may make it.
func (r *reader) viewsWith(p *deployment.Process, images deployment.Images) (views []*view) {
	const maxStarts = 20
	trace := deployment.Follow(*p, images)
	isStart := func(c deployment.Call) bool {
		isContainer := !p.InContainer && r.named(c.Image) && !r.doesOtherJob(c)
		return r.startsServer(c) || isContainer
	}
	var starts []deployment.Call
	var hidden []int
	edits := trace.Edits
	hasStart := slices.ContainsFunc(trace.Calls, isStart)
	for i, c := range trace.Calls {
		if !hasStart && i < len(trace.Calls)-1 { // any of the calls may lead to the server
			for _, v := range c.Variables {
				trace.Rest = append(trace.Rest, v.With(v.Name+"="+v.Value))
			}
		}
		switch isLast := i == len(trace.Calls)-1; {
		case isStart(c), isLast && !hasStart:
			starts = append(starts, c)
		case c.Hidden:
			hidden = append(hidden, c.Words[0].Line)
			fallthrough
		case len(c.Words) > 0 && !harmless.MatchString(c.Words[0].Value):
			edits = append(edits, c.Words...)
		}
	}
	for _, c := range starts[:min(len(starts), maxStarts)] {
		v := &view{process: p, call: c, rest: slices.Clone(trace.Rest), edits: edits}
		v.addGap(otherFile, trace.Unseen...)
		v.addGap(possibleFile, slices.Concat(trace.Sourced, hidden)...)
		v.addGap(invalidScript, trace.Unparsed...)
		g := gatherer{reader: r, view: v, call: c, explicit: r.startsServer(c)}
		g.gather()
		v.evidence = r.evidenceOf(v, g.explicit)
		views = append(views, v)
	}
	return views
}

// harmless matches the programs that change no setting, whatever file they name.
var harmless = regexp.MustCompile(`^(chown|chmod|mkdir|ls|test|\[)$`)

// doesOtherJob reports whether a call that does not name the server's program names a tool.
func (r *reader) doesOtherJob(c deployment.Call) bool {
	words := cleanWords(c)
	usesCommonTool := len(words) > 0 && commonTool.MatchString(words[0])
	return usesCommonTool || slices.ContainsFunc(words[:min(2, len(words))], r.isTool)
}

// startsServer reports whether a call names the server's program.
func (r *reader) startsServer(c deployment.Call) bool {
	words := cleanWords(c)
	if len(words) == 0 {
		return false
	}
	if isJava(words[0]) {
		return slices.ContainsFunc(words, r.launch.Program.MatchString)
	}
	next := strings.Join(words[1:min(2, len(words))], "")
	lacksSubcommand := r.launch.Subcommand != "" && next != r.launch.Subcommand
	return r.launch.Program.MatchString(words[0]) && !lacksSubcommand && !r.isTool(next)
}

// runsOtherProgram reports whether a call names a program, and that is neither the server nor a script of its images.
func (r *reader) runsOtherProgram(c deployment.Call) bool {
	words := cleanWords(c)
	if len(words) == 0 || r.startsServer(c) {
		return false
	}
	isArgument := strings.HasPrefix(words[0], "-") || words[0] == r.launch.Subcommand
	return !isArgument && !r.isScriptOfImage(words[0])
}

func (r *reader) isTool(word string) bool {
	return r.launch.Tools != nil && r.launch.Tools.MatchString(word)
}

func cleanWords(c deployment.Call) (words []string) {
	for _, word := range c.Words {
		words = append(words, value.Clean(word.Value))
	}
	return words
}

func isJava(program string) bool { return path.Base(program) == "java" }

// evidenceOf returns how certain it is that a call is the server's. explicit is set if it names the server's program.
func (r *reader) evidenceOf(v *view, explicit bool) evidence {
	p, c := v.process, v.call
	switch {
	case p.Auxiliary:
		return none
	case explicit:
		return byProgram
	case r.doesOtherJob(c) && r.kind != deployment.Script:
		return none
	case r.named(c.Image):
		return byProgram
	case slices.ContainsFunc(p.Names, r.named), !p.Partial && r.serves(v):
		return byName
	case p.Partial && c.Image == "", p.Partial && r.serves(v):
		return assumed
	}
	return none
}

// sortByRank puts the settings into the order in which they override each other.
func (r *reader) sortByRank(settings []setting) {
	order := func(s setting) rank {
		if r.launch.FileWins && s.rank > inFile {
			return s.rank - inFragment - 1
		}
		return s.rank
	}
	slices.SortStableFunc(settings, func(a, b setting) int { return cmp.Compare(order(a), order(b)) })
}
