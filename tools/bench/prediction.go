package main

import (
	"context"
	"errors"
	"fmt"
	"log"
	"strings"

	"muster/checker"
	"muster/checker/verdict"
	"muster/internal/runner/runs"
	"muster/model/run"
	"muster/scenarios"
)

// prediction compares runs of real Nacos with runs of muster simulate --as-nacos, and prints a table. It ignores
// runs that were overloaded or ended early.
func (b *bench) prediction(context.Context) error {
	if len(b.arguments) == 0 {
		return errors.New("needs folders with judged runs")
	}
	all, err := readSides(b.arguments)
	if err != nil {
		return err
	}
	_, err = fmt.Print(predictionTable(all))
	return err
}

// readSides returns the runs of real Nacos and the simulated runs as Nacos below some folders, by scenario.
func readSides(paths []string) (map[string]sides, error) {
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
		r, err := readJudged(folder)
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

func readJudged(folder run.Folder) (judged, error) {
	r := judged{verdicts: map[verdict.Property]verdict.Outcome{}, seconds: map[verdict.Property]float64{}}
	read, err := checker.ReadJudged(folder)
	if err != nil {
		return r, err
	}
	for _, v := range read.Verdicts {
		r.verdicts[v.Property] = v.Outcome
	}
	for _, impact := range read.Figures.Impacts {
		r.seconds[impact.Name] = impact.Value / 1000
	}
	return r, nil
}
