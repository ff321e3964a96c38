package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/checker/knownfile"
	"muster/tools/patches"
)

// serverBugs returns the bugs in FOLDER/SERVER/NAME.json. Each is planted in a new checkout of its server's release.
func serverBugs(ctx context.Context, folder, checkouts string) (all []change, _ error) {
	files, err := filepath.Glob(filepath.Join(folder, "*", "*.json"))
	for _, file := range files {
		name := filepath.Base(filepath.Dir(file))
		s, known := patches.Servers[name]
		if !known {
			return nil, fmt.Errorf("%s: unknown server %q; choose etcd, nats, consul or discovery", file, name)
		}
		bug, err := readBug(file)
		if err != nil {
			return nil, err
		}
		s.Version = cmp.Or(bug.Version, s.Version)
		tree := filepath.Join(checkouts, name)
		c := change{name: name + "/" + strings.TrimSuffix(filepath.Base(file), ".json")}
		c.while = func(do func() error) error {
			if err := cmp.Or(s.CheckOut(ctx, tree), bug.plant(filepath.Join(tree, s.Main))); err != nil {
				return err
			}
			return do()
		}
		if s.SystemFile == "" {
			release := name + "@" + strings.TrimPrefix(s.Version, "v")
			c.changed.flags = []string{"--registry", name + "@" + tree}
			c.control.flags = []string{"--registry", release}
			if len(knownfile.ForRelease(release)) > 0 { // the release's own bugs are not the planted one
				c.changed.flags = append(c.changed.flags, "--known", release)
			}
		} else {
			c.server = filepath.Join(tree, s.Command)
			c.changed.flags = []string{"--system", s.SystemFile, "--node", c.server}
			c.control.flags = []string{"--system", s.SystemFile}
		}
		all = append(all, c)
	}
	return all, err
}

// serverEdit replaces Delete bytes at a position of a released file. Unlike a patch, it holds none of that file's code.
type serverEdit struct {
	File, Insert string
	// Line and Column count from 1, and Column counts bytes.
	Line, Column, Delete int
}

// serverBug is the content of a bug's file.
type serverBug struct {
	// Version is the release that it edits, if that is not the one in patches.Servers.
	Version string
	Edits   []serverEdit
}

func readBug(file string) (bug serverBug, _ error) {
	text, err := os.ReadFile(file)
	if err := cmp.Or(err, json.Unmarshal(text, &bug)); err != nil {
		return bug, fmt.Errorf("%s: %w", file, err)
	}
	return bug, nil
}

// plant applies the edits to a module's folder.
func (bug serverBug) plant(folder string) error {
	// The last comes first, so that the positions of the others stay valid.
	slices.SortFunc(bug.Edits, func(a, b serverEdit) int { return cmp.Or(b.Line-a.Line, b.Column-a.Column) })
	for _, e := range bug.Edits {
		if err := e.apply(filepath.Join(folder, e.File)); err != nil {
			return err
		}
	}
	return nil
}

func (e serverEdit) apply(file string) error {
	source, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	lines := bytes.SplitAfter(source, []byte("\n"))
	at := len(bytes.Join(lines[:min(max(e.Line-1, 0), len(lines))], nil)) + e.Column - 1
	if min(e.Line, e.Column) < 1 || e.Delete < 0 || at+e.Delete >= len(source) {
		return fmt.Errorf("%s:%d:%d is not within the file", e.File, e.Line, e.Column)
	}
	return os.WriteFile(file, slices.Replace(source, at, at+e.Delete, []byte(e.Insert)...), 0o666)
}
