package reader

import (
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/value"
	"muster/model/spelling"
	"muster/registries"
)

// mention is a line that has the name of a safe setting.
type mention struct {
	name string
	line int
}

// tail is the end of a setting's name by which it is recognized in any spelling. The zero tail is in no line.
type tail struct {
	// letters are those of spelling.Letters, such as "raftmultiplier".
	letters string
	// words is set if the letters are so few that they count only as whole words, such as " pre vote ".
	words string
}

// tailOf returns the tail of a name, or the zero tail for one that other programs have too.
func tailOf(name string) (t tail) {
	const minLetters = 7
	if strings.HasPrefix(name, "server.") || strings.HasSuffix(name, "*") {
		return tail{}
	}
	elements := strings.Split(name, ".")
	for i := len(elements) - 1; i >= 0; i-- {
		end := strings.Join(elements[i:], ".")
		if len(value.Words(end)) < 2 {
			continue
		}
		if len(spelling.Letters(end)) > minLetters {
			return tail{letters: spelling.Letters(end)}
		}
		t = tail{spelling.Letters(end), spaced(end)}
	}
	return t
}

// spaced returns the words of a text, with a space on both sides of each.
func spaced(text string) string { return " " + strings.Join(value.Words(text), " ") + " " }

// isIn reports whether a line has the tail. letters are those of the line.
func (t tail) isIn(line, letters string) bool {
	if t.letters == "" || !strings.Contains(letters, t.letters) {
		return false
	}
	if t.words == "" {
		return true
	}
	words := spaced(line)
	return strings.Contains(words, t.words) || strings.Contains(words, " "+t.letters+" ")
}

// namesIn returns the safe settings that a line names in any way, unless it is a comment.
func (r *reader) namesIn(line string) (names []string) {
	if line = strings.TrimSpace(line); strings.HasPrefix(line, "#") || strings.HasPrefix(line, "//") {
		return nil
	}
	if r.tails == nil {
		for _, name := range r.rules.Safe {
			r.tails = append(r.tails, tailOf(name))
		}
	}
	letters := spelling.Letters(line)
	matches := map[tail]string{} // of the names with one tail, the line may have one in full
	for i, name := range r.rules.Safe {
		if !r.tails[i].isIn(line, letters) {
			continue
		}
		if matches[r.tails[i]] == "" || strings.Contains(letters, spelling.Letters(name)) {
			matches[r.tails[i]] = name
		}
	}
	for i, name := range r.rules.Safe {
		if matches[r.tails[i]] == name {
			names = append(names, name)
		}
	}
	return names
}

// mentionsIn returns the safe settings that some texts name, apart from the lines that only repeat a value of read.
func (r *reader) mentionsIn(texts []value.Text, read readValues) (found []mention) {
	for _, t := range texts {
		for i, line := range strings.Split(t.Value, "\n") {
			for _, name := range r.namesIn(line) {
				if !read.isRepeated(name, line) {
					found = append(found, mention{name, t.LineOf(i + 1)})
				}
			}
		}
	}
	return found
}

// readValues holds the words of the values that a view has for each setting, by the letters of its name.
type readValues map[string]map[string]bool

// of returns the values of the settings that have the tail of a name.
func (read readValues) of(name string) (all []map[string]bool) {
	letters := tailOf(name).letters
	for other, values := range read {
		if strings.HasSuffix(other, letters) {
			all = append(all, values)
		}
	}
	return all
}

var valueWord = regexp.MustCompile(`[\w.+]+`)

// isRepeated reports whether a line has a value that was read for a setting, as the variable that holds a flag does.
func (read readValues) isRepeated(name, line string) bool {
	words := valueWord.FindAllString(line, -1)
	if !slices.Contains(words, "false") {
		words = append(words, "true") // a switch needs no value
	}
	return slices.ContainsFunc(read.of(name), func(values map[string]bool) bool {
		return slices.ContainsFunc(words, func(word string) bool { return values[word] })
	})
}

// unread returns the safe settings that a view has in a form that muster does not read. This is what keeps a file from
// running on defaults in silence, whatever its form. strays are the unknown variables and flags that resemble a setting
// which is read, but have another value.
func (r *reader) unread(v *view) (found []mention, strays []setting) {
	texts, read := slices.Clone(v.rest), readValues{}
	var unknown []setting
	for _, s := range v.settings {
		pattern := r.patternOf(s.taken.Name)
		switch {
		case pattern == "" && r.meant(s.taken.Name) == "":
			unknown = append(unknown, s)
		case pattern != "" && !r.isSafe(s.taken.Name) && r.kind != deployment.Native:
			texts = append(texts, value.Text{Value: s.Value, Line: s.line}) // such as two assignments on one line
		}
		if letters := spelling.Letters(s.taken.Name); pattern != "" && !s.isOfImage() {
			if read[letters] == nil {
				read[letters] = map[string]bool{}
			}
			for _, word := range valueWord.FindAllString(s.Value, -1) {
				read[letters][word] = true
			}
		}
	}
	for _, s := range unknown {
		for line := range strings.SplitSeq(s.Name+"="+s.Value, "\n") {
			for _, name := range r.namesIn(line) {
				switch {
				case len(read.of(name)) == 0:
					found = append(found, mention{name, s.line})
				case s.rank != inFile && !read.isRepeated(name, line):
					strays = append(strays, setting{taken: r.strayOf(name, s), line: s.line})
				}
			}
		}
	}
	return slices.Concat(found, r.mentionsIn(texts, read), r.mentionsIn(v.edits, nil)), strays
}

// strayOf returns what may be shown of an unknown setting that resembles a safe one.
func (r *reader) strayOf(name string, s setting) registries.Taken {
	if sensitive.MatchString(s.Name) {
		return registries.Taken{Name: name}
	}
	return registries.Taken{Name: name, Value: s.Value}
}

// traces returns all safe settings of a view, read or not.
func (r *reader) traces(v *view) (found []mention) {
	for _, s := range v.settings {
		if slices.Contains(r.rules.Safe, s.taken.Name) && !s.isOfImage() {
			found = append(found, mention{s.taken.Name, s.line})
		}
	}
	for _, unused := range v.unused {
		found = append(found, r.mentionsIn(unused.texts, nil)...)
	}
	unread, _ := r.unread(v)
	return append(found, unread...)
}
