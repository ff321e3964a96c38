package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"muster/scenarios"
	"muster/tools/patches"
)

// system says how muster is started for one build of a server.
type system struct {
	// tree is the working directory, whose node muster builds. It is empty for other servers.
	tree  string
	flags []string
}

// change is a difference between two builds of a server.
type change struct {
	name string
	// folder names the change's folder, if its name does not.
	folder           string
	changed, control system
	// while makes the change, calls do, and undoes what would affect the next change.
	while func(do func() error) error
	// index is the position in the whole set. A search's seed follows from it, so -only does not change the search.
	index int
	// server is the folder of the changed main package, if a system file describes the system.
	server string
	// defect is set if the change is a built-in defect. The cases of its search then switch it on.
	defect bool
	// unnoticeable is set for a mutant that no client could notice.
	unnoticeable bool
	// row is set for the method claims, which needs only this and the name.
	row row
}

// changesOf returns the changes of a set, as the package's comment lists them.
func (d *detector) changesOf(ctx context.Context, method, set string) ([]change, error) {
	if method == "claims" {
		return claimsIn(set)
	}
	switch set {
	case "servers", "servers-tuned":
		return serverBugs(ctx, filepath.Join(patches.Folder, set), filepath.Join(d.out, "checkouts"))
	case "defects":
		root, err := scenarios.ModuleRoot(".")
		var all []change
		for _, defect := range scenarios.Defects() {
			if defect.Violates() {
				all = append(all, node{root, root}.withDefect(defect.Name))
			}
		}
		return all, err
	}
	changed, changedErr := patches.CopyHead(ctx, filepath.Join(d.out, "_changed"))
	control, controlErr := patches.CopyHead(ctx, filepath.Join(d.out, "_control"))
	if err := errors.Join(changedErr, controlErr); err != nil {
		return nil, err
	}
	n := node{changed, control}
	if set == "mutants" {
		return n.mutants(d.seed)
	}
	return n.withPatches(set)
}

// node holds two source trees of muster's node, of which only the first is edited.
type node struct{ changed, control string }

func (n node) change(name string, while func(do func() error) error) change {
	return change{name: name, changed: system{tree: n.changed}, control: system{tree: n.control}, while: while}
}

func (n node) withDefect(name string) change {
	c := n.change(name, func(do func() error) error { return do() })
	c.changed.flags, c.defect = []string{"--defect", name}, true
	return c
}

func (n node) withPatches(folder string) (all []change, _ error) {
	found, err := patches.In(folder)
	for _, patch := range found {
		name := path.Join(filepath.Base(filepath.Dir(string(patch))), patch.Name())
		c := n.change(name, func(do func() error) error { return patch.While(n.changed, do) })
		all = append(all, c)
	}
	return all, err
}

// choose returns the changes that match one of the words of -only, or all if there is none.
func (d *detector) choose(all []change, only string) (chosen []change, _ error) {
	var tests []func(change) bool
	for _, word := range strings.Fields(only) {
		pattern, err := regexp.Compile(word)
		switch {
		case err != nil:
			return nil, fmt.Errorf("-only: %w", err)
		case word == "noticeable":
			tests = append(tests, func(c change) bool { return !c.unnoticeable })
		case word == "everyday":
			tests = append(tests, func(c change) bool { return c.row.everyday })
		default:
			tests = append(tests, func(c change) bool { return pattern.MatchString(c.name) })
		}
	}
	for i, c := range all {
		c.index = i
		if len(tests) == 0 || slices.ContainsFunc(tests, func(matches func(change) bool) bool { return matches(c) }) {
			chosen = append(chosen, c)
		}
	}
	if len(chosen) == 0 {
		return nil, fmt.Errorf("none of the %d changes matches %q", len(all), only)
	}
	return chosen, nil
}

// folder returns the folder for the runs of a change.
func (d *detector) folder(c change) string { return filepath.Join(d.out, cmp.Or(c.folder, c.name)) }
