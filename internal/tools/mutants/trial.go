package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/google/renameio/v2"

	"muster/internal/tools/mutants/mutant"
)

// trial is what has been tried against one mutant, or against the node without any (mutant.Watch). It is saved after
// every step.
type trial struct {
	// Build identifies the programs and the seed. A trial of another build starts again.
	Build string `json:"build"`
	// Played holds the recordings that have been replayed.
	Played map[string]outcome `json:"played,omitempty"`
	// Simulated holds the scenarios of the catalog that have been run, by name and profile.
	Simulated map[string]outcome `json:"simulated,omitempty"`
	// Runs counts the runs of the search, and Dismissed its findings that fail without the mutant too.
	Runs      int `json:"runs"`
	Dismissed int `json:"dismissed,omitempty"`
	// Recordings, Catalog and Search are the CPU time spent on each. LongestRound is the CPU time of the search's
	// longest round.
	Recordings   time.Duration `json:"recordings_ns"`
	Catalog      time.Duration `json:"catalog_ns"`
	Search       time.Duration `json:"search_ns"`
	LongestRound time.Duration `json:"longest_round_ns"`
	// Caught names what failed, and Evidence how. Both are empty for a survivor.
	Caught   string `json:"caught,omitempty"`
	Evidence string `json:"evidence,omitempty"`
	// Searched holds the lines that package mutant printed during the search.
	Searched map[string]bool `json:"searched,omitempty"`
}

// outcome is the result of replaying one file of recordings, or of running one scenario.
type outcome struct {
	CPU time.Duration `json:"cpu_ns"`
	// Failed lists the cases that did not match, or what went wrong in the run.
	Failed []string `json:"failed,omitempty"`
	// Printed holds the lines that package mutant printed.
	Printed map[string]bool `json:"printed,omitempty"`
}

// note keeps a line of a node's output if package mutant printed it.
func (p outcome) note(line string) {
	if strings.HasPrefix(line, mutant.Reached) || strings.HasPrefix(line, mutant.Changed) {
		p.Printed[line] = true
	}
}

func (t trial) cpu() time.Duration { return t.Recordings + t.Catalog + t.Search }

// caughtWithin reports whether the mutant was caught without exceeding a limit.
func (t trial) caughtWithin(limit time.Duration) bool { return t.Caught != "" && t.cpu() <= limit }

// over reports whether there is nothing left to try.
func (t trial) over(limit time.Duration) bool { return t.Caught != "" || t.cpu() >= limit }

// printed reports whether package mutant printed a line during a recording, a scenario or the search.
func (t trial) printed(line string) bool {
	for _, all := range []map[string]outcome{t.Played, t.Simulated} {
		for _, played := range all {
			if played.Printed[line] {
				return true
			}
		}
	}
	return t.Searched[line]
}

// trials is a folder that has a folder for each trial, with its state and the corpus of its search.
type trials string

func (t trials) folder(name string) string { return filepath.Join(string(t), name) }

func (t trials) file(name string) string { return filepath.Join(t.folder(name), "trial.json") }

// read returns an empty trial if none was saved.
func (t trials) read(name string) (read trial, err error) {
	text, err := os.ReadFile(t.file(name))
	if errors.Is(err, fs.ErrNotExist) {
		return read, nil
	}
	if err == nil {
		err = json.Unmarshal(text, &read)
	}
	if err != nil {
		return read, fmt.Errorf("%s: %w", t.file(name), err)
	}
	return read, nil
}

func (t trials) write(name string, state trial) error {
	text, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		return err
	}
	return renameio.WriteFile(t.file(name), append(text, '\n'), 0o666)
}

// resume returns a build's trial, and removes what another build left.
func (t trials) resume(name, build string) (trial, error) {
	state, err := t.read(name)
	if err != nil || state.Build == build {
		return state, err
	}
	if err := os.RemoveAll(t.folder(name)); err != nil {
		return state, err
	}
	return trial{Build: build}, os.MkdirAll(t.folder(name), 0o777)
}
