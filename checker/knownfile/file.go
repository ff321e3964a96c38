// Package knownfile reads the file of --known, offers entries for it, and counts what they have accepted. Package
// checker decides which incidents match.
package knownfile

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"muster/checker"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/document"
	"muster/model/run"
	"muster/model/spelling"
)

// maxFailures limits the entries of a file.
const maxFailures = 1000

// fullVersion matches a version such as 3.6.18 or v3.7.0-alpha.0.
var fullVersion = regexp.MustCompile(`^v?\d+\.\d+\.\d+(-[\w.-]+)?$`)

// Read reads and checks a file. One without entries is valid. Errors name the file, the line and the column.
//
// If there is no such file, a path such as "nats@2.15.2" stands for the failures that muster knows of that release.
func Read(path string) ([]run.KnownFailure, error) {
	if _, err := os.Stat(path); err != nil {
		if failures := ForRelease(path); len(failures) > 0 {
			if name, version, _ := strings.Cut(path, "@"); !fullVersion.MatchString(version) {
				return nil, fmt.Errorf("%s is neither a file nor a release; write %s@X.Y.Z", path, name)
			}
			return failures, nil
		}
	}
	d, err := document.ReadFile(path)
	if errors.Is(err, document.ErrEmpty) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	failures, err := decode(d)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return failures, nil
}

func decode(d *document.Document) (failures []run.KnownFailure, _ error) {
	if !d.IsList() {
		d.Errorf("", `must be a list of known failures; begin each with "- name: …"`)
		return nil, d.Err()
	}
	if err := d.Decode(&failures); err != nil {
		return nil, err
	}
	if len(failures) > maxFailures {
		d.Errorf("", "may have at most %d entries, got %d", maxFailures, len(failures))
		return nil, d.Err()
	}
	named := map[string]bool{}
	for n, f := range failures {
		entry := fmt.Sprintf("[%d].", n)
		switch {
		case strings.TrimSpace(f.Name) == "":
			d.Errorf(entry+"name", "is required; give the failure a short name, such as slow-rejoin")
		case named[f.Name]:
			d.Errorf(entry+"name", "must differ from the names of earlier entries, got %q again", f.Name)
		}
		named[f.Name] = true
		check(d, entry, f)
	}
	return failures, d.Err()
}

// check records the mistakes of one entry. entry begins the paths of its fields.
func check(d *document.Document, entry string, f run.KnownFailure) {
	if strings.TrimSpace(f.Reason) == "" {
		d.Errorf(entry+"reason", "is required; say why the failure is accepted, or where its bug is tracked")
	}
	if f.Kind == "" {
		d.Errorf(entry+"kind", "is required; write wrong, stuck or late, as the failure is labelled")
	} else {
		checkChoice(d, entry+"kind", f.Kind, string(verdict.Wrong), string(verdict.Stuck), string(verdict.Late))
	}
	if len(f.Properties) == 0 {
		d.Errorf(entry+"properties", "is required; list what the failure violates, such as [durable]")
	}
	for n, name := range f.Properties {
		switch at, property := fmt.Sprintf("%sproperties[%d]", entry, n), verdict.Property(name); {
		case measure.ImpactMeaning(property) != "":
			d.Errorf(at, "%s is an objective; to accept more, raise its limit in the scenario", name)
		case !slices.Contains(checker.Properties, property):
			d.Errorf(at, "unknown property %q; %s", name, spelling.Hint(property, checker.Properties))
		case f.Subject == "" && (property == verdict.Asserted || property == verdict.Unblocked):
			d.Errorf(at, "%s needs a subject; copy the entry from the report of a failing run", name)
		}
	}
	checkFaults(d, entry+"after", f.After)
	checkSymptoms(d, entry+"symptoms", f.Symptoms)
	if d.Has(entry + "since") {
		checkSince(d, entry+"since", f.Since)
	}
	if f.MaxNodes != nil && *f.MaxNodes < 0 {
		d.Errorf(entry+"max_nodes", "must be 0 or more, got %d", *f.MaxNodes)
	}
	checkText(d, entry+"logged", f.Logged, "a node's log")
	if f.Disk != "" {
		checkChoice(d, entry+"disk", f.Disk, "ext4", "common", "strict")
	}
	if d.Has(entry+"at_most") && f.AtMost <= 0 {
		d.Errorf(entry+"at_most", "must be positive, such as 60s, got %v; leave it out for no limit", f.AtMost)
	}
}

// checkSymptoms records the mistakes in the list of symptoms at a path.
func checkSymptoms(d *document.Document, path string, names []string) {
	if d.Has(path) && len(names) == 0 {
		d.Errorf(path, "must list what the failure shows, such as [stale-read]")
	}
	for n, name := range names {
		if symptom := verdict.Symptom(name); !slices.Contains(verdict.Symptoms, symptom) {
			d.Errorf(fmt.Sprintf("%s[%d]", path, n), "unknown symptom %q; %s", name,
				spelling.Hint(symptom, verdict.Symptoms))
		}
	}
}

// checkSince records the mistakes in the required fault at a path.
func checkSince(d *document.Document, path string, since run.EarlierFault) {
	checkFaults(d, path+".faults", since.Faults)
	if len(since.Faults) == 0 || since.AtLeast < 0 {
		d.Errorf(path, "needs faults and no negative time, as in {faults: [isolate], at_least: 30s}")
	}
	if since.Within != nil && *since.Within < 0 {
		d.Errorf(path+".within", "must be 0s or more, got %v; leave it out for no limit", *since.Within)
	}
	checkChoice(d, path+".on", since.On, run.OnLeader, run.OnFollower)
	checkChoice(d, path+".shown_by", since.ShownBy, run.ShownByTargets, run.ShownByOthers, run.ShownByDependents)
	checkText(d, path+".logged", since.Logged, "a node's log")
	checkText(d, path+".lost", since.Lost, "a fault's losses in plan.json")
}

// checkChoice records a mistake if the optional value at a path is none of some words.
func checkChoice(d *document.Document, path, value string, choices ...string) {
	if last := len(choices) - 1; d.Has(path) && !slices.Contains(choices, value) {
		d.Errorf(path, "must be %s or %s, got %q", strings.Join(choices[:last], ", "), choices[last], value)
	}
}

// checkText records a mistake if the optional text at a path cannot be a part of a line of its source.
func checkText(d *document.Document, path, text, source string) {
	if d.Has(path) && (strings.TrimSpace(text) == "" || strings.Contains(text, "\n")) {
		d.Errorf(path, "must be a part of one line of %s, got %q", source, text)
	}
}

// checkFaults records the mistakes in the list of faults at a path.
func checkFaults(d *document.Document, path string, kinds []run.Kind) {
	harmful := slices.DeleteFunc(run.Kinds(), func(kind run.Kind) bool { return !run.Injection{Kind: kind}.Harms() })
	for n, kind := range kinds {
		switch at := fmt.Sprintf("%s[%d]", path, n); {
		case !kind.Known():
			d.Errorf(at, "unknown kind of fault %q; %s", kind, spelling.Hint(kind, harmful))
		case !slices.Contains(harmful, kind):
			d.Errorf(at, "%s only ends or prepares a fault; name the fault itself, such as isolate or crash", kind)
		}
	}
}
