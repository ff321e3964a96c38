package main

import (
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"muster/internal/base/markdown"
	"muster/internal/results/exit"
)

// change is a patch or a defect of muster's node.
type change struct {
	name   string
	patch  patchFile
	defect string
	// exits is the exit code that a comparison must have, or nil if the change is only measured.
	exits *int
}

// knownChanges returns the changes on which the comparison is tuned, the harmless ones last.
func knownChanges() ([]change, error) {
	all := []change{
		{name: "regressions/patient-elections", exits: new(exit.Unexpected), defect: "consensus/patientElections"},
	}
	regressions, err := changesIn(filepath.Join(patchFolder, "regressions"), new(exit.Unexpected))
	if err != nil {
		return nil, err
	}
	harmless, err := changesIn(filepath.Join(patchFolder, "harmless"), new(exit.OK))
	return slices.Concat(all, regressions, harmless), err
}

func changesIn(folder string, exits *int) (all []change, _ error) {
	found, err := patchesIn(folder)
	for _, patch := range found {
		all = append(all, change{name: path.Join(filepath.Base(folder), patch.Name()), patch: patch, exits: exits})
	}
	return all, err
}

// against applies each change to a copy of HEAD, and compares that with HEAD on one core. For the known changes, it
// fails if a regression is missed or a harmless change raises an alarm. The patches of a folder are only measured.
func (b *bench) against(ctx context.Context) error {
	all, err := knownChanges()
	if len(b.arguments) > 0 {
		all, err = changesIn(b.arguments[0], nil)
	}
	if err != nil {
		return err
	}
	base, err := copyHead(ctx, filepath.Join(b.out, "_base"))
	if err != nil {
		return err
	}
	tree, err := copyHead(ctx, filepath.Join(b.out, "_changed"))
	if err != nil {
		return err
	}
	fmt.Print(markdown.Header("change", "result", "exit code:", "rank of the faulty line:", "CPU s, with builds:"))
	var wrong []error
	for _, c := range all {
		if !b.only.MatchString(c.name) {
			continue
		}
		var got compared
		compare := func() (err error) {
			got, err = b.compare(c, base, tree)
			return err
		}
		var faulty []lineRange
		if c.patch == "" {
			err = compare()
		} else if faulty, err = c.patch.Faulty(); err == nil {
			err = c.patch.While(tree, compare)
		}
		if err != nil {
			return err
		}
		code, cpu := got.ended.ExitCode(), wholeSeconds(cpuTime(got.ended))
		fmt.Print(markdown.Row(c.name, got.result, strconv.Itoa(code), got.rank(faulty), cpu))
		if c.exits != nil && code != *c.exits {
			wrong = append(wrong, fmt.Errorf("%s must exit with %d, got %d (%s)", c.name, *c.exits, code, got.result))
		}
	}
	return errors.Join(wrong...)
}

// compared is the result of a comparison, with the lines that it names for its first difference.
type compared struct {
	ended  *os.ProcessState
	result string
	lines  []lineRange
}

// rank returns the position of the first named line that is faulty, from 1. It is empty if no line is faulty.
func (c compared) rank(faulty []lineRange) string {
	at := slices.IndexFunc(c.lines, func(named lineRange) bool {
		return slices.ContainsFunc(faulty, named.Overlap)
	})
	switch {
	case len(faulty) == 0:
		return ""
	case at < 0:
		return "not named"
	}
	return strconv.Itoa(at + 1)
}

// compare runs muster in the changed tree, and keeps its output in the change's folder. No comparison profits from the
// runs of an earlier one.
func (b *bench) compare(c change, base, tree string) (got compared, _ error) {
	out := filepath.Join(b.out, c.name)
	if err := os.RemoveAll(out); err != nil {
		return got, err
	}
	command := exec.Command(b.muster, "explore", "--against", base, "--jobs", "1", "--for", b.limit.String(),
		"--seed", fmt.Sprint(b.seed), "--out", out, "--again")
	if c.defect != "" {
		command.Args = append(command.Args, "--defect", c.defect)
	}
	command.Dir, command.Env = tree, append(os.Environ(), "GOMAXPROCS=1")
	output, err := command.CombinedOutput()
	reports, _ := filepath.Glob(filepath.Join(out, "*", "comparison.xml"))
	if len(reports) == 0 {
		return got, fmt.Errorf("%s was not compared: %v\n%s", c.name, err, output)
	}
	if got, err = readComparison(reports[0]); err != nil {
		return got, fmt.Errorf("%s: %w", reports[0], err)
	}
	got.ended = command.ProcessState
	return got, os.WriteFile(filepath.Join(out, "output.txt"), output, 0o666)
}

// readComparison reads the properties of a comparison's JUnit file.
func readComparison(file string) (got compared, _ error) {
	var junit struct {
		Properties []struct {
			Name  string `xml:"name,attr"`
			Value string `xml:"value,attr"`
		} `xml:"testsuite>properties>property"`
	}
	text, err := os.ReadFile(file)
	if err == nil {
		err = xml.Unmarshal(text, &junit)
	}
	for _, p := range junit.Properties {
		switch p.Name {
		case "result":
			got.result = p.Value
		case "line":
			place, _, _ := strings.Cut(p.Value, " ")
			lines, malformed := parseLines(place)
			got.lines, err = append(got.lines, lines), errors.Join(err, malformed)
		}
	}
	return got, err
}
