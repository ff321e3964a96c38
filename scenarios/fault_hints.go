package scenarios

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"muster/model/document"
	"muster/model/run"
	"muster/model/spelling"
	"muster/model/words"
)

// This file tells the author of a wrong step what would be right. It suggests only what the step's own kind takes.

// faultKey describes a key of a step.
type faultKey struct {
	// example is a valid value. unit says how a value is read, where another name for the key may suggest otherwise.
	example, unit string
}

var faultKeys = map[string]faultKey{
	"at":                    {"15s", "the time from the start of the run"},
	"within":                {"2s", "the longest random delay of the step"},
	"for":                   {"40s", "how long the fault lasts"},
	"gap":                   {"20s", "the pause between two targets, which the fault then hits in turn"},
	"on":                    {"[leader]", ""},
	"sides":                 {"[[leader], [followers]]", "a list of sides, each a list of roles"},
	"offset":                {"5s", "how far the clock is set ahead, or back with a minus"},
	"drift_ppm":             {"100000", "in parts per million: 100000 is 10% fast"},
	"delay":                 {"200ms", "the time added each time; a link adds it in each direction"},
	"share":                 {"0.3", "a fraction from 0 to 1: 0.3 is 30%"},
	"rate_bytes_per_second": {"125000", "in bytes, not bits: 125000 is 1 Mbit/s"},
	"room_bytes":            {"0", "the space that stays free"},
	"bits":                  {"1", ""},
	"period":                {"10s", "a whole cycle, with the fault active for half of it"},
	"failpoint":             {"liveness/neverExpire", ""},
	"term":                  {"return(true)", ""},
	"site":                  {"store.go:88", ""},
	"call":                  {"sync", ""},
	"weight":                {"2", ""},
	"threshold":             {"0.5", ""},
}

// targetsKey returns the key under which a kind takes its targets.
func targetsKey(kind run.Fault) string {
	if slices.Contains([]run.Naming{run.NamesSides, run.NamesDirection, run.NamesLinks}, kind.Names) {
		return "sides"
	}
	return "on"
}

// keysOf returns the keys that have an effect on a fault of a kind. The first of them make up its usual form.
func keysOf(kind run.Fault) (usual, further []string) {
	usual = []string{"kind"}
	if kind.Names != run.NamesNobody {
		usual = append(usual, targetsKey(kind))
	}
	for _, parameter := range kind.Required {
		usual = append(usual, string(parameter))
	}
	if kind.Kind.Remedy() != "" {
		further = append(further, "for")
	}
	if takesGap(kind) {
		further = append(further, "gap")
	}
	for _, parameter := range kind.Optional {
		further = append(further, string(parameter))
	}
	if kind.Cuts() {
		further = append(further, "period", "port", "udp", "rejects")
	}
	if kind.Kind == run.KindCut {
		further = append(further, "half_open")
	}
	return usual, further
}

// formOf returns a valid fault of a kind, in YAML.
func formOf(kind run.Kind) string {
	fault := kind.Fault()
	special := map[string]string{"kind": string(kind)}
	switch {
	case kind == run.KindReplaceNode:
		special["sides"] = "[[n1], [n4]]"
	case kind == run.KindAddNode:
		special["on"] = "[n4]"
	case kind.OnlyLists():
		special["on"] = "[n3]"
	case kind.Has(run.FailsSends | run.AffectsMessages):
		special["call"] = SendCall
	case kind.Ends():
		special["on"] = "[victims]"
	case fault.Names == run.NamesClients:
		special["on"] = "[e1]"
	case kind.Needs(run.NeedsNames):
		special["on"] = "[clients]"
	}
	usual, _ := keysOf(fault)
	for i, key := range usual {
		usual[i] = key + ": " + cmp.Or(special[key], faultKeys[key].example)
	}
	return "{" + strings.Join(usual, ", ") + "}"
}

// withForm adds the usual form of a fault to the last of its mistakes in targets or parameters.
func withForm(f Fault, mistakes []partError) []partError {
	for i, mistake := range slices.Backward(mistakes) {
		key := strings.TrimPrefix(mistake.part, "fault.")
		if about, found := faultKeys[key]; found && key != "for" {
			unit := ""
			if about.unit != "" && key != "sides" {
				unit = fmt.Sprintf(" (%s is %s)", key, about.unit)
			}
			mistakes[i].error = fmt.Errorf("%w; the form is %s%s", mistake.error, formOf(f.Kind), unit)
			break
		}
	}
	return mistakes
}

