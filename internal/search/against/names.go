package against

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"muster/checker/facts"
	"muster/model/run"
	"muster/scenarios"
)

// name identifies the case in the report and in the names of files.
func (c *candidate) name() string { return cmp.Or(c.label, c.scenario.Name) }

// labelAmong gives a case from a search a name that none of the other cases has. It leaves other cases as they are.
func (c *candidate) labelAmong(others []*candidate) {
	if !facts.IsSearched(c.scenario.Name) {
		return
	}
	faults := faultsOf(c.scenario.Plan)
	isTaken := func(other *candidate) bool { return other != c && other.name() == c.label }
	c.label = faults
	for number := 2; slices.ContainsFunc(others, isTaken); number++ {
		c.label = fmt.Sprintf("%s-%d", faults, number)
	}
}

// maxNamedFaults limits the kinds of fault in a name.
const maxNamedFaults = 3

// faultsOf names the first kinds of fault in a plan, without the steps that end them: "isolate+clock-jump".
func faultsOf(plan scenarios.Plan) string {
	var names []string
	for _, kind := range slices.DeleteFunc(plan.Kinds(), run.Kind.Ends) {
		names = append(names, string(kind))
	}
	if len(names) > maxNamedFaults {
		names = append(names[:maxNamedFaults], "more")
	}
	return cmp.Or(strings.Join(names, "+"), "no-faults")
}
