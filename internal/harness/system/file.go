package system

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/internal/harness/programs"
	"muster/internal/harness/systemfile"
	"muster/internal/stage/clients"
	"muster/model/document"
	"muster/scenarios"
)

// resolveFile reads the system file, unless that has been done. The spec is then that of a registry, whose driver is
// the file.
func (s Spec) resolveFile() (Spec, error) {
	if s.file == nil {
		file, err := systemfile.Read(s.System, s.Node, s.Live)
		if err != nil {
			return s, fmt.Errorf("--system: %w", err)
		}
		s = s.withFile(file)
	}
	switch {
	case !s.Live && s.file.Server == "":
		return s, fmt.Errorf("%s has a command but no server, and simulated machines run only Go packages; "+
			"use muster live", s.System)
	case s.file.Adapter != "" && s.Protocol != "":
		return s, fmt.Errorf("--protocol selects one of Nacos's protocols, but %s has an adapter", s.file.Name)
	}
	return s, nil
}

func (s Spec) withFile(file *systemfile.File) Spec {
	s.file, s.System, s.Node, s.Registry = file, file.Path, "", file.Name+"@"+file.Version()
	return s
}

// fileConflict returns an error for options that --system excludes.
func (s Spec) fileConflict() error {
	switch {
	case len(s.Target) > 0:
		return errors.New("--system starts its own nodes, so it cannot be combined with --target")
	case len(s.Tags) > 0:
		return errors.New("--tags cannot be combined with --system; list them under tags in the system file")
	case s.Registry != "" && s.file == nil || s.Finding+s.Profile != "" || len(s.Defects) > 0:
		return errors.New("--system describes the whole registry, so it cannot be combined with " +
			"--registry, --hunt, --defect or --profile")
	}
	return nil
}

// File returns the system file of a resolved spec, or nil.
func (s Spec) File() *systemfile.File { return s.file }

// version returns another version of a resolved spec's registry. For a built-in one, text is a version or a folder. For
// a system file it is another such file, a package that replaces the server, or a version of a released server.
func (s Spec) version(text string) (Spec, error) {
	other := Spec{Variant: s.Variant, Preempting: s.Preempting, Live: s.Live, Loopback: s.Loopback}
	other.settings = s.settings
	name, _, _ := strings.Cut(s.Registry, "@")
	number := strings.TrimPrefix(strings.TrimPrefix(text, name+"@"), "v")
	numeric := number != "" && number[0] >= '0' && number[0] <= '9'
	_, statErr := os.Stat(text)
	switch {
	case s.file == nil && strings.HasPrefix(text, name+"@"):
		other.Registry = text
	case s.file == nil && (statErr == nil || filepath.IsAbs(text) || strings.HasPrefix(text, ".")):
		other.Registry = name + "@" + text
	case s.file == nil && !numeric:
		return s, fmt.Errorf("must be a version of %s, got %q; to compare revisions, name a checkout as %[1]s@FOLDER; "+
			"muster registries compares different registries",
			name, text)
	case s.file == nil:
		other.Registry = name + "@" + number
	case document.HasExtension(text):
		other.System = text
	default:
		other.System, other.Node = s.System, programs.Absolute(text)
		pack, _, released := strings.Cut(s.file.Server, "@")
		if released && !filepath.IsAbs(pack) && numeric && statErr != nil {
			other.Node = pack + "@v" + number
		}
	}
	return other.Resolve()
}

// resolveNext finds the version of the registry that Next names.
func (s Spec) resolveNext() (Spec, error) {
	if s.Next == "" || s.next != nil {
		return s, nil
	}
	next, err := s.version(s.Next)
	if err != nil {
		return s, fmt.Errorf("--node-next: %w", err)
	}
	from, _ := s.Driver()
	to, _ := next.Driver()
	if was, is := from.Facts().Ports, to.Facts().Ports; !slices.Equal(was, is) {
		return s, fmt.Errorf("--node-next: the ports must stay %v, got %v", was, is)
	}
	s.next = &next
	if s.file == nil {
		s.Next = next.Registry
	}
	return s, nil
}

// fileTags returns a copy of the build tags of the system file, if there is one.
func (s Spec) fileTags() []string {
	if s.file == nil {
		return nil
	}
	return slices.Clone(s.file.Tags)
}

// inAdapter explains an error from building the clients.
func (s Spec) inAdapter(err error) error {
	if err == nil || s.file == nil || s.file.Adapter == "" {
		return err
	}
	return fmt.Errorf("%s: adapter: %w\nAn adapter is a package with "+
		"func Connect(registries.Options) (registries.Adapter, error); see docs/reference/system-files.md",
		s.System, err)
}

// Sources returns the files and folders on which the runs of a system file depend, like programs.Sources.
func (s Spec) Sources(ctx context.Context) ([]string, error) {
	all, err := programs.Sources(ctx, s.file.Server, s.file.Tags...)
	if s.file.Known != "" {
		all = append(all, s.file.Known)
	}
	all = append(all, s.file.Sources()...)
	if err != nil || s.file.Adapter == "" {
		return all, err
	}
	generated, err := s.generateClients(ctx)
	if err != nil {
		return nil, err
	}
	linked, err := programs.Sources(ctx, generated.Folder, s.file.Tags...)
	for _, path := range linked {
		if target, err := filepath.EvalSymlinks(path); err == nil {
			all = append(all, target)
		}
	}
	return all, err
}

// generateClients returns the main package around the adapter of a system file.
func (s Spec) generateClients(ctx context.Context) (clients.Program, error) {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return clients.Program{}, err
	}
	cache, err := programs.Cache()
	if err != nil {
		return clients.Program{}, err
	}
	return clients.Generate(ctx, s.file.Facts(), root, cache)
}
