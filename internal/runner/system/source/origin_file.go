package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"muster/internal/runner/clients"
	"muster/internal/runner/programs"
	"muster/internal/runner/revision"
	"muster/internal/runner/system"
	"muster/internal/runner/system/source/systemfile"
	"muster/model/document"
	"muster/scenarios"
)

// resolveFile reads the file of --system, unless that has been done. The spec is then that of a registry, whose driver
// is the file.
func (s Spec) resolveFile() (Spec, error) {
	if s.file == nil {
		file, err := systemfile.Read(s.System, s.Node, s.Live)
		if err != nil {
			return s, fmt.Errorf("--system: %w", err)
		}
		s = s.withFile(file)
	}
	switch {
	case !s.file.Live && !s.file.StartsNodes():
		return s, s.file.ErrNoServer()
	case !s.file.Live && s.file.Server == "":
		return s, fmt.Errorf("%s has a command but no server, and simulated machines run only Go packages; "+
			"use muster live", s.System)
	case s.file.Adapter != "" && s.Protocol != "":
		return s, fmt.Errorf("--protocol selects one of Nacos's protocols, but %s has an adapter", s.file.Name)
	}
	return s.resolveNext(s.fileVersion)
}

func (s Spec) describeFile() (system.Description, error) {
	file := s.file
	d := system.Registry(file, file.Version())
	d.Server.Kind = system.KindFile
	d.Server.Source = s.System
	if file.Node {
		d.Server.Source += " with the server " + file.Server
	}
	d.Server.Program = system.Program{Tags: file.Tags, Origin: s.System + ": server", Files: file.Sources()}
	if file.Builds() {
		d.Server.Program.Package = file.Server
	}
	d.Clients.Adapter = file.Adapter
	d.Can.RestoreDefaults = false
	d.Can.StandInForProvider = true // the adapter is the team's own
	return s.withNextRegistry(d)
}

func (b *Base) findFile(ctx context.Context) (err error) {
	text := b.Argument
	if !document.HasExtension(text) {
		if text, err = b.findInFile(ctx, b.Spec.file); err != nil {
			return err
		}
	}
	other, err := b.Spec.fileVersion(text)
	b.useVersion(other.Spec)
	return err
}

// fileVersion returns another version of a system file's registry. text is another such file, a package that replaces
// the server, or a version of a released server.
func (s Spec) fileVersion(text string) (Resolved, error) {
	other := s.withoutServer()
	if document.HasExtension(text) {
		other.System = text
		return other.Resolve()
	}
	other.System = s.System
	other.Node = programs.Absolute(text)
	number, numeric := versionNumber(s.file.Name, text)
	_, statErr := os.Stat(text)
	pack, _, released := strings.Cut(s.file.Server, "@")
	if released && !filepath.IsAbs(pack) && numeric && statErr != nil {
		other.Node = pack + "@v" + number
	}
	return other.Resolve()
}

// Files returns the system files of a resolved spec and of its next version. Each may be nil.
func (s Spec) Files() [2]*systemfile.File {
	return [2]*systemfile.File{s.file, cmp.Or(s.next, &Resolved{}).file}
}

// WithFiles is the inverse of Files, for a computer that lacks these files.
func (s Spec) WithFiles(files [2]*systemfile.File) Spec {
	if files[0] != nil {
		s = s.withFile(files[0])
	}
	if files[1] != nil {
		next, _ := Spec{}.withFile(files[1]).describe() // only settings and a next version can fail
		s.next = &next
	}
	return s
}

func (s Spec) withFile(file *systemfile.File) Spec {
	s.file = file
	s.System = file.Path
	s.Node = ""
	s.Registry = file.Name + "@" + file.Version()
	return s
}

// File returns the system file of a resolved spec, or nil.
func (s Spec) File() *systemfile.File { return s.file }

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
	generated, err := s.GenerateClients(ctx)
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

// GenerateClients returns the main package around the adapter of a system file.
func (s Spec) GenerateClients(ctx context.Context) (clients.Program, error) {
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

// findInFile returns the base of a system file, as an argument of Spec.fileVersion. A revision or a checkout brings its
// own system file if it has one, so that a change of the settings counts too.
func (b *Base) findInFile(ctx context.Context, file *systemfile.File) (string, error) {
	against, local := b.Argument, file.Version() == systemfile.Local
	_, version, _ := strings.Cut(against, "@")
	if !local && strings.Contains(against, ".") &&
		isVersion(cmp.Or(version, against)) {
		return against, nil
	}
	earlier, found, err := b.earlierFile(ctx, file)
	_, statErr := os.Stat(against)
	switch {
	case err != nil:
		return "", err
	case earlier == nil && !local && statErr != nil && version == "":
		return "", fmt.Errorf("%q must be a version of the server, or a git revision that has %s", against,
			filepath.Base(file.Path))
	case earlier == nil:
		return b.findNode(ctx, file.Server, file.Tags)
	case earlier.Version() != systemfile.Local || earlier.Server == "":
		if found.Commit != "" {
			b.name(found)
		}
		return earlier.Path, nil
	}
	b.Spec = b.Spec.withFile(earlier)
	// An import path or an absolute one names the work tree's server, and a relative one that of the base.
	server := earlier.Server
	if cache, err := revisions(); err == nil && found.Commit != "" && strings.HasPrefix(server, cache+"/") {
		rest, _ := filepath.Rel(filepath.Dir(earlier.Path), server) // both are absolute
		server = filepath.Join(filepath.Dir(file.Path), rest)
	} else if found.Commit == "" && filepath.IsAbs(server) && server != file.Server {
		b.Notes, err = revision.Check(ctx, program(server, earlier.Tags), program(file.Server, file.Tags))
		return earlier.Path, err
	}
	return b.findProgram(ctx, program(server, earlier.Tags), program(file.Server, file.Tags))
}

// earlierFile returns the system file of a revision or a checkout, or nil. The revision is zero for a checkout.
func (b *Base) earlierFile(ctx context.Context, file *systemfile.File) (*systemfile.File, revision.Revision, error) {
	if file.Node {
		return nil, revision.Revision{}, nil
	}
	cache, err := revisions()
	if err != nil {
		return nil, revision.Revision{}, err
	}
	folder := filepath.Dir(file.Path)
	found, err := revision.Find(ctx, folder, b.Argument)
	switch _, statErr := os.Stat(b.Argument); {
	case err == nil:
		if folder, err = found.Copy(ctx, cache); errors.Is(err, revision.ErrNoFolder) {
			return nil, found, nil
		} else if err != nil {
			return nil, found, err
		}
	case statErr == nil:
		found, folder = revision.Revision{}, counterpart(folder, programs.Absolute(b.Argument))
	default:
		return nil, found, nil // the server may be in another repository
	}
	path := filepath.Join(folder, filepath.Base(file.Path))
	if _, err := os.Stat(path); err != nil {
		return nil, found, nil
	}
	earlier, err := systemfile.Read(path, "", false)
	return earlier, found, err
}