// kindsLike returns a kind if it is known, or else the few that it may mean.
func kindsLike(kind run.Kind) (kinds []run.Kind) {
	if kind.Known() {
		return []run.Kind{kind}
	}
	var names []string
	for _, known := range run.Kinds() {
		if spelling.Letters(string(known)) == spelling.Letters(string(kind)) {
			return []run.Kind{known}
		}
		names = append(names, string(known))
	}
	names = spelling.Near(string(kind), names)
	if len(names) > 1 { // words such as latency also lead to the kind delay, which is about goroutines
		names = slices.DeleteFunc(names, func(name string) bool { return name == string(run.KindDelay) })
	}
	const few = 3
	if len(names) <= few {
		for _, name := range names {
			kinds = append(kinds, run.Kind(name))
		}
	}
	return kinds
}

// unknownKind returns the error for a kind that does not exist.
func unknownKind(kind run.Kind) error {
	if kind == "" {
		return fmt.Errorf("the fault has no kind; the form is %s", formOf(run.KindKill))
	}
	if strings.HasPrefix(string(kind), "rolling") {
		return fmt.Errorf("unknown kind of fault %q: for a rolling restart, give a fault a gap, as in "+
			"{kind: terminate, on: [n1, n2, n3], for: 5s, gap: 20s}", kind)
	}
	var names, forms []string
	for _, like := range kindsLike(kind) {
		names = append(names, string(like))
		forms = append(forms, formOf(like))
	}
	if len(forms) == 0 {
		return fmt.Errorf("unknown kind of fault %q: %s; `muster scenarios --faults` describes them", kind,
			spelling.Hint(kind, run.Kinds()))
	}
	return fmt.Errorf("unknown kind of fault %q: did you mean %s? The form is %s", kind,
		words.Either(names), words.Either(forms))
}

// stepPath matches the path of a step, or of its fault.
var stepPath = regexp.MustCompile(`^(?:\[\d+]\.)?plan\[\d+](\.fault)?$`)

// stepHint implements document.Document.Hint for steps and their faults.
func stepHint(path, key string, object document.Node) (hint, meant string) {
	parts := stepPath.FindStringSubmatch(path)
	isStep := parts != nil && parts[1] == ""
	ofStep := []string{"at", "within", "after_write", "fault"}
	if parts == nil || slices.Contains(ofStep, strings.ToLower(key)) {
		return "", "" // the decoder says where it belongs
	}
	value, written := object.Get(key), slices.Concat(object.Children, object.Get("fault").Children)
	kinds := kindsLike(writtenKind(written))
	var valid, missing []string
	for _, kind := range kinds {
		usual, further := keysOf(kind.Fault())
		valid, missing = appendNew(valid, slices.Concat(usual, further)...), appendNew(missing, usual...)
	}
	if len(kinds) == 0 {
		valid = []string{"kind", "on", "sides", "for"}
	}
	ends := []string{"from", "to", "source", "destination"}
	switch isEnd := slices.Contains(ends, strings.ToLower(key)); {
	case isEnd && !isDuration(value.Text) && slices.Contains(valid, "sides"):
		return "write both ends as sides, the sender first, as in sides: [[leader], [followers]]", ""
	case strings.EqualFold(key, "to") && isDuration(value.Text):
		return "write how long the fault lasts, not when it ends, as in for: 40s", ""
	case isStep && value.IsObject && len(spelling.Near(key, []string{"fault"})) > 0:
		return "did you mean fault?", "fault"
	}
	unfit := func(name string) bool {
		isWritten := slices.ContainsFunc(written, func(n document.Node) bool { return strings.EqualFold(n.Key, name) })
		return isWritten || !suits(name, value)
	}
	candidates := slices.Concat(valid, []string{"optional"})
	if isStep {
		candidates = append(candidates, "at", "within", "after_write")
	}
	found := spelling.Near(key, slices.DeleteFunc(candidates, unfit))
	// Any word for the one parameter that the fault lacks means that parameter.
	missing = slices.DeleteFunc(missing, func(key string) bool {
		return unfit(key) || key == "kind" || key == "on" || key == "sides"
	})
	if len(found) == 0 && len(missing) == 1 {
		found = missing
	}
	switch {
	case len(found) == 0 && len(kinds) == 1:
		return fmt.Sprintf("%s takes only %s; `muster scenarios --faults` describes the other kinds", kinds[0],
			words.ListOf(valid)), ""
	case len(found) == 0:
		return "a step has at and a fault, such as " + formOf(run.KindKill), ""
	case len(found) > 1:
		return fmt.Sprintf("did you mean %s?", words.Either(found)), ""
	case faultKeys[found[0]].unit != "":
		return fmt.Sprintf("did you mean %s? It is %s", found[0], faultKeys[found[0]].unit), found[0]
	}
	return fmt.Sprintf("did you mean %s?", found[0]), found[0]
}

