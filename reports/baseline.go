package reports

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"muster/checker"
	"muster/checker/exit"
	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/text"
)

// SetFormat is the version of the baseline file that this code writes. It says what the figures mean.
const SetFormat = measure.FiguresFormat

// Set summarizes runs for comparison. As JSON it is a baseline file, small enough to commit.
type Set struct {
	Format    int           `json:"format"`
	Scenarios []ScenarioSet `json:"scenarios"`
}

// ScenarioSet summarizes the runs that share scenario, stage, profile, protocol and nodes.
type ScenarioSet struct {
	Scenario string `json:"scenario"`
	Stage    string `json:"stage"`
	Profile  string `json:"profile"`
	// Protocol is empty for HTTP.
	Protocol string `json:"protocol,omitempty"`
	// Nodes is Result.Nodes: empty for muster's own nodes without defects.
	Nodes string `json:"nodes,omitempty"`
	// Definition and Harsh are those of run.Run.
	Definition string `json:"definition,omitempty"`
	Harsh      bool   `json:"harsh,omitempty"`
	// Seeds are sorted.
	Seeds []uint64 `json:"seeds"`
	// Untested says why none of the runs says anything about the system, if that is so.
	Untested string       `json:"untested,omitempty"`
	Verdicts []VerdictSet `json:"verdicts"`
	Figures  []FigureSet  `json:"figures,omitempty"`

	// results are its runs. A baseline file has none.
	results []Result
}

func (s ScenarioSet) verdict(property verdict.Property) (VerdictSet, bool) {
	return firstOf(s.Verdicts, func(v VerdictSet) bool { return v.Property == property })
}

func (s ScenarioSet) figure(name string) (FigureSet, bool) {
	return firstOf(s.Figures, func(f FigureSet) bool { return f.Name == name })
}

// VerdictSet counts a property's outcomes over the seeds.
type VerdictSet struct {
	Property verdict.Property `json:"property"`
	// Expected is what the scenario expects; empty where it expects nothing.
	Expected  verdict.Outcome `json:"expected,omitempty"`
	Holds     int             `json:"holds"`
	Violated  int             `json:"violated"`
	Undecided int             `json:"undecided"`
	// UnexpectedSeeds are the seeds with an unexpected outcome. It is empty if they are not known.
	UnexpectedSeeds []uint64 `json:"unexpected_seeds,omitempty"`
	// Example describes the first such run and gives its replay command.
	Example string `json:"example,omitempty"`
}

// FigureSet holds a figure's values in the order of the seeds. Runs that did not measure it are left out.
type FigureSet struct {
	Name          string    `json:"name"`
	Unit          string    `json:"unit"`
	LowerIsBetter bool      `json:"lower_is_better"`
	Values        []float64 `json:"values"`
	// NeverRecovered counts the runs whose outage never ended. Each has the value 1e12, which is worse than any time.
	NeverRecovered int `json:"never_recovered,omitempty"`

	// redefined names its family, if some of the values were measured by another definition than today's.
	redefined string
}

// NewSet summarizes results.
func NewSet(results []Result) Set {
	set := Set{Format: SetFormat, Scenarios: []ScenarioSet{}}
	for _, g := range groups(results) {
		first := g.results[0].Run
		one := ScenarioSet{
			Scenario: g.scenario, Stage: g.stage, Profile: g.profile, Protocol: g.protocol, Nodes: g.nodes,
			Definition: first.Definition, Harsh: first.Harsh, results: g.results,
		}
		for _, property := range g.properties() {
			one.Verdicts = append(one.Verdicts, VerdictSet{Property: property})
		}
		if !slices.ContainsFunc(g.results, func(r Result) bool { return r.whyUntested() == "" }) {
			one.Untested = g.results[0].whyUntested()
		}
		for _, r := range g.results {
			one.Seeds = append(one.Seeds, r.Run.Seed)
			for i := range one.Verdicts {
				if v, ok := r.verdict(one.Verdicts[i].Property); ok {
					one.Verdicts[i].count(v, r.Run.Seed)
					if one.Verdicts[i].Example == "" && !v.AsExpected() {
						one.Verdicts[i].Example = portable(r.example(v))
					}
				}
			}
			for _, figure := range r.Figures.Values {
				one.measure(figure, r.Figures.Format)
			}
		}
		set.Scenarios = append(set.Scenarios, one)
	}
	return set
}

// whyUntested returns why the run says nothing about its system, or "".
func (r Result) whyUntested() string {
	if why := r.WhyNotApplicable(); why != "" {
		return verdict.NotApplicable + ": " + why
	}
	return exit.WhyUntested(r.Verdicts)
}

func (v *VerdictSet) count(got verdict.Verdict, seed uint64) {
	v.Expected = got.Expected
	if !got.AsExpected() {
		v.UnexpectedSeeds = append(v.UnexpectedSeeds, seed)
	}
	if got.Known { // it is no regression, and must not make a new violation look familiar
		got.Outcome = cmp.Or(got.Expected, got.Outcome)
	}
	switch got.Outcome {
	case verdict.Holds:
		v.Holds++
	case verdict.Violated:
		v.Violated++
	default:
		v.Undecided++
	}
}

