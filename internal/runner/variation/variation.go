// Package variation implements --vary. It turns a scenario into one scenario for each combination of the values of one
// or two fields. These scenarios keep the name of the original, so that a seed draws the same choices in all of them.
// Their field Varied tells them apart.
package variation

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"muster/internal/runner/system"
	"muster/internal/runner/system/fit"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/vault"
	"muster/model/words"
	"muster/scenarios"
)

// Prepare is like open.Prepare, but returns each chosen scenario once for each combination of values. It refuses bad
// fields and values before it builds anything.
func (a Axes) Prepare(
	ctx context.Context, spec source.Spec, chosen []scenarios.Scenario, log io.Writer,
) (*open.System, []scenarios.Scenario, error) {
	chosen, err := a.Expand(spec, chosen, log)
	if err != nil {
		return nil, nil, err
	}
	return open.Prepare(ctx, spec, chosen, log)
}

// Expand returns each chosen scenario once for each combination of values, not yet fitted to the system. Without an
// axis, it returns chosen. It writes to log which names it takes for settings, and which releases it leaves out.
func (a Axes) Expand(spec source.Spec, chosen []scenarios.Scenario, log io.Writer) ([]scenarios.Scenario, error) {
	if !a.Given() {
		return chosen, nil
	}
	if err := spec.Check(source.Vary); err != nil {
		return nil, err
	}
	if len(chosen) == 0 {
		return nil, errors.New("--vary needs a SCENARIO: a file, or a name that muster scenarios lists")
	}
	resolved, err := spec.Resolve()
	if err != nil {
		return nil, err
	}
	var all []scenarios.Scenario
	var unvaried []string
	var notes []string
	for _, s := range chosen {
		_, isFamily := s.Family()
		if s.IsImplied && (isFamily || fit.Skips(resolved.Description, s) != "") {
			unvaried = append(unvaried, s.Name)
			continue
		}
		if isFamily {
			return nil, fmt.Errorf("--vary cannot change %s, which is a family of runs; name a scenario", s.Name)
		}
		varied, err := a.expand(resolved, s, func(note string) {
			if !slices.Contains(notes, note) {
				notes = append(notes, note)
				fmt.Fprintln(log, note)
			}
		})
		if err != nil && len(chosen) > 1 {
			return nil, fmt.Errorf("%s: %w", s.Name, err)
		} else if err != nil {
			return nil, err
		}
		all = append(all, varied...)
	}
	if len(unvaried) == 0 {
		return all, nil
	}
	leftOut := "--vary leaves out the families and what does not apply: " + strings.Join(unvaried, ", ")
	if len(all) == 0 {
		return nil, errors.New(leftOut + "; name a scenario")
	}
	fmt.Fprintln(log, leftOut)
	return all, nil
}

// target is an axis whose field has been found in a scenario. Its name is the one for titles and commands.
type target struct {
	axis
	field
}

// targets finds the field of each axis.
func (a Axes) targets(spec source.Resolved, s scenarios.Scenario, say func(string)) (targets []target, _ error) {
	all := fieldsOf(s)
	anyWord := spec.Server.Is(system.AnyRegistry) // Consul, NATS and ZooKeeper have settings of one word
	for _, axis := range a.all {
		f, guessed, err := all.find(axis.name, anyWord)
		if err != nil {
			return nil, fmt.Errorf("--vary %s: %w", axis.name, err)
		}
		if guessed {
			say("varying " + axis.name + " as a setting of the server")
		}
		if f.path == "load.protocol" && spec.Protocol != "" {
			return nil, fmt.Errorf("--vary %s cannot be combined with --protocol", axis.name)
		}
		for _, other := range targets {
			if within(f.path, other.path) || within(other.path, f.path) {
				return nil, fmt.Errorf("--vary %s and --vary %s set the same field; give all its values in one list",
					other.name, axis.name)
			}
		}
		axis.name = f.path
		if short, is := strings.CutPrefix(f.path, settings); is {
			if same, _, _ := all.find(short, anyWord); same.path == f.path {
				axis.name = short
			}
		}
		targets = append(targets, target{axis, f})
	}
	return targets, nil
}

// within reports whether a path is another, or below it. The dots in the name of a setting mean no nesting.
func within(path, other string) bool {
	return path == other || !strings.HasPrefix(other, settings) &&
		(strings.HasPrefix(path, other+".") || strings.HasPrefix(path, other+"["))
}

// yaml returns a value as a file would have it. A text needs no quotes on the command line, whatever it contains.
func (t target) yaml(value string) string {
	if t.value.Kind() == reflect.String && !strings.ContainsAny(value[:1], `"'`) {
		return strconv.Quote(value)
	}
	return value
}

