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
// axis, it returns chosen. It writes to log which names it takes for settings.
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
	firstLog := log
	for _, s := range chosen {
		_, isFamily := s.Family()
		if s.IsImplied && (isFamily || fit.Skips(resolved.Description, s) != "") {
			unvaried = append(unvaried, s.Name)
			continue
		}
		if isFamily {
			return nil, fmt.Errorf("--vary cannot change %s, which is a family of runs; name a scenario", s.Name)
		}
		if len(all) > 0 {
			log = io.Discard
		}
		varied, err := a.expand(resolved, s, log)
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
	fmt.Fprintln(firstLog, leftOut)
	return all, nil
}

// target is an axis whose field has been found in a scenario. Its name is the one for titles and commands.
type target struct {
	axis
	field
}

// targets finds the field of each axis.
func (a Axes) targets(spec source.Resolved, s scenarios.Scenario, log io.Writer) (targets []target, _ error) {
	all := fieldsOf(s)
	anyWord := spec.Server.Is(system.AnyRegistry) // Consul, NATS and ZooKeeper have settings of one word
	for _, axis := range a.all {
		f, guessed, err := all.find(axis.name, anyWord)
		if err != nil {
			return nil, fmt.Errorf("--vary %s: %w", axis.name, err)
		}
		if guessed {
			fmt.Fprintf(log, "varying %s as a setting of the server\n", axis.name)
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

// expand returns a scenario for each combination. The values of the last axis change fastest.
func (a Axes) expand(spec source.Resolved, s scenarios.Scenario, log io.Writer) (all []scenarios.Scenario, _ error) {
	targets, err := a.targets(spec, s, log)
	if err != nil {
		return nil, err
	}
	study := s.Text() + spec.Slug()
	if spec.Settings != "" || s.Cluster.SettingsFile != "" {
		configured, _, _ := fit.Adapt(spec.Description, s) // each combination reports the error
		study += fmt.Sprint(configured.Cluster.Settings)
	}
	for _, t := range targets {
		study += "\n" + t.path
	}
	var fitted []scenarios.Scenario
	reasons := map[string]string{} // for what the system does not apply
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
			return nil, fmt.Errorf("--vary %s: %w", words.Truncated(variation.String(), 200), err)
		}
		for _, o := range omitted {
			reasons[o.What] = o.Why
		}
		all = append(all, edited)
		fitted = append(fitted, adapted)
	}
	for i, t := range targets {
		if one, other, same := t.sameValue(i, all); same {
			return nil, fmt.Errorf("--vary %s: %s and %s are the same value; remove one", t.name, one, other)
		}
		if one, other, same := t.sameValue(i, fitted); same {
			return nil, fmt.Errorf("--vary %s: %s and %s would make no difference: %s", t.name, one, other,
				cmp.Or(reasons[strings.TrimPrefix(t.path, settings)], "the system under test overrides this field"))
		}
	}
	return all, nil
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

// sameValue looks for two values of the target at a position that leave its field the same, whatever the value of the
// other target. varied has a scenario for each combination.
func (t target) sameValue(position int, varied []scenarios.Scenario) (one, other string, same bool) {
	stride := 1
	if position == 0 {
		stride = len(varied) / len(t.values)
	}
	results := make([][]any, len(t.values))
	for i, s := range varied {
		at := i / stride % len(t.values)
		results[at] = append(results[at], fieldsOf(s).valueAt(t.path))
	}
	for i, result := range results {
		if at := slices.IndexFunc(results[:i], func(r []any) bool { return reflect.DeepEqual(r, result) }); at >= 0 {
			return t.values[at], t.values[i], true
		}
	}
	return "", "", false
}