// writtenKind returns the kind among the members of a step and of its fault, also under another word such as type.
func writtenKind(members []document.Node) (kind run.Kind) {
	for _, m := range members {
		switch {
		case m.Text == "":
		case strings.EqualFold(m.Key, "kind"), strings.EqualFold(m.Key, "fault"):
			return run.Kind(m.Text)
		case len(spelling.Near(m.Key, []string{"kind"})) > 0:
			kind = run.Kind(m.Text)
		}
	}
	return kind
}

// suits reports whether a value may be meant for a key: a time for a time, a number for a number, a word for a word.
func suits(key string, value document.Node) bool {
	isQuantity := func(text string) bool {
		return strings.IndexAny(strings.TrimLeft(text, "+-."), "0123456789") == 0
	}
	switch example := faultKeys[key].example; {
	case key == "on" || key == "sides":
		return !isDuration(value.Text) && !value.IsObject
	case value.IsList || value.IsObject:
		return false
	case key == "port":
		return isQuantity(value.Text) && !isDuration(value.Text)
	case isDuration(example):
		return isQuantity(value.Text) && !strings.ContainsAny(value.Text, "%") &&
			(isDuration(value.Text) || !strings.Contains(value.Text, "."))
	case isQuantity(example):
		return isQuantity(value.Text) && !isDuration(value.Text)
	}
	return !isQuantity(value.Text)
}

// isDuration reports whether a text is a duration with a unit.
func isDuration(text string) bool {
	_, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	return err == nil && text != "0"
}

// idleKeys returns the parameters that a fault sets, although its kind ignores them.
func (f Fault) idleKeys() (keys []string) {
	usual, further := keysOf(f.Kind.Fault())
	for key, isSet := range map[string]bool{
		"offset": f.Offset != 0, "drift_ppm": f.Drift != 0, "delay": f.Delay != 0, "share": f.Share != 0,
		"rate_bytes_per_second": f.Rate != 0, "room_bytes": f.Room != 0, "bits": f.Bits != 0,
		"failpoint": f.Failpoint != "", "term": f.Term != "",
	} {
		if isSet && f.Kind.Known() && !slices.Contains(usual, key) && !slices.Contains(further, key) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}

// usualFault returns the kind that most probably precedes a kind which undoes faults, or "".
func usualFault(remedy run.Kind) run.Kind {
	if remedy.HasOnly(run.Boots) { // somebody who writes only that means an orderly one
		return run.KindTerminate
	}
	for _, kind := range run.Kinds() {
		if kind.Remedy() == remedy {
			return kind
		}
	}
	return ""
}

// idleParameters names the parameters in a user's plan that their kinds ignore. Users have stored such files,
// so they cannot be refused.
func (s Scenario) idleParameters() (idle []run.Omission) {
	if s.IsBuiltIn() || s.IsReproducer() {
		return nil
	}
	for i, step := range s.WrittenPlan() {
		for _, key := range step.Fault.idleKeys() {
			idle = append(idle, run.Omission{
				Kind: run.NotApplied, What: fmt.Sprintf("%s of step %d", key, i+1),
				Why: fmt.Sprintf("%s takes no %s", step.Fault.Kind, key),
			})
		}
	}
	return idle
}
