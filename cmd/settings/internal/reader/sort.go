package reader

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/cmd/settings/internal/deployment"
	"muster/internal/runner/system/source/settingsfile"
	"muster/model/spelling"
	"muster/registries"
)

// sortServers fills the file with the settings on which all views of the server agree.
func (r *reader) sortServers(servers []*view) error {
	var each []map[string]setting
	all := map[string]setting{}
	for _, v := range servers {
		if v.err != nil {
			return v.err
		}
		winners, err := r.sortView(v)
		if err != nil {
			return err
		}
		each = append(each, winners)
		maps.Copy(all, winners)
	}
	differsByRelease := func(i int, name string) bool {
		for j, v := range servers {
			isSameServer := v.process == servers[i].process && v.choice != servers[i].choice
			if isSameServer && each[j][name].taken.Value != each[i][name].taken.Value {
				return true
			}
		}
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(all)) {
		s := all[name]
		for i, winners := range each {
			other := winners[name]
			switch v := servers[i]; {
			case other.taken.Value == s.taken.Value:
				s.assumption = cmp.Or(s.assumption, other.assumption)
			case differsByRelease(i, name):
				r.undecide(name, s.line, "counts only in some builds of the image, and the tag does not say which runs",
					nameOwnFile)
			default:
				r.undecide(name, 0, fmt.Sprintf("differs among the servers: it is %s, but %s",
					describe(s, v), describe(other, v)), writePlain)
			}
		}
		if _, open := r.undecided[name]; !open {
			r.apply(s)
		}
	}
	if len(r.file.Safe) == 0 && slices.ContainsFunc(servers, func(v *view) bool { return v.call.Assumed }) {
		put(&r.notes.unchecked, trustsDefaults, "the server's defaults")
	}
	runsAsKnown := r.kind == deployment.Native && len(r.file.Safe) > 0
	for name, c := range r.undecided {
		if c.line > 0 {
			name = placed(name, c.line)
		}
		if runsAsKnown {
			r.notes.add("it "+c.predicate+"; write the value in cluster.settings", name)
		} else {
			r.file.Undecided[c.name] = settingsfile.Doubt{What: name, Why: c.predicate, Advice: c.advice}
		}
	}
	return nil
}

// cause is why a setting has no known value. Its line is 0 if it has several.
type cause struct {
	mention
	predicate, advice string
}

// describe returns the value and the place of a setting that has won, or says that a view lacks it.
func describe(s setting, v *view) string {
	switch {
	case s.taken.Value == "":
		return fmt.Sprintf("not set for the server at line %d", v.process.Line)
	case s.isOfImage():
		return s.taken.Value + " by an image's default"
	}
	return fmt.Sprintf("%s at line %d", s.taken.Value, s.line)
}

// undecide records the first cause for which a setting has no known value.
func (r *reader) undecide(name string, line int, predicate, advice string) {
	if _, recorded := r.undecided[name]; !recorded {
		r.undecided[name] = cause{mention{name, line}, predicate, advice}
	}
}

func (r *reader) apply(s setting) {
	name := s.taken.Name
	r.file.Safe[name] = s.taken.Value
	if s.isOfImage() {
		r.file.OfImage = append(r.file.OfImage, name)
	} else {
		name = placed(name, s.line)
	}
	if s.defaulted {
		put(&r.notes.unchecked, takesDefault, name)
	}
	if s.assumption != "" {
		put(&r.notes.unchecked, s.assumption, name)
	}
}

func placed(what string, line int) string { return fmt.Sprintf("%s of line %d", what, line) }

// sortView notes what becomes of the settings of a view, and returns the safe ones that win, by name.
func (r *reader) sortView(v *view) (map[string]setting, error) {
	winners := map[string]setting{}
	var safe []setting
	for _, s := range v.settings {
		if !r.sortOut(s) {
			continue
		}
		safe = append(safe, s)
		if s.taken.Ignored == "" {
			winners[s.taken.Name] = s
		}
	}
	for _, s := range safe {
		winner := winners[s.taken.Name]
		isParsed := s.Source == registries.FromFlag && s.taken.Refused != "" // even if a later flag overrides it
		if s == winner || isParsed {
			if err := r.check(s); err != nil {
				return nil, err
			}
		} else if !s.isOfImage() && s.Value != "" && s.Value != winner.Value {
			overridden := fmt.Sprintf("line %d overrides it", winner.line)
			if winner.isOfImage() {
				overridden = "the image's own file overrides it"
			}
			r.notes.add(cmp.Or(s.taken.Ignored, overridden), r.shown(s))
		}
	}
	maps.DeleteFunc(winners, func(_ string, s setting) bool { return s.doubt != "" || s.taken.Value == "" })
	for _, unused := range v.unused {
		for _, m := range r.mentionsIn(unused.texts, nil) {
			r.notes.add(unused.why, placed(m.name, m.line))
		}
	}
	unread, strays := r.unread(v)
	advice := nameOwnFile
	if r.kind == deployment.Values {
		advice = "name the output of helm template"
	}
	for _, m := range unread {
		r.undecide(m.name, m.line, "seems to be set, but not in a way that muster can follow to "+r.name, advice)
	}
	for _, s := range strays {
		r.notes.add("muster cannot follow it to "+r.name+", and takes the setting from another line", r.shown(s))
	}
	return winners, nil
}