// expand returns a scenario for each combination. The values of the last axis change fastest. Of the releases of Nacos
// that muster imitates in the same way, only the first stays.
func (a Axes) expand(spec source.Resolved, s scenarios.Scenario, say func(string)) ([]scenarios.Scenario, error) {
	targets, err := a.targets(spec, s, say)
	if err != nil {
		return nil, err
	}
	all, fitted, reasons, err := combine(spec, s, targets)
	if err != nil {
		return nil, err
	}
	for i, t := range targets {
		value := func(s scenarios.Scenario) any { return fieldsOf(s).valueAt(t.path) }
		if same := firstSame(t.groups(i, all, value)); same != nil {
			return nil, fmt.Errorf("--vary %s: %s and %s are the same value; remove one", t.name, same[0], same[1])
		}
		if t.path == fit.FieldNacosRelease && fitted[0].Cluster.AsNacos {
			continue
		}
		if same := firstSame(t.groups(i, fitted, value)); same != nil {
			return nil, fmt.Errorf("--vary %s: %s and %s would make no difference: %s", t.name, same[0], same[1],
				cmp.Or(reasons[strings.TrimPrefix(t.path, settings)], "the system under test overrides this field"))
		}
	}
	at := slices.IndexFunc(targets, func(t target) bool { return t.path == fit.FieldNacosRelease })
	if at < 0 {
		return all, nil
	}
	releases := targets[at].groups(at, fitted, func(s scenarios.Scenario) any { return fit.Imitation(s) })
	targets[at].values = nil
	for _, same := range releases {
		targets[at].values = append(targets[at].values, same[0])
		noDifference := "muster imitates no difference between Nacos " + words.ListOf(same)
		switch {
		case len(same) == len(all) && len(same) > 1:
			return nil, fmt.Errorf("--vary %s: %s, so there is nothing to compare; real ones may differ, so try "+
				"muster live --registry nacos@FOLDER", targets[at].name, noDifference)
		case len(same) > 1:
			say(noDifference + ", so --vary runs only " + same[0])
		}
	}
	all, _, _, err = combine(spec, s, targets)
	return all, err
}

// combine returns a scenario for each combination, as edited and as fitted. reasons has those for what the system does
// not apply.
func combine(
	spec source.Resolved, s scenarios.Scenario, targets []target,
) (all, fitted []scenarios.Scenario, reasons map[string]string, _ error) {
	study := s.Text() + spec.Slug()
	if spec.Settings != "" || s.Cluster.SettingsFile != "" {
		configured, _, _ := fit.Adapt(spec.Description, s) // each combination reports the error
		study += fmt.Sprint(configured.Cluster.Settings)
	}
	for _, t := range targets {
		study += "\n" + t.path
	}
	reasons = map[string]string{}
	for _, values := range combinations(targets) {
		edits := map[string]string{}
		for i, t := range targets {
			edits[t.path] = t.yaml(values[i].Text)
		}
		var adapted scenarios.Scenario
		var omitted []run.Omission
		edited, err := s.Edited(edits)
		variation := run.Variation{Study: fmt.Sprintf("%.6x", sha256.Sum256([]byte(study)))}
		for i, t := range targets {
			variation.Values = append(variation.Values, t.shown(values[i], edited, err == nil))
		}
		edited.Varied = variation
		if err == nil {
			adapted, omitted, err = fit.Adapt(spec.Description, edited)
		}
		if err != nil {
			return nil, nil, nil, fmt.Errorf("--vary %s: %w", words.Truncated(variation.String(), 200), err)
		}
		for _, o := range omitted {
			reasons[o.What] = o.Why
		}
		all = append(all, edited)
		fitted = append(fitted, adapted)
	}
	return all, fitted, reasons, nil
}

// shown returns a value without its secrets, which a valid edit of a scenario has hidden.
func (t target) shown(value run.Value, edited scenarios.Scenario, isValid bool) run.Value {
	if !strings.HasPrefix(t.path, "applications") || t.value.CanInt() || t.value.CanFloat() {
		return value
	}
	f, _, err := fieldsOf(edited).find(t.path, false)
	if !isValid || err != nil {
		value.Text = secret.Mark
	} else if text, _ := json.Marshal(f.value.Interface()); vault.Reference.Match(text) { // it is plain data
		value.Text = string(text)
		_ = json.Unmarshal(text, &value.Text) // a text needs no quotes
	}
	return value
}

// combinations returns all ways to choose one value of each target.
func combinations(targets []target) [][]run.Value {
	all := [][]run.Value{nil}
	for _, t := range targets {
		var longer [][]run.Value
		for _, values := range all {
			for _, text := range t.values {
				longer = append(longer, append(slices.Clip(values), run.Value{Field: t.name, Text: text}))
			}
		}
		all = longer
	}
	return all
}

// groups sorts the values of the target at a position into groups that give the same result, whatever the value of the
// other target. varied has a scenario for each combination.
func (t target) groups(position int, varied []scenarios.Scenario, result func(scenarios.Scenario) any) [][]string {
	stride := 1
	if position == 0 {
		stride = len(varied) / len(t.values)
	}
	results := make([][]any, len(t.values))
	for i, s := range varied {
		at := i / stride % len(t.values)
		results[at] = append(results[at], result(s))
	}
	groups := make([][]string, len(t.values))
	for i, value := range t.values {
		first := slices.IndexFunc(results[:i], func(r []any) bool { return reflect.DeepEqual(r, results[i]) })
		if first < 0 {
			first = i
		}
		groups[first] = append(groups[first], value)
	}
	return slices.DeleteFunc(groups, func(group []string) bool { return group == nil })
}

// firstSame returns the first group with several values, or nil.
func firstSame(groups [][]string) []string {
	for _, group := range groups {
		if len(group) > 1 {
			return group
		}
	}
	return nil
}
