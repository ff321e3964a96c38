package reports

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"strings"

	"muster/checker"
	"muster/reports/plots"
	"muster/reports/timeline"
)

//go:embed templates
var templateFiles embed.FS

// pages are the templates of both pages, with what they share.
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

// stylesheet returns the pages' CSS, the pictures' palette included. It is part of every page: a page loads nothing.
func stylesheet() (template.CSS, error) {
	css, err := templateFiles.ReadFile("templates/page.css")
	return template.CSS(strings.NewReplacer(
		"/* light palette */", plots.Variables(false), "/* dark palette */", plots.Variables(true),
	).Replace(string(css))), err
}

// script returns the pages' few lines of JavaScript. Nothing on a page needs it.
func script() (template.JS, error) {
	js, err := templateFiles.ReadFile("templates/page.js")
	return template.JS(js), err
}

// mood of a verdict decides its colour: good as expected, bad against what is expected, unsure if it is Undecided
// against what is expected, quiet where nothing is expected.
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

// runMood is the mood of a verdict on its run's page. That page is about what clients saw, so a violation is never
// green there, expected or not.
func runMood(v checker.Verdict) string {
	if v.Outcome == checker.Violated && v.Expected == checker.Violated {
		return "bad"
	}
	return mood(v)
}

// headline returns in a few words how a run went, and its mood, which is a class of the style sheet.
func headline(r Result) (words, mood string) {
	unexpected := r.Unexpected()
	bad := 0
	for _, v := range unexpected {
		if v.Outcome != checker.Undecided {
			bad++
		}
	}
	switch {
	case bad > 0:
		return fmt.Sprintf("%s not as expected", plural(len(unexpected), "verdict is", "verdicts are")), "bad"
	case len(unexpected) > 0:
		return plural(len(unexpected), "property is undecided", "properties are undecided"), "unsure"
	case !r.Judged:
		return "not judged", "unsure"
	default:
		for _, v := range r.Verdicts {
			if v.Outcome == checker.Violated { // which must not look as if nothing was wrong
				return fmt.Sprintf("%s is violated: %s", v.Property, v.Reason), runMood(v)
			}
		}
		return fmt.Sprintf("all %d verdicts as expected", len(r.Verdicts)), "good"
	}
}
