package opening

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/account"
	"muster/checker/facts"
	"muster/model/words"
)

// Clocks says whether each path behaved differently from a run with right clocks, without a full stop.
func Clocks(c account.Clocks) string {
	var clauses []string
	isConclusive := c.Alone >= 2*facts.LongOutage || c.Beside == 0
	if isConclusive || c.ExceededAlone || slices.ContainsFunc(c.Paths, account.ClockEffect.Differs) {
		clauses = append(clauses, whileAlone(c))
	}
	switch {
	case c.Beside == 0:
	case c.ExceededBeside:
		clauses = append(clauses, "around other faults, they may have done harm")
	default:
		clauses = append(clauses, "around other faults, any effect stayed within the usual bounds")
	}
	return strings.Join(clauses, "; ")
}

// whileAlone words what happened while only clocks were wrong.
func whileAlone(c account.Clocks) string {
	var unchanged, changed []string
	for _, e := range c.Paths {
		name := cmp.Or(e.Path.Name(), "clients")
		if e.Differs() {
			changed = append(changed, fmt.Sprintf("%s (%s)", name, differences(e)))
		} else {
			unchanged = append(unchanged, name)
		}
	}
	text := "made a difference to " + words.ListOf(changed)
	switch {
	case len(changed) == 0 && c.ExceededAlone:
		text = "may have done harm, although no call failed and no list was late"
	case len(changed) == 0:
		text = "made no difference to " + words.Either(unchanged)
	case len(unchanged) > 0:
		text += ", but none to " + words.Either(unchanged)
	}
	if c.Beside > 0 {
		return "alone they " + text
	}
	return "they " + text
}

func differences(e account.ClockEffect) string {
	var all []string
	if f := e.Flawed; f != nil {
		all = append(all, fmt.Sprintf("%s for up to %s", flawedInstances(*f), Length(f.Whole)))
	}
	if e.Elections > 0 {
		all = append(all, "lost its leader "+words.Plural(e.Elections, "time", "times"))
	}
	if e.Troubled > 0 {
		all = append(all, words.Counted(e.Troubled, "call")+" failed or slow")
	}
	return strings.Join(all, ", ")
}
