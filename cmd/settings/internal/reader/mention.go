package reader

import (
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/cmd/settings/internal/value"
)

// mention is a line that has the name of a safe setting.
type mention struct {
	name string
	line int
}

// tailOf returns the end of a setting's name by which it is recognized in any spelling, such as "raftmultiplier". It
// returns "" for a name that other programs have too.
func tailOf(name string) string {
	const minLetters = 7
	isCommon := strings.HasPrefix(name, "server.") || strings.HasSuffix(name, "*")
	elements := strings.Split(name, ".")
	for i := len(elements) - 1; i >= 0 && !isCommon; i-- {
		tail := strings.Join(elements[i:], ".")
		if len(value.Words(tail)) > 1 && len(value.Squash(tail)) > minLetters {
			return value.Squash(tail)
		}
	}
	return ""
}

// mentionsIn returns the safe settings that some texts name in any way.
func (r *reader) mentionsIn(texts []value.Text) (found []mention) {
	if len(texts) > 0 && r.tails == nil {
		for _, name := range r.rules.Safe {
			r.tails = append(r.tails, tailOf(name))
		}
	}
	tails := r.tails
	for _, t := range texts {
		for i, line := range strings.Split(t.Value, "\n") {
			if line = strings.TrimSpace(line); strings.HasPrefix(line, "#") || strings.HasPrefix(line, "//") {
				continue
			}
			letters := value.Squash(line)
			matches := map[string]string{} // of the names with one tail, the line may have one in full
			for j, name := range r.rules.Safe {
				if tails[j] == "" || !strings.Contains(letters, tails[j]) {
					continue
				}
				if matches[tails[j]] == "" || strings.Contains(letters, value.Squash(name)) {
					matches[tails[j]] = name
				}
			}
			for j, name := range r.rules.Safe {
				if matches[tails[j]] == name {
					found = append(found, mention{name, t.LineOf(i + 1)})
				}
			}
		}
	}
	return found
}

// unread returns the safe settings that a view has in a form that muster does not read. This is what keeps a file from
// running on defaults in silence, whatever its form.
func (r *reader) unread(v *view) []mention {
	texts, read := slices.Clone(v.rest), map[string]bool{}
	for _, s := range v.settings {
		pattern := r.patternOf(s.taken.Name)
		switch {
		case pattern == "" && r.meant(s.taken.Name) == "":
			texts = append(texts, value.Text{Value: s.Name + "=" + s.Value, Line: s.line})
		case pattern != "" && !r.isSafe(s.taken.Name) && r.kind != deployment.Native:
			texts = append(texts, value.Text{Value: s.Value, Line: s.line}) // such as two assignments on one line
		}
		if pattern != "" && s.rank != imageDefault {
			read[value.Squash(s.taken.Name)] = true
		}
	}
	isRead := func(m mention) bool {
		tail := tailOf(m.name)
		for name := range read {
			if strings.HasSuffix(name, tail) {
				return true
			}
		}
		return false
	}
	return append(slices.DeleteFunc(r.mentionsIn(texts), isRead), r.mentionsIn(v.edits)...)
}

// traces returns all safe settings of a view, read or not.
func (r *reader) traces(v *view) (found []mention) {
	for _, s := range v.settings {
		if slices.Contains(r.rules.Safe, s.taken.Name) && s.rank != imageDefault {
			found = append(found, mention{s.taken.Name, s.line})
		}
	}
	return append(found, r.unread(v)...)
}
