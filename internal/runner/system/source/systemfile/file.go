// Package systemfile reads system files. A system file describes a registry from outside muster's repository: how its
// nodes start, which adapter its clients use, and what it promises. A [File] is a driver like the built-in ones.
package systemfile

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/checker/knownfile"
	"muster/checker/verdict"
	"muster/model/document"
	"muster/model/run"
	"muster/model/secret"
	"muster/model/vault"
	"muster/registries"
)

// Settings are the keys of a system file, which docs/reference/system-files.md describes.
type Settings struct {
	Name          string              `json:"name"`
	Server        string              `json:"server"`
	Tags          []string            `json:"tags"`
	Executable    []string            `json:"command"`
	Ports         []int               `json:"ports"`
	Arguments     []string            `json:"args" key:"arguments"`
	Environment   map[string]string   `json:"environment"`
	Files         map[string]string   `json:"files"`
	StartInterval time.Duration       `json:"start_interval"`
	Startup       time.Duration       `json:"startup"`
	Probes        bool                `json:"probes"`
	Log           Log                 `json:"log"`
	Adapter       string              `json:"adapter"`
	Lists         *Lists              `json:"lists,omitempty"`
	Promises      Promises            `json:"promises"`
	Tolerances    []verdict.Tolerance `json:"tolerances"`
	Ranges        []registries.Range  `json:"ranges"`
	Known         string              `json:"known,omitempty"`
	Avoid         map[string]string   `json:"avoid,omitempty"`
}

// Log holds regular expressions for the lines in which a node announces its role.
type Log struct {
	Leader   string `json:"leader"`
	Follower string `json:"follower"`
}

// Lists says what the system's lists can show, besides one healthy entry for each instance.
type Lists struct {
	Unhealthy  bool `json:"unhealthy"`
	Duplicates bool `json:"duplicates"`
}

// File is a valid system file with everything that it refers to. It is plain data, so that a sweep can send it to other
// computers. Its folders are absolute.
type File struct {
	Settings
	Path string
	// Templates holds the text of each of Files, by its path on the node.
	Templates map[string]string
	// KnownFailures is the content of the file that Known names.
	KnownFailures []run.KnownFailure `json:"-"`
	// Node is set if Server comes from --node.
	Node bool
	// Live is set if the nodes are real processes.
	Live bool
}

// Is reports whether a path names a document that is meant as a system file rather than as a scenario.
func Is(path string) bool {
	if !document.HasExtension(path) {
		return false
	}
	d, err := document.ReadFile(path)
	return err == nil && !d.Mentions("plan", "draw", "load", "cluster") &&
		d.Mentions("server", "adapter", "promises", "ports", "command", "arguments", "args", "environment")
}

// Read reads and checks a system file. node, if not empty, replaces the file's server and command. Errors name the
// line, the column and the key.
func Read(path, node string, live bool) (*File, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return nil, fmt.Errorf("%s is a folder; name a system file, such as %s", path,
			filepath.Join(path, "system.yaml"))
	}
	d, err := document.ReadFile(path)
	if err != nil {
		return nil, err
	}
	f := &File{Node: node != "", Live: live}
	if f.Path, err = filepath.Abs(path); err != nil {
		return nil, err
	}
	if err := f.decode(d, node); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return f, nil
}

func (f *File) decode(d *document.Document, node string) error {
	if err := d.Decode(&f.Settings); err != nil {
		return err
	}
	if _, err := os.Stat(f.beside(f.Server)); f.Server != "" && (err == nil || isRelative(f.Server)) {
		f.Server = f.beside(f.Server)
	}
	if node != "" {
		f.Server, f.Executable = node, nil
	}
	if f.Adapter != "" {
		f.Adapter = f.beside(f.Adapter)
	}
	if f.Known != "" {
		f.Known = f.beside(f.Known)
		var err error
		if f.KnownFailures, err = knownfile.Read(f.Known); err != nil {
			d.Errorf("known", "%w", err)
		}
	}
	f.check(d)
	return d.Err()
}

// beside returns the absolute form of a path that is relative to the file.
func (f *File) beside(path string) string {
	if filepath.IsAbs(path) {
		return path
	}
	return filepath.Join(filepath.Dir(f.Path), path)
}

func isRelative(path string) bool {
	return strings.HasPrefix(path, "./") || strings.HasPrefix(path, "../")
}

// Sources returns the paths of the file and of its templates.
func (f *File) Sources() []string {
	all := []string{f.Path}
	for _, template := range f.Files {
		all = append(all, f.beside(template))
	}
	return all
}

// StartsNodes reports whether the file says how to start a node. Otherwise it describes only a running cluster.
func (f *File) StartsNodes() bool { return f.Server != "" || len(f.Executable) > 0 }

// ErrNoServer returns the error for starting the nodes of a file that does not say how.
func (f *File) ErrNoServer() error {
	return fmt.Errorf("%s: server: is missing; give the folder of a main package or PACKAGE@VERSION, or for live "+
		"runs a command, or name a running cluster with muster live --target", f.Path)
}

// Builds reports whether the nodes run Server, which muster builds, instead of a command.
func (f *File) Builds() bool { return !f.Live || len(f.Executable) == 0 }

// StartHash identifies the settings that affect a run, apart from its scenario and its programs. If the file has
// secrets, a plus sign and their hash with the user's key follow.
func (f *File) StartHash() string {
	s := f.replacedStart(secret.Masked.Around(action))
	shared := hash(s.executable, f.Ports, s.arguments, s.environment, f.Templates, f.StartInterval, f.Log)
	if shared == hash(f.Executable, f.Ports, f.Arguments, f.Environment, f.Templates, f.StartInterval, f.Log) {
		return shared
	}
	keyed := vault.Sum(fmt.Sprintf("system %q %q %q", f.Executable, f.Arguments, f.Environment))
	return fmt.Sprintf("%s+%.4x", shared, keyed)
}

// PromisesHash identifies the settings that affect scenarios.
func (f *File) PromisesHash() string {
	return hash(f.Promises, f.Tolerances, f.Startup, f.StartInterval)
}

// SearchHash is like PromisesHash, but also covers what a search draws.
func (f *File) SearchHash() string {
	if len(f.Avoid) > 0 {
		return hash(f.PromisesHash(), f.Ranges, slices.Sorted(maps.Keys(f.Avoid)))
	}
	if len(f.Ranges) == 0 { // stored searches keep their names
		return f.PromisesHash()
	}
	return hash(f.PromisesHash(), f.Ranges)
}

func hash(values ...any) string {
	text, _ := json.Marshal(values) // plain data always encodes
	return fmt.Sprintf("%x", sha256.Sum256(text))[:8]
}
