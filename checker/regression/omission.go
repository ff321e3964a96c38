package regression

import (
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
)

// The reasons for which one build's scenarios, properties or figures are not compared.
const (
	OnlyInBase    = "only the base's runs have them"
	OnlyInChanged = "only the changed build's runs have them"
)

// Omission names the cases, properties or figures that were not compared for one reason.
type Omission struct {
	Why   string
	Names []string
}

// Omit records that something was not compared. why continues "Not compared, because".
func (r *Report) Omit(why, name string) {
	at := slices.IndexFunc(r.Omissions, func(o Omission) bool { return o.Why == why })
	if at < 0 {
		r.Omissions = append(r.Omissions, Omission{why, []string{name}})
	} else if o := &r.Omissions[at]; !slices.Contains(o.Names, name) {
		o.Names = append(o.Names, name)
	}
}

// Sentence gives the reason and at most maxNames names.
func (o Omission) Sentence(maxNames int) string {
	names := slices.Sorted(slices.Values(o.Names))
	if len(names) > maxNames {
		names = append(names[:maxNames], fmt.Sprintf("and %d more", len(names)-maxNames))
	}
	return fmt.Sprintf("Not compared, because %s: %s.", o.Why, strings.Join(names, ", "))
}

// Family returns a short name for a figure that was not compared: "beat_*" if no figure of that kind of call was, or
// "beat_latency_*" if no latency was. Otherwise it returns the figure's name.
func Family(figure string, compared []string) string {
	for _, kind := range facts.Kinds {
		for _, prefix := range []string{string(kind) + "_", string(kind) + "_latency_"} {
			member := func(name string) bool { return strings.HasPrefix(name, prefix) }
			if member(figure) && !slices.ContainsFunc(compared, member) {
				return prefix + "*"
			}
		}
	}
	return figure
}

// TestedNothing returns the reason for leaving out a case whose runs say nothing about the system.
func TestedNothing(why string) string { return "its runs have tested nothing (" + why + ")" }
