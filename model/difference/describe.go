package difference

import (
	"cmp"
	"encoding/json"
	"fmt"
	"strings"

	"muster/model"
	"muster/model/api"
	"muster/model/words"
)

// MaxSide limits the description of one side, in characters.
const MaxSide = 160

// Sides describes the first of each side's records, and the part in which their contents differ.
func Sides(base, changed []model.Record) (was, is string) {
	summary := func(records []model.Record) string {
		if len(records) == 0 {
			return "nothing more"
		}
		return fmt.Sprintf("at %v, %s (%s)", records[0].T, request(records[0]), records[0].Phase)
	}
	was, is = summary(base), summary(changed)
	if len(base) > 0 && len(changed) > 0 && request(base[0]) == request(changed[0]) {
		if a, differs := contrast(base[0], changed[0]); differs {
			was, is = was+": "+a.Base, is+": "+a.Changed
		}
	}
	return was, is
}

// contrast returns the kind and both sides of the first difference in the content of two records.
func contrast(was, is model.Record) (a Answer, differs bool) {
	if sameContent(was, is) {
		return a, false
	}
	was, is = content(was), content(is)
	var change string
	switch failed, fails := hasFailed(was), hasFailed(is); {
	case !failed && fails:
		change, a.Base, a.Changed = "is a failure", gist(was), gist(is)
	case failed && !fails:
		change, a.Base, a.Changed = "is no longer a failure", gist(was), gist(is)
	case failed && gist(was) != gist(is):
		change, a.Base, a.Changed = "is another failure", gist(was), gist(is)
	default:
		change, a.Base, a.Changed = otherInstance(was.Instances, is.Instances)
		if change == "" {
			var field string
			field, a.Base, a.Changed = otherField(was, is)
			change = "differs in " + field
		}
	}
	a.Kind, a.contents = subject(was)+" "+change, [2]string{a.Base, a.Changed}
	a.Base, a.Changed = Focused(a.Base, a.Changed)
	a.Base, a.Changed = words.Elided(a.Base, MaxSide), words.Elided(a.Changed, MaxSide)
	return a, true
}

// Focused cuts off the common beginning of two long texts, so that their first difference comes well before MaxSide.
func Focused(base, changed string) (_, _ string) {
	const context = MaxSide / 4
	was, is, same := []rune(base), []rune(changed), 0
	for same < min(len(was), len(is)) && was[same] == is[same] {
		same++
	}
	if max(len(was), len(is)) > MaxSide && same > context {
		return "…" + string(was[same-context:]), "…" + string(is[same-context:])
	}
	return base, changed
}

func hasFailed(r model.Record) bool {
	return r.Phase == model.Fail || r.Phase == model.Unknown || r.Call == model.ClientUnserved
}

// otherInstance describes the first difference between two sorted lists. change is empty if there is none.
func otherInstance(was, is []model.Instance) (change, base, changed string) {
	at := 0
	for at < min(len(was), len(is)) && was[at].Key() == is[at].Key() {
		at++
	}
	// sides describes a list that has an instance at that index, and one that has it less often.
	sides := func(longer, shorter []model.Instance) (with, without string) {
		with, without = words.Counted(len(longer), "instance"), words.Counted(len(shorter), "instance")
		address := longer[at].Address()
		if at > 0 && longer[at-1].Key() == longer[at].Key() {
			return with + ", with " + address + " twice", without
		}
		return with + ", with " + address, without + ", without " + address
	}
	switch {
	case at < len(was) && (at == len(is) || byKey(was[at], is[at]) < 0):
		base, changed = sides(was, is)
		return "lacks " + anInstance(was[at]), base, changed
	case at < len(is):
		changed, base = sides(is, was)
		return "has " + anInstance(is[at]) + " that the base lacks", base, changed
	}
	for i := range was {
		if field, base, changed := otherField(was[i], is[i]); field != "" {
			name := was[i].Address() + " has "
			return fmt.Sprintf("differs in %s of %s", field, anInstance(was[i])), name + base, name + changed
		}
	}
	return "", "", ""
}

func anInstance(i model.Instance) string {
	if i.Ephemeral {
		return "an ephemeral instance"
	}
	return "a persistent instance"
}

