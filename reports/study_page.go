package reports

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"muster/checker/measure"
	"muster/checker/verdict"
	"muster/model/run"
	"muster/model/words"
	"muster/reports/plots"
)

// shownStudy is what the template study.html shows.
type shownStudy struct {
	Heading string
	// Answer is empty without --vary.
	Answer, Mood string
	Notes        []string
	Fields       []string
	Columns      []studyColumn
	Rows         []studyRow
	Pictures     []shownPicture
}

type studyColumn struct{ Name, Limit string }

type studyRow struct {
	Values []string
	// Cells link to the run with the worst value, and Remarks to the first run that has them.
	Cells, Remarks []studyCell
}

type studyCell struct{ Text, Mood, Link string }

// showStudies returns the studies that vary a field, or that have objectives and several seeds. The one with the latest
// run comes first. linkOf returns the address of a run's page.
func showStudies(results []Result, linkOf func(Result) string) (shown []shownStudy) {
	all := slices.DeleteFunc(studies(results), func(s study) bool {
		return len(s.fields) == 0 && (len(s.objectives) == 0 || !s.severalSeeds())
	})
	written := map[string]time.Time{}
	for _, r := range results {
		if info, err := os.Stat(r.Folder.Path(run.RunFile)); err == nil && r.Run.Varied.Study != "" &&
			info.ModTime().After(written[studyOf(r)]) {
			written[studyOf(r)] = info.ModTime()
		}
	}
	slices.SortStableFunc(all, func(a, b study) int {
		return written[studyOf(b.combinations[0].results[0])].Compare(written[studyOf(a.combinations[0].results[0])])
	})
	for _, s := range all {
		one := s.show(linkOf)
		if slices.ContainsFunc(shown, func(other shownStudy) bool { return other.Heading == one.Heading }) {
			one.Heading += " (earlier runs, with another file, build or flag)"
		}
		shown = append(shown, one)
	}
	return shown
}

func (s study) show(linkOf func(Result) string) shownStudy {
	shown := shownStudy{Heading: "Objectives of " + s.title, Fields: s.fields}
	if len(s.fields) > 0 {
		shown.Heading = fmt.Sprintf("What if? %s, by %s", s.title, strings.Join(s.fields, " and "))
		shown.Answer, shown.Mood = s.answer()
		shown.Answer = words.Capitalized(shown.Answer)
	}
	if legend := s.legend(); legend != "" {
		shown.Notes = append(shown.Notes, words.Capitalized(legend)+". Each cell links to its worst run.")
	}
	if note := s.phaseNote(); note != "" {
		shown.Notes = append(shown.Notes, words.Capitalized(note)+".")
	}
	if caveat := imitationLines(s.results()); caveat != "" {
		shown.Notes = append(shown.Notes, strings.Join(strings.Fields(caveat), " ")+".")
	}
	columns, zero := s.columns()
	if len(zero) > 0 {
		shown.Notes = append(shown.Notes, words.Capitalized(noteOn(zero, alwaysZero))+".")
	}
	for _, name := range columns {
		shown.Columns = append(shown.Columns, studyColumn{string(name), s.limit(name)})
		if picture, drawn := s.picture(name); drawn {
			shown.Pictures = append(shown.Pictures, shownPicture{Picture: picture})
		}
	}
	for _, c := range s.combinations {
		var row studyRow
		for _, value := range c.Values {
			row.Values = append(row.Values, value.Text)
		}
		for _, name := range columns {
			o := c.overSeeds(name)
			text := strings.Join(o.parts(s.severalSeeds()), " / ")
			row.Cells = append(row.Cells, studyCell{text, o.mood(), linkOf(o.worstRun)})
		}
		for _, r := range c.remarks() {
			row.Remarks = append(row.Remarks, studyCell{r.text(c), r.mood, linkOf(r.first)})
		}
		if len(row.Remarks) == 0 {
			row.Remarks = []studyCell{{symbol(verdict.Holds), "good", linkOf(c.results[0])}}
		}
		shown.Rows = append(shown.Rows, row)
	}
	return shown
}

// picture plots a figure against the first field, with a curve for each value of the second. It returns false if the
// study has only one combination, or no run measured the figure.
func (s study) picture(name verdict.Property) (_ plots.Picture, drawn bool) {
	measured := combination{results: s.results()}.overSeeds(name).measured
	if !s.varies() || len(measured) == 0 {
		return plots.Picture{}, false
	}
	response := plots.Response{Field: s.fields[0], By: strings.Join(s.fields[1:], ", "), Counts: true}
	scale := 1.0
	if measured[0].Unit == "ms" {
		response.Counts, scale = false, 1000
	}
	var others [][]run.Value // of each curve
	for _, c := range s.combinations {
		others = append(others, c.Values[1:])
	}
	slices.SortFunc(others, compareValues)
	others = slices.CompactFunc(others, slices.Equal)
	response.Curves = make([]plots.Curve, len(others))
	for _, c := range s.combinations {
		if !slices.Contains(response.Values, c.Values[0].Text) {
			response.Values = append(response.Values, c.Values[0].Text)
			if size, isNumber := magnitude(c.Values[0].Text); isNumber {
				response.Sizes = append(response.Sizes, size)
			}
		}
		o := c.overSeeds(name)
		reading := plots.Reading{At: len(response.Values) - 1}
		for _, impact := range o.measured {
			mark := plots.Run{Value: impact.Value / scale, AtLeast: impact.AtLeast}
			if impact.NeverRecovered {
				mark = plots.Run{Value: math.Inf(1)}
			}
			reading.Runs = append(reading.Runs, mark)
		}
		if o.objective != nil {
			reading.Limit = new(o.objective.Limit / scale)
		}
		at, _ := slices.BinarySearchFunc(others, c.Values[1:], compareValues)
		curve := &response.Curves[at]
		curve.Name, curve.Readings = c.Values[len(c.Values)-1].Text, append(curve.Readings, reading)
	}
	file := anchor(fmt.Sprintf("what-if-%s-%s", studyOf(s.combinations[0].results[0]), name))
	picture := response.Picture(file, fmt.Sprintf("%s by %s", name, response.Field))
	picture.Caption = words.Capitalized(measure.ImpactMeaning(name)) + ". " + picture.Caption
	return picture, true
}
