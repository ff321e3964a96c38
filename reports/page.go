package reports

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"muster/checker"
	"muster/reports/plots"
	"muster/reports/timeline"
)

//go:embed templates
var templateFiles embed.FS

// pages holds the templates of all pages.
var pages = template.Must(template.New("pages").Funcs(template.FuncMap{
	"moment":  moment,
	"seconds": seconds,
	"plural":  plural,
	"symbol":  symbol,
	"mood":    runMood,
	"inline":  func(p plots.Picture) template.HTML { return template.HTML(p.Inline()) },
	"style":   stylesheet,
	"script":  script,

	"timelineStyle":  timeline.Style,
	"timelineScript": timeline.Script,
}).ParseFS(templateFiles, "templates/*.html"))

func page(name string, data any) ([]byte, error) {
	var out bytes.Buffer
	if err := pages.ExecuteTemplate(&out, name, data); err != nil {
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
func mood(v checker.Verdict) string {
	switch {
	case v.Expected == "":
		return "quiet"
	case v.AsExpected():
		return "good"
	case v.Outcome == checker.Undecided:
		return "unsure"
	default:
		return "bad"
	}
}

// runMood is mood for a run's own page. That page is about what clients saw, so even an expected violation is red.
func runMood(v checker.Verdict) string {
	if v.Outcome == checker.Violated && v.Expected == checker.Violated {
		return "bad"
	}
	return mood(v)
}

// runsHeadline summarizes many runs and returns the CSS class of the summary.
func runsHeadline(runs, failed int) (words, mood string) {
	switch {
	case runs == 0:
		return "no runs yet", "quiet"
	case failed == 0:
		return plural(runs, "run", "runs") + ", every verdict as expected", "good"
	}
	return fmt.Sprintf("%d of %s not as expected", failed, plural(runs, "run", "runs")), "bad"
}

// headline summarizes one run and returns the CSS class of the summary.
func headline(r Result) (words, mood string) {
	unexpected := r.Unexpected()
	switch {
	case slices.ContainsFunc(unexpected, func(v checker.Verdict) bool { return v.Outcome != checker.Undecided }):
		return fmt.Sprintf("%s not as expected", plural(len(unexpected), "verdict is", "verdicts are")), "bad"
	case len(unexpected) > 0:
		return plural(len(unexpected), "property is undecided", "properties are undecided"), "unsure"
	case !r.Judged:
		return "not judged", "unsure"
	default:
		for _, v := range r.Verdicts {
			if v.Outcome == checker.Violated { // expected, but still a violation
				return fmt.Sprintf("%s is violated: %s", v.Property, v.Reason), runMood(v)
			}
		}
		return fmt.Sprintf("all %d verdicts as expected", len(r.Verdicts)), "good"
	}
}
