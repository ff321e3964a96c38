package reports

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/registries/checkout"
)

// Result is the summary of one run.
type Result struct {
	Folder run.Folder
	Run    run.Run
	// Verdicts has those on objectives first, and then the order of checker.Properties. An expected property that was
	// not judged is Undecided.
	Verdicts []verdict.Verdict
	Figures  measure.Figures
	// Judged is false for a run without verdicts.json.
	Judged bool
	// Omitted is what the scenario asked for and the run left out, including the faults that were skipped.
	Omitted []run.Omission
	// Tally is set if the run stands for a family.
	Tally *run.Tally
}

// ReadResult reads a run folder's summary.
func ReadResult(folder run.Folder) (Result, error) {
	r, err := folder.ReadRun()
	if errors.Is(err, fs.ErrNotExist) {
		return Result{}, fmt.Errorf("%s is not a run folder: it has no %s", folder, run.RunFile)
	}
	if err != nil {
		return Result{}, fmt.Errorf("reading a run: %w", err)
	}
	if r.Ending().Kind == run.Unfinished { // its command still lacks the stage's flags, such as --target
		r.Replay = ""
	}
	judged, err := checker.ReadJudged(folder)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return Result{}, err
	}
	result := Result{
		Folder: folder, Run: r, Judged: err == nil,
		Verdicts: completed(r, judged.Verdicts), Figures: judged.Figures,
	}
	if result.Omitted, err = readOmitted(folder, judged.Verdicts); err != nil {
		return Result{}, fmt.Errorf("reading what a run left out: %w", err)
	}
	result.Omitted = append(result.Omitted, notableChanges(r.Changes, result.hasObjectives())...)
	result.Tally, err = folder.ReadTally()
	return result.asFamily(), err
}

// withFigures returns the result with figures, even if nobody has judged the run. That needs the whole history.
func (r Result) withFigures() Result {
	if r.Folder == "" || r.Figures.Format != 0 {
		return r
	}
	if in, _, err := checker.ReadInput(r.Folder); err == nil { // otherwise the page says what is missing
		r.Figures = checker.Measure(in)
	}
	return r
}

// ReadResults reads the summaries of many run folders. The error names every folder that cannot be read.
func ReadResults(folders []run.Folder) ([]Result, error) {
	var results []Result
	var failed []error
	for _, folder := range folders {
		result, err := ReadResult(folder)
		if err != nil {
			failed = append(failed, err)
			continue
		}
		results = append(results, result)
	}
	return results, errors.Join(failed...)
}

// ReadIntactResults is like ReadResults, but also refuses the sealed runs that are damaged or edited.
func ReadIntactResults(folders []run.Folder) ([]Result, error) {
	results, err := ReadResults(folders)
	var intact []Result
	for _, r := range results {
		if damage := r.Folder.IntactIfSealed(r.Run); damage != nil {
			err = errors.Join(err, damage)
			continue
		}
		intact = append(intact, r)
	}
	return intact, err
}

// completed sorts verdicts and adds an Undecided one for every property that was expected but not judged.
func completed(r run.Run, verdicts []verdict.Verdict) []verdict.Verdict {
	byProperty := map[verdict.Property]verdict.Verdict{}
	for _, v := range verdicts {
		byProperty[v.Property] = v
	}
	for name, expected := range r.Expect {
		property := verdict.Property(name)
		if _, judged := byProperty[property]; judged {
			continue
		}
		reason := "this run has not been checked yet"
		if len(verdicts) > 0 {
			reason = "no checker has checked this property"
		}
		if r.Interrupted != "" && r.Ending().Kind != run.Unfinished {
			reason = "the run was interrupted: " + r.Interrupted
		}
		byProperty[property] = verdict.Verdict{
			Property: property, Outcome: verdict.Undecided, Expected: verdict.Outcome(expected), Reason: reason,
			Guarantee: "Not checked.",
		}
	}
	var ordered []verdict.Verdict
	for _, property := range propertiesIn(byProperty) {
		ordered = append(ordered, byProperty[property])
	}
	return ordered
}

// propertiesIn returns the properties of a map: the known ones in their order, then others by name.
func propertiesIn[V any](byProperty map[verdict.Property]V) []verdict.Property {
	properties := slices.Sorted(maps.Keys(byProperty))
	slices.SortStableFunc(properties, func(a, b verdict.Property) int { return cmp.Compare(placeOf(a), placeOf(b)) })
	return properties
}

// verdictOrder has the objectives first, since they are the user's own question.
var verdictOrder = slices.Concat(measure.ImpactNames(), checker.Properties)

// placeOf returns the index of a property or objective in verdictOrder. An unknown one sorts last.
func placeOf(property verdict.Property) int {
	property, _ = property.Split()
	if at := slices.Index(verdictOrder, property); at >= 0 {
		return at
	}
	return len(verdictOrder)
}

