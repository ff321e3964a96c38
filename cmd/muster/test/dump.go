package test

import (
	"regexp"
	"slices"
	"strings"

	"muster/model/words"
	"muster/sim/machine"
)

// dump holds the goroutines whose stacks a test has printed.
type dump []goroutine

type goroutine struct {
	heading, state string
	// indent precedes each line, if the test has logged the stack.
	indent string
	frames []frame
}

// frame holds the two lines of a call in a stack trace.
type frame struct{ call, position string }

var (
	// headingLine matches the heading of a stack from the runtime, from sim.Machine.Stacks, or from goleak, which lists
	// its stacks in brackets. The state is captured without the time that the goroutine has waited.
	headingLine = regexp.MustCompile(
		`^(\s*)(?:\[|` + hostName + `: )?(goroutine \d+ (?:gp=.* |and \d+ more )?\[([^,]*).*\]:|` +
			`Goroutine \d+ in state ([^,]*).*, with .* on top of the stack:)$`)
	positionLine = regexp.MustCompile(`^\s+(\S.*):\d+( \+0x\w+)?( fp=.*)?$`)
	elidedLine   = regexp.MustCompile(`^\s*\.\.\..* frames elided\.\.\.$`)
	// addresses matches what differs between goroutines that are in the same place.
	addresses = regexp.MustCompile(`\([^()]*\)$| in goroutine \d+$| \+0x\w+( fp=.*)?$`)
)

// cutDump removes the stack traces from the output of a test and its failed subtests, and returns them.
func cutDump(t *Test) (d dump) {
	var kept []Item
	line := func(i int) string {
		if i >= len(t.Output) || t.Output[i].Attribute != "" {
			return ""
		}
		return t.Output[i].Text
	}
	for i := 0; i < len(t.Output); i++ {
		if sub := t.Output[i].Subtest; sub != nil && sub.Status == Fail {
			d = append(d, cutDump(sub)...)
		}
		heading := headingLine.FindStringSubmatch(line(i))
		if heading == nil || !positionLine.MatchString(line(i+2)) {
			kept = append(kept, t.Output[i])
			continue
		}
		if last := len(kept) - 1; last >= 0 && kept[last].Subtest == nil && strings.TrimSpace(kept[last].Text) == "" {
			kept = kept[:last]
		}
		g := goroutine{indent: heading[1], heading: heading[2], state: heading[3] + heading[4]}
		for {
			if elidedLine.MatchString(line(i + 1)) {
				g.frames, i = append(g.frames, frame{call: line(i + 1)}), i+1
			}
			if strings.TrimSpace(line(i+1)) == "" || !positionLine.MatchString(line(i+2)) {
				break
			}
			g.frames, i = append(g.frames, frame{line(i + 1), line(i + 2)}), i+2
		}
		d = append(d, g)
		if heading[4] != "" && strings.TrimSpace(line(i+1)) == "]" {
			i++
		}
	}
	t.Output = kept
	return d
}

// A short dump has at most maxGoroutines stacks of maxFrames calls.
const maxGoroutines, maxFrames = 5, 4

// lines returns the dump, either whole or shortened to the first few distinct stacks in the user's code.
func (d dump) lines(whole bool) (lines []string) {
	shown := d
	if !whole {
		shown = d.shortened()
	}
	for _, g := range shown {
		lines = append(lines, "", g.heading)
		for _, f := range g.frames {
			lines = append(lines, strings.TrimPrefix(f.call, g.indent))
			if f.position != "" {
				lines = append(lines, strings.TrimPrefix(f.position, g.indent))
			}
		}
	}
	if !whole && len(d) > 0 {
		others := ""
		if n := len(d) - len(shown); n > 0 {
			others = ", and " + words.Counted(n, "other goroutine")
		}
		lines = append(lines, "    muster: with -v, the repeat command prints the whole stacks"+others)
	}
	return lines
}

func (d dump) shortened() (short dump) {
	for _, g := range d {
		if g = g.reduced(frame.ofProgram); len(g.frames) > 0 && !slices.ContainsFunc(short, g.resembles) {
			short = append(short, g)
		}
	}
	if len(short) == 0 && len(d) > 0 {
		return dump{d[0].reduced(func(frame) bool { return true })}
	}
	return short[:min(len(short), maxGoroutines)]
}

// reduced returns the goroutine with the first few frames that keep accepts, without addresses.
func (g goroutine) reduced(keep func(frame) bool) goroutine {
	var frames []frame
	for _, f := range g.frames {
		if keep(f) {
			frames = append(frames,
				frame{addresses.ReplaceAllString(f.call, ""), addresses.ReplaceAllString(f.position, "")})
		}
	}
	if len(frames) > maxFrames { // the outermost frame says which test or goroutine it is
		frames = append(frames[:maxFrames-1], frame{call: "..."}, frames[len(frames)-1])
	}
	g.frames = frames
	return g
}

func (g goroutine) resembles(other goroutine) bool {
	return g.state == other.state && slices.Equal(g.frames, other.frames)
}

// ofProgram reports whether the call is outside the standard library and the generated main function.
func (f frame) ofProgram() bool {
	position := positionLine.FindStringSubmatch(f.position)
	return position != nil && position[1] != "_testmain.go" && !machine.Frame{File: position[1]}.Standard()
}
