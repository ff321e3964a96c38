package open

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/google/renameio/v2"

	"muster/internal/runner/runs"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source"
	"muster/internal/runner/system/source/systemfile"
	"muster/scenarios"
	"muster/sim/guest"
)

// Bundle describes a simulated system to another computer with the same build of muster. That computer gets the
// modules by their hashes, so it needs neither their sources nor Go. The zero value is muster's own node.
type Bundle struct {
	Node Module `json:"node,omitzero"`
	Next Module `json:"next,omitzero"`
	// Tags are the build tags of the node and its next version, for the commands that replay a run.
	Tags string `json:"tags,omitempty"`

	Registry string `json:"registry,omitempty"`
	Finding  string `json:"finding,omitempty"`
	Release  string `json:"release,omitempty"`
	Server   Module `json:"server,omitzero"`
	Clients  Module `json:"clients,omitzero"`

	// Files is JSON of the system files of the registry and of its next version, if it has any.
	Files string `json:"files,omitempty"`

	// Applications holds the hashes of the providers and consumers. Only the computer that has built them can run them,
	// because they may read files beside their sources.
	Applications string `json:"applications,omitempty"`

	Preempting scenarios.Preempting `json:"preempting,omitempty"`
}

// Module is a guest in a Bundle.
type Module struct {
	// Package is where a node was built from, for the commands that replay a run.
	Package string `json:"package"`
	Name    string `json:"name"`
	SHA256  string `json:"sha256"`
	Shims   string `json:"shims,omitempty"`
}

// Bundle returns the description of a simulated system, and the content of its modules by hash.
func (s *System) Bundle() (Bundle, map[string][]byte, error) {
	var applications []string
	for _, program := range s.Programs.Applications() {
		applications = append(applications, program.Guest().SHA256)
	}
	files := map[string][]byte{}
	for _, built := range []guest.Program{s.modules.node, s.modules.next, s.modules.server, s.modules.clients} {
		if built.SHA256 == "" {
			continue
		}
		var err error
		if files[built.SHA256], err = built.Read(); err != nil {
			return Bundle{}, nil, err
		}
	}
	var described []byte
	if s.Server.Is(system.KindFile) {
		var err error
		if described, err = json.Marshal(s.Spec.Files()); err != nil {
			return Bundle{}, nil, err
		}
	}
	module := func(pack string, built guest.Program) Module {
		return Module{pack, built.Name, built.SHA256, built.Shims}
	}
	return Bundle{
		Node: module(s.Spec.Node, s.modules.node), Next: module(s.Spec.Next, s.modules.next), Tags: s.Spec.TagList(),
		Registry: s.Spec.Registry, Finding: s.Spec.Finding, Release: s.Spec.Release, Preempting: s.Spec.Preempting,
		Server: module("", s.modules.server), Clients: module("", s.modules.clients), Files: string(described),
		Applications: strings.Join(applications, ","),
	}, files, nil
}

// Spec returns the system that the bundle describes, without its variant.
func (b Bundle) Spec() source.Spec {
	s := source.Spec{Node: b.Node.Package, Next: b.Next.Package, Registry: b.Registry, Finding: b.Finding,
		Release: b.Release, Tags: source.SplitTags(b.Tags), Preempting: b.Preempting}
	var files [2]*systemfile.File
	_ = json.Unmarshal([]byte(b.Files), &files) // without them, Open finds no driver
	return s.WithFiles(files)
}

// Store returns the content of the module with a hash.
type Store func(ctx context.Context, hash string) ([]byte, error)

// Open loads a bundle. own is muster's node, whose clients a replacement node uses. The modules are saved in folder.
func (b Bundle) Open(ctx context.Context, own *System, from Store, folder string) (*System, error) {
	if b.Applications != "" {
		return nil, errors.New("this computer lacks the providers and consumers of the sweep")
	}
	var m modules
	for saved, module := range map[*guest.Program]Module{
		&m.node: b.Node, &m.next: b.Next, &m.server: b.Server, &m.clients: b.Clients,
	} {
		var err error
		if *saved, err = module.save(ctx, from, folder); err != nil {
			return nil, fmt.Errorf("fetching the program %s: %w", module.Name, err)
		}
	}
	spec, err := b.Spec().Received()
	switch {
	case err != nil:
		return nil, fmt.Errorf("this build of muster cannot simulate the system: %w", err)
	case !spec.Can.Simulate:
		return nil, fmt.Errorf("this build of muster cannot simulate %s", spec.Server.Name)
	case spec.Server.Is(system.AnyNode):
		return withNodes(ctx, spec, own.Programs.Clone(), m)
	case spec.Server.Is(system.AnyRegistry):
		return withServers(ctx, spec, m)
	}
	finding, build, _ := spec.Bug()
	server := finding.Server(build)
	server.Program = m.server
	built, err := simulated.ServerPrograms(ctx, server, m.clients)
	if err != nil {
		return nil, err
	}
	return Simulated(spec, built), nil
}

// save writes the module into a folder, unless it is zero. Its hash is checked when it is loaded.
func (m Module) save(ctx context.Context, from Store, folder string) (guest.Program, error) {
	if m.SHA256 == "" {
		return guest.Program{}, nil
	}
	content, err := from(ctx, m.SHA256)
	if err != nil {
		return guest.Program{}, err
	}
	path := filepath.Join(folder, runs.Word(m.SHA256)+".wasm")
	saved := guest.Program{Name: m.Name, Path: path, SHA256: m.SHA256, Size: int64(len(content)), Shims: m.Shims}
	return saved, renameio.WriteFile(path, content, 0o666)
}
