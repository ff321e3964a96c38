package main

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"

	"github.com/google/renameio/v2"
	"github.com/spf13/cobra"

	"muster/scenarios"
	"muster/scenarios/simulated"
	"muster/sim/guest"
	"muster/sweep"
)

// sweepTask describes the work for each seed. It is self-contained, so workers need no scenario files or sources.
type sweepTask struct {
	Scenario scenarios.Scenario `json:"scenario"`
	Nodes    sweptNodes         `json:"nodes,omitzero"`
}

// sweptNodes are the programs of --node and --node-next. A zero value means muster's node.
type sweptNodes struct {
	Node sweptGuest `json:"node,omitzero"`
	Next sweptGuest `json:"next,omitzero"`
}

// sweptGuest is a guest stored in the queue under its hash.
type sweptGuest struct {
	// Package is where it was built from, for the commands that replay a run.
	Package string `json:"package"`
	Name    string `json:"name"`
	SHA256  string `json:"sha256"`
}

// tasksOf returns a task for each scenario, by scenario name.
func tasksOf(chosen []scenarios.Scenario, nodes sweptNodes) (map[string]sweep.Task, error) {
	tasks := map[string]sweep.Task{}
	for _, s := range chosen {
		text, err := json.Marshal(sweepTask{s, nodes})
		if err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
		tasks[s.Name] = sweep.Task(text)
	}
	return tasks, nil
}

// readTask decodes and validates a task from tasksOf.
func readTask(text sweep.Task) (task sweepTask, err error) {
	if err := json.Unmarshal([]byte(text), &task); err != nil {
		return task, fmt.Errorf("a task that this build cannot read: %w", err)
	}
	return task, task.Scenario.Validate()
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
	for _, family := range scenarios.Families(jobs, maxTogether) {
		var group []sweep.Task
		for _, i := range family {
			group = append(group, tasks[chosen[i].Name])
		}
		groups = append(groups, group)
	}
	return groups
}

// buildNodes builds the packages of --node and --node-next, and returns their modules as files for the queue.
func buildNodes(command *cobra.Command, node, next string) (nodes sweptNodes, files map[string][]byte, err error) {
	files = map[string][]byte{}
	build := func(flag, pack string) (sweptGuest, error) {
		if pack == "" {
			return sweptGuest{}, nil
		}
		built, err := namedGuest(command, flag, pack)
		if err == nil {
			files[built.SHA256], err = built.Read()
		}
		return sweptGuest{absolutePackage(pack), built.Name, built.SHA256}, err
	}
	if nodes.Node, err = build("--node", node); err == nil {
		nodes.Next, err = build("--node-next", next)
	}
	return nodes, files, err
}

// fileSource returns a file of a sweep's plan.
type fileSource func(ctx context.Context, name string) ([]byte, error)

// inPlaceOf returns a copy of ours that uses these nodes. It saves their modules in folder.
func (n sweptNodes) inPlaceOf(
	ctx context.Context, ours *simulated.Programs, from fileSource, folder string,
) (*simulated.Programs, error) {
	programs := ours.Clone()
	if n.Node.Package != "" {
		node, err := n.Node.save(ctx, from, folder)
		if err == nil {
			err = programs.UseNode(ctx, n.Node.Package, node)
		}
		if err != nil {
			return nil, fmt.Errorf("--node %s: %w", n.Node.Package, err)
		}
	}
	if n.Next.Package != "" {
		next, err := n.Next.save(ctx, from, folder)
		if err != nil {
			return nil, fmt.Errorf("--node-next %s: %w", n.Next.Package, err)
		}
		programs.UseNext(n.Next.Package, next)
	}
	return programs, nil
}

// save writes the guest's module into a folder. Its hash is checked when it is loaded.
func (g sweptGuest) save(ctx context.Context, from fileSource, folder string) (guest.Program, error) {
	module, err := from(ctx, g.SHA256)
	if err != nil {
		return guest.Program{}, err
	}
	path := filepath.Join(folder, wordOf(g.SHA256)+".wasm")
	saved := guest.Program{Name: g.Name, Path: path, SHA256: g.SHA256, Size: int64(len(module))}
	return saved, renameio.WriteFile(path, module, 0o666)
}
