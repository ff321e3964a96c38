package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"

	"muster/internal/base/markdown"
	"muster/internal/results/exit"
	"muster/internal/tools/patches"
)

// change is a patch or a defect of muster's node, with the exit code that a comparison should have.
type change struct {
	name     string
	expected int
	patch    patches.Patch
	defect   string
}

// changes returns all changes, the harmless ones last.
func changes() ([]change, error) {
	all := []change{
		{name: "regressions/patient-elections", expected: exit.Unexpected, defect: "consensus/patientElections"},
	}
	for _, folder := range []string{"regressions", "harmless"} {
		found, err := patches.In(filepath.Join(patches.Folder, folder))
		if err != nil {
			return nil, err
		}
		for _, patch := range found {
			c := change{name: path.Join(folder, patch.Name()), expected: exit.Unexpected, patch: patch}
			if folder == "harmless" {
				c.expected = exit.OK
			}
			all = append(all, c)
		}
	}
	return all, nil
}

// against applies each change to a copy of HEAD, and compares that with HEAD on one core. It fails if a regression is
// missed or a harmless change raises an alarm.
func (b *bench) against(ctx context.Context) error {
	all, err := changes()
	if err != nil {
		return err
	}
	base, err := patches.Copy(ctx, filepath.Join(b.out, "_base"))
	if err != nil {
		return err
	}
	tree, err := patches.Copy(ctx, filepath.Join(b.out, "_changed"))
	if err != nil {
		return err
	}
	outcomes := map[int]string{exit.OK: "no worse", exit.Unexpected: "worse", exit.Failed: "undecided"}
	fmt.Print(markdown.Header("change", "outcome", "CPU seconds, with builds:"))
	var wrong []error
	for _, c := range all {
		if !b.only.MatchString(c.name) {
			continue
		}
		var ended *os.ProcessState
		compare := func() (err error) {
			ended, err = b.compare(c, base, tree)
			return err
		}
		if c.patch == "" {
			err = compare()
		} else {
			err = c.patch.While(tree, compare)
		}
		if err != nil {
			return err
		}
		outcome := outcomes[ended.ExitCode()]
		fmt.Print(markdown.Row(c.name, outcome, wholeSeconds(cpuTime(ended))))
		if ended.ExitCode() != c.expected {
			wrong = append(wrong, fmt.Errorf("%s must be %s, got %s", c.name, outcomes[c.expected], outcome))
		}
	}
	return errors.Join(wrong...)
}

// compare runs muster in the changed tree, and keeps its output in the change's folder.
func (b *bench) compare(c change, base, tree string) (*os.ProcessState, error) {
	out := filepath.Join(b.out, c.name)
	if err := os.RemoveAll(out); err != nil {
		return nil, err
	}
	command := exec.Command(b.muster, "explore", "--against", base, "--jobs", "1", "--for", b.limit.String(),
		"--seed", fmt.Sprint(b.seed), "--out", out)
	if c.defect != "" {
		command.Args = append(command.Args, "--defect", c.defect)
	}
	command.Dir, command.Env = tree, append(os.Environ(), "GOMAXPROCS=1")
	output, err := command.CombinedOutput()
	if reports, _ := filepath.Glob(filepath.Join(out, "*", "*.md")); len(reports) == 0 {
		return nil, fmt.Errorf("%s was not compared: %v\n%s", c.name, err, output)
	}
	return command.ProcessState, os.WriteFile(filepath.Join(out, "output.txt"), output, 0o666)
}
