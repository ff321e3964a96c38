package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/scenarios"
	"muster/tools/patches"
)

// claimsFile is the table in a folder of blunt bugs. tools/patches/README.md describes it.
const claimsFile = "claims.txt"

// everydayScenarios is how many scenarios at the start of the catalog the word everyday of -only selects.
const everydayScenarios = 12

// row says that a bug makes a part of a scenario's claim false.
type row struct {
	scenario scenarios.Scenario
	part     string
	bug      bug
	everyday bool
}

// bug is a patch, a built-in defect, or a defect that a patch adds. The zero value is the unchanged node.
type bug struct {
	name   string
	patch  patches.File
	defect string
}

// claimsIn returns a change for each row of a folder's table. Its name is SCENARIO/BUG.
func claimsIn(folder string) (all []change, _ error) {
	folder, err := filepath.Abs(folder)
	if err != nil {
		return nil, err
	}
	file := filepath.Join(folder, claimsFile)
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	catalog := scenarios.Catalog()
	var heading string
	for i, line := range strings.Split(string(text), "\n") {
		switch words := strings.Fields(line); {
		case len(words) == 0 || strings.HasPrefix(words[0], "#"):
		case strings.HasPrefix(line, words[0]):
			heading = strings.TrimSpace(line)
		default:
			r, err := parseRow(catalog, folder, heading, words)
			if err != nil {
				return nil, fmt.Errorf("%s:%d: %w", file, i+1, err)
			}
			all = append(all, change{name: heading + "/" + r.bug.name, row: r})
		}
	}
	return all, nil
}

// parseRow reads the words of an indented line: a bug, and a part of the claim.
func parseRow(catalog []scenarios.Scenario, folder, heading string, words []string) (r row, err error) {
	at := slices.IndexFunc(catalog, func(s scenarios.Scenario) bool { return s.Name == heading })
	if at < 0 {
		return r, fmt.Errorf("a row must follow the name of a scenario of the catalog, got %q", heading)
	}
	r = row{scenario: catalog[at], part: strings.Join(words[1:], " "), everyday: at < everydayScenarios}
	if r.part == "" || !strings.Contains(r.scenario.Claim, r.part) {
		return r, fmt.Errorf("the row must quote a part of %q, got %q", r.scenario.Claim, r.part)
	}
	r.bug, err = findBug(folder, words[0])
	return r, err
}

// findBug resolves the name of a built-in defect, PATCH, or PATCH/DEFECT.
func findBug(folder, name string) (bug, error) {
	if _, err := scenarios.FindDefect(name); err == nil {
		return bug{name: name, defect: name}, nil
	}
	patch, _, hasDefect := strings.Cut(name, "/")
	b := bug{name: name, patch: patches.File(filepath.Join(folder, patch+".patch"))}
	if _, err := os.Stat(string(b.patch)); err != nil {
		return b, fmt.Errorf("%s is neither a built-in defect nor a patch: %w", name, err)
	}
	if hasDefect {
		b.defect = name
	}
	return b, nil
}