// Unexpected returns the verdicts that are not what the scenario expects.
func (r Result) Unexpected() []verdict.Verdict {
	_, unexpected := partition(r.Verdicts, verdict.Verdict.AsExpected)
	return unexpected
}

// AsExpected reports whether the run was judged and every verdict is the one that the scenario expects.
func (r Result) AsExpected() bool { return r.Judged && len(r.Unexpected()) == 0 }

// Unchecked reports whether the run was judged, but no property of the system was decided.
func (r Result) Unchecked() bool { return r.Judged && exit.DecidesNothing(r.Verdicts) }

// ExitCode returns the exit code that the run earns.
func (r Result) ExitCode() int { return exit.ForRun(r.Run, r.Judged, r.Verdicts) }

// WhyNotApplicable returns why the run has shown that its scenario does not apply to its system, or "".
func (r Result) WhyNotApplicable() string { return exit.WhyNotApplicable(r.Verdicts, r.Tally) }

// IsApplicable reports whether the run's scenario applies to its system.
func (r Result) IsApplicable() bool { return r.WhyNotApplicable() == "" }

// Speed returns simulated seconds per CPU second, or 0 if unknown. For a fork it covers only the time after the fork,
// since the rest may have come from a checkpoint.
func (r Result) Speed() float64 {
	lasted, cpu := r.Run.Lasted, r.Run.Cost.CPU
	if fork := r.Run.Fork; fork != nil {
		lasted, cpu = lasted-fork.At, cpu-r.Run.Cost.Shared
	}
	if cpu <= 0 || r.Run.Stage != "simulated" {
		return 0
	}
	return float64(lasted) / float64(cpu)
}

// Seed returns the run's seed. For a fork, its ancestors' seeds come first: "7→8".
func (r Result) Seed() string {
	text := strconv.FormatUint(r.Run.Seed, 10)
	for past := r.Run.Fork; past != nil; past = past.Of {
		text = strconv.FormatUint(past.Seed, 10) + "→" + text
	}
	return text
}

// Defects returns the names of the enabled defects, or "".
func (r Result) Defects() string { return r.Run.Options[run.OptionDefects] }

// fromTest reports whether a Go test made the run.
func (r Result) fromTest() bool { return r.Run.Options[run.OptionTest] != "" }

// subject names what was tested. Every run records a Nacos profile, even if its system is no Nacos.
func (r Result) subject() pair {
	switch options := r.Run.Options; {
	case r.fromTest():
		return pair{"system", "Go test"}
	case r.Run.Registry() != "":
		return pair{"registry", r.Run.Registry()}
	case options["server"] != "": // a run of a store or a known bug
		return pair{"system", options["server"]}
	case options["target"] != "":
		return pair{"system", "a running cluster"}
	}
	return pair{"profile", r.Run.Profile}
}

// Nodes describes how the run's nodes differ from muster's own: by behaving as Nacos, by defects, or by being other
// programs. It returns "" if they do not.
func (r Result) Nodes() string {
	var apart []string
	add := func(label, value string) {
		if value != "" {
			apart = append(apart, label+value)
		}
	}
	if r.Run.Options[run.OptionAsNacos] != "" {
		apart = append(apart, strings.TrimSpace("as Nacos "+r.Run.Options[run.OptionNacosRelease]))
	}
	add("broken on purpose: ", r.Defects())
	for _, option := range []string{run.OptionRegistry, run.OptionNode, run.OptionNext} {
		if program := r.Run.Options[option]; program != "" {
			add(option+": ", shortName(program))
		}
	}
	if folder := r.Run.Options[run.OptionServerVersion]; checkout.Is(folder) {
		add("server: ", folder)
	}
	add("shims: ", r.Run.Options[run.OptionShims])
	add("build tags: ", r.Run.Options[run.OptionTags])
	add("", r.Run.Varied.String())
	return strings.Join(apart, "; ")
}

// namesFolder reports whether a registry is written as NAME@FOLDER.
func namesFolder(registry string) bool {
	_, version, _ := strings.Cut(registry, "@")
	return checkout.Is(version)
}

// shortName returns the last element of a program's path. Below a cmd folder it keeps the project's name too, because
// two checkouts of one registry would otherwise look the same.
func shortName(program string) string {
	if namesFolder(program) {
		return program
	}
	parts := strings.Split(filepath.ToSlash(program), "/")
	if n := len(parts); n >= 3 && parts[n-2] == "cmd" {
		return strings.Join(parts[n-3:], "/")
	}
	return filepath.Base(program)
}

// seconds formats a duration, with tenths below 100 s.
func seconds(d time.Duration) string {
	if d < 100*time.Second && d%time.Second != 0 {
		return fmt.Sprintf("%.1f s", d.Seconds())
	}
	return fmt.Sprintf("%.0f s", d.Seconds())
}