// generic returns a value as JSON's maps and slices. Numbers keep all their digits.
func generic(value any) (decoded any) {
	text, _ := json.Marshal(value) // it came from a history
	_ = api.DecodeSteps(text, &decoded)
	return decoded
}

// otherField returns the quoted name of the first field that differs, and both sides as "path value". The name is
// empty if the values are equal. It does not descend into metadata, whose keys are the user's.
func otherField(was, is any) (field, base, changed string) {
	for _, f := range (Rules{Whole: "metadata"}).Fields("", generic(was), generic(is)) {
		show := func(value any) string {
			text, _ := json.Marshal(value) // it was decoded from JSON
			return f.Path + " " + string(text)
		}
		if show(f.Base) == show(f.Changed) {
			continue // null on one side, and absent on the other
		}
		// A long list would hide its differing element behind the limit on the length.
		a, _ := f.Base.([]any)
		b, _ := f.Changed.([]any)
		for same := 1; same <= min(len(a), len(b)) && show(a[same-1]) == show(b[same-1]); same++ {
			base, f.Base, f.Changed = fmt.Sprintf("after %d equal, ", same), a[same:], b[same:]
		}
		return fmt.Sprintf("%q", f.Path), base + show(f.Base), base + show(f.Changed)
	}
	return "", "", ""
}

// subject names a kind of answer: "a list".
func subject(r model.Record) string {
	switch r.Call {
	case model.Query, model.Observe, model.Select, model.NodeListed:
		return "a list"
	case model.ConsumerListed:
		return "a consumer's list"
	case model.Pushed:
		return "a push"
	case model.Watched:
		return "a watch event"
	case model.ClientUnserved:
		return "an error of a connection or subscription"
	}
	name, article := callName(r.Call), "a "
	if strings.IndexAny(name, "aeiou") == 0 {
		article = "an "
	}
	return "the answer to " + article + name + " request"
}

func callName(call model.Call) string {
	switch call {
	case model.Query, model.Observe, model.Select, model.NodeListed, model.ConsumerListed:
		return "list"
	case model.Pushed:
		return "subscription to"
	case model.Watched:
		return "watch"
	case model.ClientUnserved:
		return "connection or subscription"
	case model.Heartbeat:
		return "heartbeat"
	case model.ProbeWrite:
		return string(model.Register)
	}
	return string(call)
}

// request describes an invocation, or what an event answers: "e1 at n2: register 10.1.0.1:8080 in orders".
func request(r model.Record) string {
	text := r.Client
	if r.Node != "" && r.Phase != model.Event { // which node pushes is part of the answer
		text += " at " + r.Node
	}
	text += ": " + callName(r.Call)
	if r.Instance != nil {
		text += " " + r.Instance.Address() + " in"
	}
	if r.Service != (model.Service{}) {
		text += " " + r.Service.String()
	}
	if r.Data != nil && r.Phase != model.Event {
		text += " " + cmp.Or(r.Data.Key, r.Data.Store)
	}
	return strings.TrimSpace(text)
}

// gist summarizes a response or an event.
func gist(r model.Record) string {
	var parts []string
	switch r.Phase {
	case model.OK:
		parts = append(parts, "success")
	case model.Fail:
		parts = append(parts, "failure")
	case model.Unknown:
		parts = append(parts, "unknown outcome")
	}
	if r.Instances != nil {
		parts = append(parts, words.Counted(len(r.Instances), "instance"))
	}
	if ofProviders := r.Call == model.NodeListed || r.Call == model.ConsumerListed; ofProviders && r.Error == "" {
		parts = append(parts, cmp.Or(words.ListOf(r.Names), "no provider"))
	}
	if r.Data != nil && r.Data.Entries != nil {
		parts = append(parts, words.Plural(len(r.Data.Entries), "entry", "entries"))
	}
	if r.Status != 0 && hasFailed(r) {
		parts = append(parts, fmt.Sprint("status ", r.Status))
	}
	if r.Error != "" {
		parts = append(parts, r.Error)
	}
	return words.Elided(cmp.Or(strings.Join(parts, ", "), "an event"), MaxSide)
}
