// Prediction compares runs of real Nacos with runs of muster simulate --as-nacos, and writes the table of a page.
//
//	prediction -page docs/timings.md -studied 'leader-killed …' -unseen 'bridge …' FOLDER...
//
// The folders hold judged runs of both stages. It ignores those that were overloaded or ended early.
package main

import (
	"flag"
	"log"
	"strings"

	"muster/checker"
	"muster/internal/base/markdown"
	"muster/internal/harness/runs"
	"muster/model/run"
	"muster/scenarios"
)

// tableBegins marks the table in the page.
const tableBegins = "<!-- written by make prediction -->\n"

func main() {
	log.SetFlags(0)
	page := flag.String("page", "docs/timings.md", "the Markdown `file` that has the table")
	studied := flag.String("studied", "", "the scenarios that the node was tuned on, separated by spaces")
	unseen := flag.String("unseen", "", "the other scenarios")
	flag.Parse()
	all, err := read(flag.Args())
	if err != nil {
		log.Fatal(err)
	}
	text := table(all, strings.Fields(*studied), strings.Fields(*unseen))
	if err := markdown.Update(*page, tableBegins, func(string) string { return text }); err != nil {
		log.Fatal(err)
	}
}

// read returns the runs of real Nacos and the simulated runs as Nacos below some folders, by scenario.
func read(paths []string) (map[string]sides, error) {
	folders, err := runs.Find(paths)
	if err != nil {
		return nil, err
	}
	all := map[string]sides{}
	for _, folder := range folders {
		made, err := runs.Read(folder)
		if err != nil {
			return nil, err
		}
		if made.Host != nil && made.Host.Overloaded != "" || made.Interrupted != "" {
			log.Printf("ignoring %s, which was overloaded or ended early", folder)
			continue
		}
		r, err := resultOf(folder)
		if err != nil {
			return nil, err
		}
		both := all[made.Scenario]
		switch {
		case strings.HasPrefix(made.Registry(), "nacos@"):
			both.real = append(both.real, r)
		case made.Stage == scenarios.StageSimulated && made.Options[run.OptionAsNacos] != "":
			both.simulated = append(both.simulated, r)
		}
		all[made.Scenario] = both
	}
	return all, nil
}

func resultOf(folder run.Folder) (result, error) {
	r := result{verdicts: map[checker.Property]checker.Outcome{}, seconds: map[checker.Property]float64{}}
	verdicts, err := checker.ReadVerdicts(folder)
	if err != nil {
		return r, err
	}
	for _, v := range verdicts {
		r.verdicts[v.Property] = v.Outcome
	}
	figures, err := checker.ReadFigures(folder)
	for _, impact := range figures.Impacts {
		r.seconds[impact.Name] = impact.Value / 1000
	}
	return r, err
}
