package reports

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"regexp"
	"strings"
	"sync"

	"muster/checker/exit"
	"muster/checker/verdict"
	"muster/model/words"
	"muster/reports/plots"
	"muster/reports/timeline"
)

//go:embed templates
var templateFiles embed.FS

// pages returns the templates of all pages.
var pages = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("pages").Funcs(pageFunctions).ParseFS(templateFiles, "templates/*.html"))
})

var pageFunctions = template.FuncMap{
	"moment":      words.Seconds,
	"seconds":     seconds,
	"plural":      words.Plural,
	"unbroken":    func(text string) string { return unitAfterNumber.ReplaceAllString(text, "${1}\u00a0s") },
	"symbol":      symbol,
	"capitalized": words.Capitalized,
	"mood":        runMood,
	"inline":      func(p plots.Picture) template.HTML { return template.HTML(p.Inline()) },
	"unmarked":    func(p *plots.Picture) shownPicture { return shownPicture{Picture: *p} },
	"place":       place,
	"labelled":    labelled,
	"style":       stylesheet,
	"script":      script,

	"timelineStyle":  timeline.Style,
	"timelineScript": timeline.Script,
}

// labelledList is a list of sentences on a page. The Folded ones are those that a screen would only count.
type labelledList struct {
	Label         string
	Shown, Folded []string
}

func labelled(label string, sentences []string) labelledList {
	shown := len(sentences)
	if shown > 2*maxHarms {
		shown = maxHarms
	}
	return labelledList{label, sentences[:shown], sentences[shown:]}
}

// unitAfterNumber matches the end of a time, at which no line should break.
var unitAfterNumber = regexp.MustCompile(`(\d) s\b`)

func page(name string, data any) ([]byte, error) {
	var out bytes.Buffer
	if err := pages().ExecuteTemplate(&out, name, data); err != nil {
		return nil, fmt.Errorf("rendering %s: %w", name, err)
	}
	return out.Bytes(), nil
}

// stylesheet returns the CSS that every page embeds, including the plots' palette.
func stylesheet() (template.CSS, error) {
	css, err := templateFiles.ReadFile("templates/page.css")
	return template.CSS(strings.NewReplacer(
		"/* light palette */", plots.Variables(false), "/* dark palette */", plots.Variables(true),
	).Replace(string(css))), err
}

// script returns the pages' optional JavaScript.
func script() (template.JS, error) {
	js, err := templateFiles.ReadFile("templates/page.js")
	return template.JS(js), err
}

// mood returns the CSS class that colours a verdict.
func mood(v verdict.Verdict) string {
	switch {
	case v.Expected == "", v.Known:
		return "quiet"
	case v.AsExpected():
		return "good"
	case v.Outcome == verdict.Undecided:
		return "unsure"
	default:
		return "bad"
	}
}

// runMood is mood for a run's own page. That page is about what clients saw, so even an expected violation is red.
func runMood(v verdict.Verdict) string {
	if v.Outcome == verdict.Violated && v.Expected == verdict.Violated {
		return "bad"
	}
	return mood(v)
}

// nothingChecked is what every report says of a run that is Unchecked.
const nothingChecked = "no property was checked"

// runCount counts runs by their results.
type runCount struct {
	// unchecked counts the runs that did not fail but are Unchecked.
	runs, failed, unchecked int
	// known counts the runs that passed only because their failures are known.
	known int
	// inapplicable counts the runs whose scenarios turned out not to apply. They are not among runs.
	inapplicable int
}

// countRuns counts the results.
func countRuns(results []Result) (c runCount) {
	for _, r := range results {
		c.add(r)
	}
	return c
}

func (c *runCount) add(r Result) {
	if !r.IsApplicable() {
		c.inapplicable++
		return
	}
	c.runs++
	switch {
	case r.failed():
		c.failed++
	case r.hasKnown():
		c.known++
	case r.Unchecked():
		c.unchecked++
	}
}

func (c runCount) isNoneApplicable() bool { return c.runs == 0 && c.inapplicable > 0 }

// exitCode returns the code that the runs earn together, besides their own. They fail if none was applicable.
func (c runCount) exitCode() int {
	if c.isNoneApplicable() {
		return exit.Failed
	}
	return exit.OK
}

// ExitCode returns the exit code of a command with these results.
func ExitCode(results []Result) int {
	code := countRuns(results).exitCode()
	for _, r := range results {
		code = exit.Worse(code, exit.ForRun(r.Run, r.Judged, r.Verdicts))
	}
	return code
}

// headline summarizes the runs and returns the CSS class of the summary.
func (c runCount) headline() (text, mood string) {
	runs := words.Counted(c.runs, "run")
	switch {
	case c.isNoneApplicable():
		return "no run was applicable", "unsure"
	case c.runs == 0:
		return "no runs yet", "quiet"
	case c.failed > 0:
		return fmt.Sprintf("%d of %s not as expected", c.failed, runs) + c.untestedNote(), "bad"
	case c.unchecked == c.runs:
		return runs + ", but " + nothingChecked, "unsure"
	case c.unchecked > 0:
		return fmt.Sprintf("%d of %s as expected", c.runs-c.unchecked, runs) + c.untestedNote(), "unsure"
	case c.known > 0:
		return fmt.Sprintf("%s passed, %d with known failures", runs, c.known) + c.untestedNote(), "good"
	}
	return runs + ", every verdict as expected" + c.untestedNote(), "good"
}

// untestedNote returns the end of a headline that counts the unchecked and the inapplicable runs, or "".
func (c runCount) untestedNote() (note string) {
	if c.unchecked > 0 {
		note = fmt.Sprintf("; %s in %s", nothingChecked, words.Counted(c.unchecked, "run"))
	}
	if c.inapplicable > 0 {
		note += "; " + words.Plural(c.inapplicable, "more run was", "more runs were") + " " + verdict.NotApplicable
	}
	return note
}