// check fails if the server would not start with a setting. It records one whose value cannot be known.
func (r *reader) check(s setting) error {
	switch {
	case s.doubt != "":
		r.undecide(s.taken.Name, s.line, s.doubt, cmp.Or(s.advice, writePlain))
	case s.taken.Refused != "":
		return fmt.Errorf("line %d: %s", s.line, s.taken.Refused)
	case s.taken.Value != "" && !r.isPlain(s.taken.Value):
		return fmt.Errorf("line %d: the value of %s must be a number, a duration or one of the server's words, "+
			"without quotes or a comment", s.line, s.taken.Name)
	}
	return nil
}

// shown returns a safe setting that is not applied, with its value if that is plain.
func (r *reader) shown(s setting) string {
	what := s.taken.Name
	if spelling.Letters(s.Name) == spelling.Letters(what) && len(s.Name) <= 2*len(what) && isName(s.Name) {
		what = s.Name
	}
	if text := cmp.Or(s.taken.Value, s.Value); r.isPlain(text) {
		what += "=" + text
	}
	return placed(what, s.line)
}

// isName reports whether a text has only the characters of names.
func isName(text string) bool {
	const allowed = "abcdefghijklmnopqrstuvwxyz0123456789._-"
	return !strings.ContainsFunc(strings.ToLower(text), func(r rune) bool { return !strings.ContainsRune(allowed, r) })
}

// sortOut notes a setting that cannot be passed on whatever overrides it, and reports whether it is a safe one instead.
func (r *reader) sortOut(s setting) bool {
	name := s.taken.Name
	pattern := r.patternOf(name)
	if pattern != "" && !s.isOfImage() {
		r.recognized[pattern] = true
	}
	isUnset := s.Value == "" || s.isOfImage()
	switch topic, why := r.rules.Replaced[pattern], r.rules.Unused[pattern]; {
	case topic+why != "" && isUnset:
	case topic != "":
		put(&r.notes.topics, topic, pattern)
	case why != "":
		r.notes.add(why, pattern)
	case pattern == name && name != "":
		return true
	case s.Source == registries.FromVariable && whyOrdinary(s.Name) != "":
		r.notes.add(whyOrdinary(s.Name), s.Name)
	case r.meant(name) != "" && isName(name):
		r.misspelt++
		r.notes.add("muster does not know it; did you mean "+r.meant(name)+"?", placed(name, s.line))
	case pattern != "" && r.passesBelowPrefix(s, pattern):
		return true
	default:
		r.notes.addLine(unknown, s.line)
	}
	return false
}

// passesBelowPrefix reports whether a setting that the driver knows only by a safe prefix may be passed on.
func (r *reader) passesBelowPrefix(s setting, pattern string) bool {
	name, text := s.taken.Name, s.taken.Value
	mayBeScalar := scalar.MatchString(text) || s.doubt != "" || text == ""
	if !mayBeScalar || !wellFormed.MatchString(name) || sensitive.MatchString(name) {
		return false
	}
	isTruth := text == "true" || text == "false"
	if !isTruth && !namesQuantity(strings.TrimPrefix(name, strings.TrimSuffix(pattern, "*"))) {
		return false
	}
	_, err := registries.Assess(r.registry, registries.Tuning{Settings: map[string]string{name: text}})
	return err == nil
}

// noteOthers notes the safe settings of what is not the server, and returns them.
func (r *reader) noteOthers(others, servers []*view) (found []mention) {
	reasons := map[mention]string{}
	for _, v := range others {
		for _, m := range r.traces(v) {
			found = append(found, m)
			reasons[m] = cmp.Or(v.process.Idle, notServer)
			if v.process.IsTemplated() {
				reasons[m] = cmp.Or(v.process.Idle, unknownKey)
			}
		}
	}
	mayBePrepared := false
	own := map[mention]bool{} // containers may take their variables and files from one place
	for _, v := range servers {
		if v.sharesFolder && len(v.gaps) > 0 {
			mayBePrepared = true
		}
		for _, m := range r.traces(v) {
			own[m] = true
		}
	}
	for _, m := range found {
		switch {
		case own[m]:
		case mayBePrepared:
			r.undecide(m.name, m.line, "is given to another container, which may write the server's file", nameOwnFile)
		default:
			r.notes.add(reasons[m], placed(m.name, m.line))
		}
	}
	return found
}
