package sweep

import (
	"encoding/json"
	"fmt"
	"time"

	"muster/internal/runner/execution"
	"muster/internal/runner/system/open"
	"muster/internal/runner/system/source"
	"muster/internal/search/sweep"
	"muster/model/applaunch"
	"muster/model/run"
	"muster/scenarios"
)

// task describes the work for each seed. It is self-contained, so workers need no scenario files or sources.
type task struct {
	Scenario scenarios.Scenario `json:"scenario"`
	System   open.Bundle        `json:"nodes,omitzero"`
	Omitted  []run.Omission     `json:"omitted,omitempty"`
	Known    run.Known          `json:"known,omitzero"`
	// Flags and SharesFile are only for the commands that repeat a run.
	Flags      []string `json:"flags,omitempty"`
	SharesFile bool     `json:"shares_file,omitempty"`
	// Definition and Tail are those of the scenario, which its JSON lacks.
	Definition string        `json:"definition,omitempty"`
	Tail       time.Duration `json:"tail_ns,omitempty"`
	// ApplicationFiles is a hash, so that a sweep starts over if these files change.
	ApplicationFiles string `json:"application_files,omitempty"`
	// Variant is set for a family, whose members the worker must fit. Any other scenario has it applied.
	Variant *source.Variant `json:"variant,omitempty"`
}

// job returns the task's run with a seed, without a folder.
func (t task) job(seed uint64) scenarios.Job {
	j := t.System.Spec().Job("", t.Scenario, seed)
	j.Folder, j.Omitted, j.Scenario.Known = "", t.Omitted, t.Known
	j.Scenario.Definition = t.Definition
	j.Scenario.Tail = t.Tail
	j.Scenario.Flags = t.Flags
	j.Scenario.SharesFile = t.SharesFile
	return j
}

// fitting returns a worker's system as it must be described to fit the task's family, if it has one.
func (t task) fitting(on *open.System) (_ *open.System, err error) {
	if t.Variant == nil {
		return on, nil
	}
	described := *on
	spec := on.Spec
	spec.Variant = *t.Variant
	spec.Known = t.Known
	described.Resolved, err = spec.Received()
	return &described, err
}

// tasksOf returns a task for each scenario, by scenario name.
func tasksOf(on *open.System, chosen []scenarios.Scenario, bundle open.Bundle) (map[string]sweep.Task, error) {
	tasks := map[string]sweep.Task{}
	for _, s := range chosen {
		t := task{
			Scenario: s, System: bundle, Omitted: on.Omitted(s), Known: on.Spec.KnownFor(s),
			Flags: s.Flags, SharesFile: s.SharesFile, Definition: s.Definition, Tail: s.Tail,
			ApplicationFiles: applaunch.HashOfFiles(s.Applications),
		}
		if _, isFamily := s.Family(); isFamily {
			t.Variant = &on.Spec.Variant
		}
		text, err := json.Marshal(t)
		if err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
		tasks[s.Name] = sweep.Task(text)
	}
	return tasks, nil
}

// readTask decodes and validates a task from tasksOf.
func readTask(text sweep.Task) (t task, err error) {
	if err := json.Unmarshal([]byte(text), &t); err != nil {
		return t, fmt.Errorf("this build cannot read a task in the queue: %w", err)
	}
	if finding, _, ok := t.System.Spec().Bug(); ok && t.Scenario.File == "" {
		t.Scenario = finding.Scenario // each seed completes it
		return t, nil
	}
	return t, t.Scenario.Validate()
}

// maxTogether is the maximum number of scenarios in a piece of work. It is small so that one catalog keeps many
// workers busy.
const maxTogether = 8

// together groups the tasks of scenarios that share a prefix.
func together(chosen []scenarios.Scenario, tasks map[string]sweep.Task) [][]sweep.Task {
	var jobs []scenarios.Job
	for _, s := range chosen {
		jobs = append(jobs, scenarios.Job{Scenario: s})
	}
	var groups [][]sweep.Task
	for _, indexes := range execution.Groups(jobs, maxTogether) {
		var group []sweep.Task
		for _, i := range indexes {
			group = append(group, tasks[chosen[i].Name])
		}
		groups = append(groups, group)
	}
	return groups
}
