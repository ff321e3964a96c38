package reports

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"regexp"
	"strings"
	"sync"

	"muster/checker/verdict"
	"muster/model/words"
	"muster/reports/opening"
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
	"unlinked":    unlinkedTexts,
	"style":       stylesheet,
	"script":      script,

	"timelineStyle":  timeline.Style,
	"timelineScript": timeline.Script,
	"evidenceLink":   evidenceLink,
	"incidentLink":   incidentLink,
	"areaLink":       areaLink,
}

// labelledList is a list of sentences on a page. The Folded ones are those that a screen would only count.
type labelledList struct {
	Label         string
	Shown, Folded []opening.Linked
}

// unlinkedTexts returns some texts without links.
func unlinkedTexts(texts []string) (all []opening.Linked) {
	for _, text := range texts {
		all = append(all, opening.Linked{Text: text})
	}
	return all
}

// labelled folds the sentences beyond a limit, which is maxHarms if it is 0.
func labelled(label string, sentences []opening.Linked, limit int) labelledList {
	shown := len(sentences)
	if limit = cmp.Or(limit, maxHarms); shown > limit+1 {
		shown = limit
	}
	return labelledList{label, sentences[:shown], sentences[shown:]}
}

// unitAfterNumber matches the end of a time, at which no line should break.
var unitAfterNumber = regexp.MustCompile(`(\d) s\b`)

// page fills a template. Characters that would hide or reorder text become escapes, as on a terminal.
func page(name string, data any) ([]byte, error) {
	var out bytes.Buffer
	if err := pages().ExecuteTemplate(&out, name, data); err != nil {
		return nil, fmt.Errorf("rendering %s: %w", name, err)
	}
	return []byte(words.Visible(out.String())), nil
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
