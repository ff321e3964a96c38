package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/facts"
	"muster/checker/verdict"
	"muster/model/applaunch"
	"muster/model/document"
	"muster/model/spelling"
	"muster/model/text"
)

// unreserved holds the names that the catalog has gained since the first release with scenario files. Users' files may
// have them already, so add each new one here.
var unreserved = []string{
	"members-port-closed", "raft-port-closed", "unlisted-node",
	"faults-at-calls", "first-answers", "standing-one-way-cut", "standing-skew", "routine-operations",
	"follower-isolated", "drift-then-partition",
}

// ReadFile reads a scenario, or a list of them, in the format of `muster scenarios --json`. The file is YAML, or JSON
// with optional comments and trailing commas; see package document. A duration may be written "at": "15s" instead of
// "at_ns": 15000000000.
//
// A file needs only a plan, a draw or a load. Unless it sets all of name, claim, profiles, cluster.nodes, load.timeout,
// lasts and expect, the fields that it omits get defaults; see also [Scenario.Scheduled].
//
// Names must differ from the catalog's, so that runs and figures are not mixed up. Errors name the line, the column and
// the field.
func ReadFile(path string) ([]Scenario, error) {
	written, err := text.ReadAtMost(path, document.MaxSize)
	if err != nil {
		return nil, fmt.Errorf("scenario: %w", err)
	}
	found, err := decodeFile(path, written)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return found, nil
}

// exampleHint follows errors about a file without scenarios.
const exampleHint = "`muster scenarios --json leader-isolated` prints an example"

// planHint shows the least that a scenario needs.
const planHint = `a plan is enough, such as "plan": [{"at": "15s", "fault": {"kind": "kill", "on": ["leader"]}}]`

// forAll reports whether a condition holds for each item.
func forAll[T any](items []T, holds func(T) bool) bool {
	return !slices.ContainsFunc(items, func(item T) bool { return !holds(item) })
}

// decodeFile decodes and validates the scenarios in a file's text.
func decodeFile(path string, written []byte) ([]Scenario, error) {
	d, err := document.Parse(path, written)
	if errors.Is(err, document.ErrEmpty) {
		return nil, fmt.Errorf("%w; %s", err, exampleHint)
	} else if err != nil {
		return nil, err
	}
	return decodeDocument(path, d, nil)
}

// decodeDocument decodes and validates the scenarios of the file at path. An empty path stands for the catalog,
// whose scenarios pass through retime before they are validated.
func decodeDocument(path string, d *document.Document, retime func(*Scenario)) (found []Scenario, err error) {
	// The checks below also run after an error, so that one message has all mistakes.
	d.Hint = stepHint
	if d.IsList() {
		err = d.Decode(&found)
	} else {
		found = make([]Scenario, 1)
		err = d.Decode(&found[0])
	}
	if len(found) == 0 {
		return nil, cmp.Or(err, errors.New("the file has no scenarios; "+exampleHint))
	}
	inCatalog, named := map[string]bool{}, map[string]bool{}
	for _, s := range bareCatalog() {
		inCatalog[s.Name] = path != "" && !slices.Contains(unreserved, s.Name)
	}
	errs := 0
	for i := 0; i < len(found) && errs <= maxProblems; i++ {
		s, within := &found[i], ""
		s.File = path
		s.SharesFile = path != "" && len(found) > 1
		s.Plan.replaceMachineNames()
		if d.IsList() {
			within = fmt.Sprintf("[%d].", i)
		}
		refused := func(field string) bool { return d.Refused(within + field) }
		report := func(field string, err error) {
			if errs++; errs <= maxProblems {
				d.Errorf(within+field, "%w", err)
			}
		}
		complain := func(field, format string, arguments ...any) {
			if !refused(field) {
				report(field, fmt.Errorf(format, arguments...))
			}
		}
		given := func(field string) bool { return d.Has(within+field) && !refused(field) }
		if refused("cluster.zones") { // most other checks depend on them
			continue
		}
		isComplete := forAll(completing, given)
		if !isComplete {
			if err == nil && !slices.ContainsFunc([]string{"plan", "draw", "load", "applications"}, given) {
				d.Errorf(strings.TrimSuffix(within, "."), "the scenario has no plan, draw or load; %s", planHint)
				errs++
				continue
			}
			if !given("name") && d.IsList() {
				s.Name = defaultName(path, i+1)
			} else if !given("name") {
				s.Name = defaultName(path, 0)
			}
		}
		if beyond := s.derive(given, isComplete); len(beyond) > 0 { // the other checks need what it derives
			for _, p := range beyond {
				report(p.field, p.err)
			}
			continue
		}
		if retime != nil && path == "" {
			retime(s)
		}
		s.locateApplications(path)
		s.Applications = applaunch.Hide(s.Applications)
		s.Cluster.resolveSettings(path)
		if s.CopyOf != "" && path != "" {
			if err := s.compareWithOriginal(); err != nil {
				complain("copy_of", "%w", err)
			}
		}
		wrong := s.writtenProblems(given)
		if len(wrong) == 0 && err == nil {
			wrong = slices.Concat(s.sizeProblems(), s.idleUndo(), s.lateTimes(given))
		}
		for _, p := range wrong {
			if !refused(p.cause()) {
				report(p.field, p.err)
			}
		}
		for j, client := range s.Load.Scripted {
			if all := s.Cluster.Nodes + s.Cluster.Spares; max(client.Node, client.Owner) > all {
				complain(fmt.Sprintf("load.scripted[%d]", j), "node and owner must be at most %d, the number of nodes "+
					"and spares, got %d and %d", all, client.Node, client.Owner)
			}
		}
		for j, property := range s.Ignore {
			if errs <= maxProblems && !slices.Contains(verdict.Ignorable, property) {
				complain(fmt.Sprintf("ignore[%d]", j), "%q cannot be ignored: %s", property,
					spelling.Hint(property, verdict.Ignorable))
			}
		}
		for j, condition := range s.Sometimes {
			if known := checker.Conditions(); errs <= maxProblems && !slices.Contains(known, condition) {
				complain(fmt.Sprintf("sometimes[%d]", j), "unknown condition %q: %s",
					condition, spelling.Hint(condition, known))
			}
		}
		switch ofInstances := s.expectsOfInstances(); {
		case s.Load.Store == "":
		case s.HasDefaults():
			complain("load.store", "it has no defaults; remove it, or edit a complete file that muster explore saved")
		case len(ofInstances) > 0:
			complain("load.store", "its clients cannot show %s; remove that expectation or this field", ofInstances[0])
		}
		switch {
		case inCatalog[s.Name]:
			complain("name", "the catalog already has a scenario named %s; choose another name", s.Name)
		case named[s.Name]:
			complain("name", "two scenarios are named %s; names must be unique", s.Name)
		}
		named[s.Name] = true
	}
	if errs > maxProblems {
		return nil, errors.Join(d.Err(), errors.New("and more errors"))
	}
	if err := d.Err(); err != nil {
		return nil, err
	}
	return found, nil
}

