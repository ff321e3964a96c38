package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// checkOut replaces a folder by a copy of the server's release.
func (s server) checkOut(tree string) error {
	if err := os.RemoveAll(tree); err != nil {
		return err
	}
	for folder, module := range s.modules {
		var downloaded struct{ Dir string }
		output, err := outputOf(os.TempDir(), "go", "mod", "download", "-json", module+"@"+s.version)
		if err := cmp.Or(err, json.Unmarshal(output, &downloaded)); err != nil {
			return err
		}
		if err := os.CopyFS(filepath.Join(tree, folder), os.DirFS(downloaded.Dir)); err != nil {
			return err
		}
	}
	return nil
}

// serverEdit replaces Delete bytes at a position of a released file. Unlike a patch, it holds none of that file's code.
type serverEdit struct {
	File, Insert string
	// Line and Column count from 1, and Column counts bytes.
	Line, Column, Delete int
}

// plant applies the edits of the bug in a file to a module's folder.
func plant(file, folder string) error {
	var bug struct{ Edits []serverEdit }
	text, err := os.ReadFile(file)
	if err := cmp.Or(err, json.Unmarshal(text, &bug)); err != nil {
		return err
	}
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
