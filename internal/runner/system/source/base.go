package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/internal/runner/programs"
	"muster/internal/runner/revision"
	"muster/internal/runner/simulated"
	"muster/internal/runner/system"
	"muster/model/cache"
	"muster/model/gocommand"
)

// Base is another build of a simulated system, with which the system is compared. It has no defects.
type Base struct {
	// Name is for reports. Argument selects the same base again, even after a branch has moved.
	Name, Argument string
	Spec           Spec
	// Notes are sentences for the user about what the two builds share, or take from different places.
	Notes []string
	// ByHand, if the base is a copy of a revision, is advice for the case that it cannot be built.
	ByHand string
	// OwnNode is the folder of the main package, if the system is muster's node.
	OwnNode string
}

// Base finds the base of a system. It builds nothing. For a registry, against is a version. For a node, it is a
// git revision, a folder, or anything else that --node accepts; for PACKAGE@VERSION also a version. The same goes
// for the server of a system file, whose base may also be another such file, and for the checkout of a registry. With
// applications, it is their revision or checkout, unless it is NAME@VERSION of the registry.
func (s Resolved) Base(ctx context.Context, against string) (b Base, err error) {
	b = Base{Name: against, Argument: against, Spec: s.Spec}
	b.Spec.Defects = nil
	switch err = s.Check(Against); {
	case err != nil:
	case against == "":
		err = errors.New("must name a git revision, a folder or a version")
	case s.HasApplications() && !s.namesVersion(against):
		b.Spec = b.Spec.withPackagesOf(s.Applications)
		err = b.findApplications(ctx)
	default:
		err = s.origin().findBase(&b, ctx)
	}
	if err != nil {
		return b, fmt.Errorf("--against: %w", err)
	}
	if !s.Server.Is(system.KindOwnNode) {
		b.Notes = append(b.Notes, environmentNotes()...)
	}
	return b, nil
}

// namesVersion reports whether the argument of --against is a version of the spec's registry, such as etcd@3.5.21.
func (s Spec) namesVersion(against string) bool {
	name, _, _ := strings.Cut(s.Registry, "@")
	return name != "" && strings.HasPrefix(against, name+"@")
}

// program returns a main package with the tags of its build for simulated machines.
func program(pack string, tags []string) revision.Program {
	return revision.Program{Folder: pack, Tags: slices.Concat(tags, simulated.Tags)}
}

// findNode returns the base's counterpart of a main package.
func (b *Base) findNode(ctx context.Context, node string, tags []string) (string, error) {
	return b.findProgram(ctx, program(node, tags), program(node, tags))
}

// findProgram returns the base's counterpart of the main package wanted, which is compared with changed. Either may be
// named as for --node. A revision wins over a folder of the same name.
func (b *Base) findProgram(ctx context.Context, wanted, changed revision.Program) (string, error) {
	node, against := wanted.Folder, b.Argument
	_, statErr := os.Stat(against)
	if statErr != nil && (filepath.IsAbs(against) || strings.HasPrefix(against, ".")) {
		return "", statErr
	}
	if path, _, released := strings.Cut(node, "@"); released && !filepath.IsAbs(node) && statErr != nil {
		if !strings.Contains(against, "@") {
			b.Name = path + "@" + against
		}
		return b.Name, nil
	}
	folder, dependency, err := packageFolder(ctx, node)
	var found revision.Revision
	if err == nil {
		found, err = revision.Find(ctx, folder, against)
	}
	if changed.Folder == node {
		changed.Folder = cmp.Or(folder, node)
	}
	switch {
	case err == nil && dependency:
		return "", fmt.Errorf("%s is a dependency of this module, but its base would be built with its own go.mod; "+
			"name its folder, %s, to build both that way", node, folder)
	case err == nil:
		b.name(found)
		b.ByHand = found.ByHand()
		cache, err := revisions()
		if err == nil {
			folder, b.Notes, err = found.Base(ctx, cache, wanted.Tags, changed)
		}
		return folder, err
	case statErr == nil:
		wanted.Folder = counterpart(folder, programs.Absolute(against))
		b.Notes, err = revision.Check(ctx, wanted, changed)
		return wanted.Folder, err
	case strings.Contains(against, "/") && strings.Contains(against, "@") && !strings.Contains(against, "@{"):
		return against, nil
	}
	return "", err
}

// name makes the base's names those of the revision that its argument has selected.
func (b *Base) name(found revision.Revision) {
	if strings.HasPrefix(found.Commit, b.Argument) {
		b.Name = found.Commit[:8]
	} else {
		b.Name += " (" + found.Commit[:8] + ")"
	}
	b.Argument = found.Commit[:12]
}

// revisions returns the folder for the copies of revisions.
func revisions() (string, error) { return cache.Path("revisions") }

// packageFolder returns the folder of a package that is given by its absolute folder or its import path. dependency is
// set for an import path outside the main modules.
func packageFolder(ctx context.Context, pack string) (folder string, dependency bool, _ error) {
	// The folder may be one that only the base has.
	if info, err := os.Stat(pack); err == nil && info.IsDir() || err != nil && filepath.IsAbs(pack) {
		return pack, false, nil
	}
	const format = "{{with .Module}}{{.Main}}{{end}} {{.Dir}}"
	list := gocommand.New(ctx, "", []string{gocommand.NoFlags}, "list", "-find", "-f", format, "--", pack)
	found, err := list.Output()
	if err != nil {
		return "", false, fmt.Errorf("a revision needs the sources of --node, but there is no package at %s", pack)
	}
	main, folder, _ := strings.Cut(strings.TrimSuffix(string(found), "\n"), " ")
	return folder, main == "false", nil
}

// environmentNotes names the settings that users may take for a part of their change, although both builds have them
// or neither has.
func environmentNotes() (notes []string) {
	for flag := range strings.FieldsSeq(os.Getenv("GOFLAGS")) {
		if name, _, _ := strings.Cut(strings.TrimLeft(flag, `-'"`), "="); name == "modfile" || name == "overlay" {
			notes = append(notes, fmt.Sprintf("Neither build uses -%s from GOFLAGS.", name))
		}
	}
	if shims := os.Getenv("MUSTER_SHIMS"); shims != "" {
		notes = append(notes, fmt.Sprintf("Both builds use the shims in %s, so changes there are not compared.", shims))
	}
	return notes
}

// counterpart returns the package in another checkout that corresponds to folder. If other is not the root of a
// checkout or a module with such a package, it is taken for the package itself.
func counterpart(folder, other string) string {
	has := func(folder, name string) bool {
		_, err := os.Stat(filepath.Join(folder, name))
		return err == nil
	}
	for root := folder; root != filepath.Dir(root); root = filepath.Dir(root) {
		rest := strings.TrimPrefix(folder, root)
		bothModules := has(root, "go.mod") && has(other, "go.mod")
		if (bothModules || has(root, ".git")) && has(other, rest) {
			return filepath.Join(other, rest)
		}
	}
	return other
}

// useVersion replaces the base's server by another version of the registry, and keeps the rest.
func (b *Base) useVersion(other Spec) {
	other.Next = b.Spec.Next
	other.next = b.Spec.next
	other.packages = b.Spec.packages
	b.Spec = other
}