// derive gives a decoded scenario the steps of its Fault.For and, unless it is complete, its defaults. It stops at the
// first limits that are exceeded, because sums of times beyond them could overflow.
func (s *Scenario) derive(given func(field string) bool, isComplete bool) []problem {
	if beyond := s.limitProblems(); len(beyond) > 0 {
		return beyond
	}
	if wrong := slices.Concat(s.sumUpZones(given, isComplete), s.gapProblems(given)); len(wrong) > 0 {
		return wrong
	}
	if slices.ContainsFunc(s.Plan, func(step Step) bool { return step.Fault.For != 0 }) {
		s.writtenPlan = s.Plan
		s.Plan = s.inTurns().expanded()
	}
	if beyond := s.limitProblems(); len(beyond) > 0 {
		return beyond
	}
	s.Load = s.Load.Migrated()
	if !isComplete {
		s.writtenBounds = slices.DeleteFunc(facts.BoundNames(), func(name string) bool {
			return !given("bounds." + name)
		})
		s.fillDefaults(given)
	}
	isWritten := func(key string) bool { return given("load.steady_calls." + key) }
	isOff := isWritten("interval") && s.Load.SteadyCalls.Interval == 0
	isWhole := isComplete && isWritten("interval") && isWritten("hold") // as muster prints them
	if given("load.steady_calls") && !isOff && !isWhole {
		*s = s.WithSteadyCalls(s.Load.SteadyCalls)
		s.open.fixedSteady = fixedSteady{
			isWritten("roaming_interval"), isWritten("subscribers"), isWritten("deaths"), isWritten("lease"),
			isWritten("servers"),
		}
	}
	*s = s.Scheduled(OwnNode())
	if longest := time.Duration(longestRun); s.Lasts > longest {
		return []problem{{"lasts", fmt.Errorf("the file's times and bounds need a run of %s, but the longest run "+
			"lasts %s; shorten them", inDays(s.Lasts), inDays(longest))}}
	}
	return s.limitProblems()
}

// writtenProblems is like problems, but counts the steps as the scenario's file has them. given reports whether the
// file sets a field.
func (s Scenario) writtenProblems(given func(field string) bool) []problem {
	written := s.WrittenPlan()
	expanded := s
	hasFor := func(step int) bool { return given(fmt.Sprintf("plan[%d].fault.for", step)) }
	s.Plan = written.withoutFor()
	wrong := slices.Concat(s.problems(), written.forProblems(s.Lasts, hasFor))
	for i, step := range written {
		if err := step.Fault.validateAddresses(); err != nil {
			wrong = append(wrong, problem{fmt.Sprintf("plan[%d].fault", i), fmt.Errorf("step %d: %w", i+1, err)})
		}
		for _, key := range step.Fault.idleKeys() {
			// Stored files may have such a key, so only a step in a newer form can be refused.
			if hasFor(i) || given(fmt.Sprintf("plan[%d].%s", i, key)) {
				wrong = append(wrong, problem{fmt.Sprintf("plan[%d].fault.%s", i, key), fmt.Errorf(
					"step %d: %s takes no %s; the form is %s", i+1, step.Fault.Kind, key, formOf(step.Fault.Kind))})
			}
		}
	}
	if len(wrong) == 0 && s.writtenPlan != nil {
		return expanded.problems()
	}
	// The defaults of the load follow from the other fields, and so do their mistakes.
	isOfDefault := func(p problem) bool {
		return s.HasDefaults() && strings.HasPrefix(p.field, "load.") && !given(p.field)
	}
	if !forAll(wrong, isOfDefault) {
		return slices.DeleteFunc(wrong, isOfDefault)
	}
	return wrong
}

// locateApplications makes the relative paths in the applications' commands begin at the file at path, if there is one.
// A case that muster has saved on another computer names a folder that is missing here. Its paths then begin at the
// working directory.
func (s *Scenario) locateApplications(path string) {
	a := &s.Applications
	s.open.applications = a.Any() && path != ""
	switch _, missing := os.Stat(a.Folder); {
	case path == "" || a.Provider+a.Consumer == "":
		return
	case !filepath.IsAbs(a.Folder):
		a.Folder = filepath.Join(filepath.Dir(path), a.Folder)
	case missing != nil:
		a.Folder = "."
	}
	if absolute, err := filepath.Abs(a.Folder); err == nil {
		a.Folder = absolute
	}
}