func (s *ScenarioSet) measure(f measure.Figure, format int) {
	at := slices.IndexFunc(s.Figures, func(have FigureSet) bool { return have.Name == f.Name })
	if at < 0 {
		at = len(s.Figures)
		s.Figures = append(s.Figures, FigureSet{Name: f.Name, Unit: f.Unit, LowerIsBetter: f.LowerIsBetter})
	}
	s.Figures[at].Values = append(s.Figures[at].Values, f.Value)
	s.Figures[at].redefined = cmp.Or(s.Figures[at].redefined, checker.Redefined(f.Name, format))
	if verdict.IsNever(f.Value) {
		s.Figures[at].NeverRecovered++
	}
}

func (f FigureSet) isRedefined() bool { return f.redefined != "" }

func (s ScenarioSet) title() string {
	return setup{s.Scenario, s.Stage, s.Profile, s.Protocol, s.Nodes}.title()
}

// WriteBaseline summarizes run folders in a file for ReadBaseline. It writes atomically.
func WriteBaseline(path string, folders []run.Folder) error {
	results, err := ReadIntactResults(folders)
	if err != nil {
		return err
	}
	if len(results) == 0 {
		return errors.New("an empty baseline would let everything pass; name at least one run folder")
	}
	text, err := NewSet(results).text()
	if err != nil {
		return fmt.Errorf("baseline %s: %w", path, err)
	}
	return run.Folder(filepath.Dir(path)).WriteFile(filepath.Base(path), text)
}

// text returns the set as JSON with one line per scenario, property and figure, for readable diffs. It leaves out
// the figures that do not have the meaning of its format.
func (s Set) text() ([]byte, error) {
	var out bytes.Buffer
	fmt.Fprintf(&out, "{\n\"format\": %d,\n\"scenarios\": [", s.Format)
	for i, scenario := range s.Scenarios {
		if i > 0 {
			out.WriteByte(',')
		}
		verdicts := scenario.Verdicts
		figures := slices.DeleteFunc(slices.Clone(scenario.Figures), FigureSet.isRedefined)
		scenario.Verdicts, scenario.Figures = nil, nil
		head, err := json.Marshal(scenario)
		if err != nil {
			return nil, err
		}
		head, _ = bytes.CutSuffix(head, []byte(`"verdicts":null}`))
		out.WriteString("\n")
		out.Write(head)
		if err := writeLines(&out, "verdicts", verdicts); err != nil {
			return nil, err
		}
		out.WriteByte(',')
		if err := writeLines(&out, "figures", figures); err != nil {
			return nil, err
		}
		out.WriteByte('}')
	}
	out.WriteString("\n]\n}\n")
	return out.Bytes(), nil
}

func writeLines[T any](out *bytes.Buffer, name string, items []T) error {
	fmt.Fprintf(out, "\n %q: [", name)
	for i, item := range items {
		line, err := json.Marshal(item)
		if err != nil {
			return err
		}
		if i > 0 {
			out.WriteByte(',')
		}
		out.WriteString("\n  ")
		out.Write(line)
	}
	out.WriteString("]")
	return nil
}

// ReadBaseline reads a baseline file.
func ReadBaseline(path string) (Set, error) {
	raw, err := text.ReadFile(path)
	if err != nil {
		return Set{}, err
	}
	var set Set
	if err := decodeSet(raw, &set); err != nil {
		return Set{}, fmt.Errorf("%s is not a baseline file: %w; create one with muster compare --write", path, err)
	}
	if set.Format < 1 || set.Format > SetFormat {
		return Set{}, fmt.Errorf("%s: unsupported baseline format %d; this build reads formats 1 to %d",
			path, set.Format, SetFormat)
	}
	for _, scenario := range set.Scenarios {
		for _, v := range scenario.Verdicts {
			if v.Holds < 0 || v.Violated < 0 || v.Undecided < 0 {
				return Set{}, fmt.Errorf("%s: %s, %s: counts of outcomes cannot be negative",
					path, scenario.Scenario, v.Property)
			}
		}
		for i, f := range scenario.Figures {
			scenario.Figures[i].redefined = checker.Redefined(f.Name, set.Format)
		}
	}
	return set, nil
}

// decodeSet is like json.Unmarshal, but its errors name the line, and it refuses null for a number, which would be read
// as 0. A baseline may be much larger than what package document reads.
func decodeSet(raw []byte, set *Set) error {
	line := func(offset int64) int { return 1 + bytes.Count(raw[:min(offset, int64(len(raw)))], []byte("\n")) }
	err := json.Unmarshal(raw, set)
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("line %d: %w", line(syntax.Offset), err)
	}
	if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		return fmt.Errorf("line %d: %s cannot be the JSON %s", line(wrong.Offset), cmp.Or(wrong.Field, "a baseline"),
			wrong.Value)
	}
	if err != nil || !bytes.Contains(raw, []byte("null")) {
		return err
	}
	beforeNumber := []json.Token{json.Delim('['), "format", "holds", "violated", "undecided"}
	decoder, expectsNumber := json.NewDecoder(bytes.NewReader(raw)), false
	for token, err := decoder.Token(); err == nil; token, err = decoder.Token() {
		if token == nil && expectsNumber {
			return fmt.Errorf("line %d: got null, but the value must be a number", line(decoder.InputOffset()))
		}
		_, number := token.(float64) // only in a list can null follow one
		expectsNumber = number || slices.Contains(beforeNumber, token)
	}
	return nil
}
