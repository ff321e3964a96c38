package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// server is a third-party server that bugs are written for.
type server struct {
	// modules maps the folders of its checkout to their modules. Bugs edit the one in the folder main.
	modules       map[string]string
	main, version string
	// systemFile describes a server that is not a --registry, and command is then the folder of its main package.
	systemFile, command string
}

const etcd = "go.etcd.io/etcd/"

// servers maps the names of the folders with bugs to their servers.
var servers = map[string]server{
	"etcd": {main: "server", version: "v3.6.16", modules: map[string]string{
		"server": etcd + "server/v3", "api": etcd + "api/v3", "pkg": etcd + "pkg/v3",
		"client/pkg": etcd + "client/pkg/v3", "client/v3": etcd + "client/v3",
	}},
	"nats": {version: "v2.15.2", modules: map[string]string{".": "github.com/nats-io/nats-server/v2"}},
	"discovery": {
		version: "v1.2.0", modules: map[string]string{".": "github.com/bilibili/discovery"},
		systemFile: "examples/discovery/system.yaml", command: "cmd/discovery",
	},
}

// serverBugs returns the bugs in FOLDER/SERVER/NAME.json. Each is planted in a new checkout of its server's release.
func serverBugs(ctx context.Context, folder, checkouts string) (all []change, _ error) {
	files, err := filepath.Glob(filepath.Join(folder, "*", "*.json"))
	for _, file := range files {
		name := filepath.Base(filepath.Dir(file))
		s, known := servers[name]
		if !known {
			return nil, fmt.Errorf("%s: unknown server %q; choose etcd, nats or discovery", file, name)
		}
		tree := filepath.Join(checkouts, name)
		c := change{name: name + "/" + strings.TrimSuffix(filepath.Base(file), ".json")}
		c.while = func(do func() error) error {
			if err := cmp.Or(s.checkOut(ctx, tree), plant(file, filepath.Join(tree, s.main))); err != nil {
				return err
			}
			return do()
		}
		if s.systemFile == "" {
			c.changed.flags = []string{"--registry", name + "@" + tree}
			c.control.flags = []string{"--registry", name + "@" + strings.TrimPrefix(s.version, "v")}
		} else {
			c.server = filepath.Join(tree, s.command)
			c.changed.flags = []string{"--system", s.systemFile, "--node", c.server}
			c.control.flags = []string{"--system", s.systemFile}
		}
		all = append(all, c)
	}
	return all, err
}

// checkOut replaces a folder by a copy of the server's release.
func (s server) checkOut(ctx context.Context, tree string) error {
	if err := os.RemoveAll(tree); err != nil {
		return err
	}
	for folder, module := range s.modules {
		var downloaded struct{ Dir string }
		command := exec.CommandContext(ctx, "go", "mod", "download", "-json", module+"@"+s.version)
		command.Dir, command.Stderr = os.TempDir(), os.Stderr
		output, err := command.Output()
		if err := cmp.Or(err, json.Unmarshal(output, &downloaded)); err != nil {
			return fmt.Errorf("%v: %w\n%s", command, err, output)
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
