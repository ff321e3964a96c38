package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/internal/harness/programs"
	"muster/internal/harness/systemfile"
	"muster/internal/host/gocommand"
	"muster/internal/host/progress"
	"muster/internal/host/revision"
	"muster/model/document"
	"muster/scenarios"
	"muster/scenarios/simulated"
)

// Base is another build of a simulated system, with which the system is compared. It has no defects.
type Base struct {
	// Name is for reports. Argument selects the same base again, even after a branch has moved.
	Name, Argument string
	Spec           Spec
	// Notes are sentences for the user about what the two builds share, or take from different places.
	Notes []string
	// byHand, if the base is a copy of a revision, is advice for the case that it cannot be built.
	byHand string
	// ownNode is the folder of the main package, if the system is muster's node.
	ownNode string
}

// Base finds the base of a resolved spec. It builds nothing. For a registry, against is a version. For a node, it is a
// git revision, a folder, or anything else that --node accepts; for PACKAGE@VERSION also a version. The same goes
// for the server of a system file, whose base may also be another such file, and for the checkout of a registry. With
// applications, it is their revision or checkout, unless it is NAME@VERSION of the registry.
func (s Spec) Base(ctx context.Context, against string) (b Base, err error) {
	b = Base{Name: against, Argument: against, Spec: s}
	b.Spec.Defects = nil
	switch {
	case against == "":
		err = errors.New("must name a git revision, a folder or a version")
	case s.Finding != "":
		err = errors.New("cannot be combined with --hunt; muster find --release tries another version")
	case s.HasApplications() && !s.namesVersion(against):
		b.Spec = b.Spec.withPackagesOf(s.Applications)
		err = b.findApplications(ctx)
	case s.Checkout() != "":
		err = b.findInCheckout(ctx, s.Checkout())
	case s.Registry != "":
		err = b.findVersion(ctx)
	case s.Node != "":
		b.Spec.Node, err = b.findNode(ctx, s.Node, s.Tags)
	default:
		var root string
		if root, err = scenarios.ModuleRoot("."); err == nil && scenarios.Packed(root) {
			err = errors.New("this installation lacks the sources of muster's node; name your own with --node")
		}
		if err == nil {
			err = checkOwnRevision(ctx, root, against)
		}
		if err == nil {
			b.ownNode, err = b.findNode(ctx, filepath.Join(root, "cmd", "registry"), nil)
		}
	}
	if err != nil {
		return b, fmt.Errorf("--against: %w", err)
	}
	if s.ThirdParty() {
		b.Notes = append(b.Notes, environmentNotes()...)
	}
	return b, nil
}

// namesVersion reports whether the argument of --against is a version of the spec's registry, such as etcd@3.5.21.
func (s Spec) namesVersion(against string) bool {
	name, _, _ := strings.Cut(s.Registry, "@")
	return name != "" && strings.HasPrefix(against, name+"@")
}

// checkOwnRevision refuses a revision of the working directory's repository for muster's node in another. Otherwise a
// user who forgot --node would be told that muster's node has not changed.
func checkOwnRevision(ctx context.Context, root, against string) error {
	here, err := revision.Find(ctx, ".", against)
	if err != nil {
		return nil
	}
	if own, err := revision.Find(ctx, root, against); err == nil && own.SameRepository(here) {
		return nil
	}
	return fmt.Errorf("%s is a revision of this repository, but the system is muster's own node in %s; "+
		"name yours with --node or --system", against, root)
}

// findVersion selects another version of the registry.
func (b *Base) findVersion(ctx context.Context) (err error) {
	s, other := b.Spec, b.Argument
	if s.file != nil && !document.HasExtension(other) {
		if other, err = b.findInFile(ctx, s.file); err != nil {
			return err
		}
	}
	b.Spec, err = b.Spec.version(other)
	if s.file == nil {
		b.Name = b.Spec.Registry
	}
	b.Spec.Next, b.Spec.next, b.Spec.packages = s.Next, s.next, s.packages
	return err
}

// findInFile returns the base of a system file, as an argument of b.Spec.version. A revision or a checkout brings its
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
		b.byHand = found.ByHand()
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
func revisions() (string, error) {
	cache, err := programs.Cache()
	return filepath.Join(filepath.Dir(cache), "revisions"), err
}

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

// OpenBase builds the system's base. Both have the same clients.
func (s *System) OpenBase(ctx context.Context, b Base, log io.Writer) (base *System, err error) {
	if b.ownNode == "" {
		base, err = Open(ctx, b.Spec, log)
	} else {
		base, err = s.withOwnNode(ctx, b, log)
	}
	if err != nil && b.byHand != "" && ctx.Err() == nil {
		err = fmt.Errorf("%w\nIf the revision needs files that git does not track, %s", err, b.byHand)
	}
	if err != nil {
		return nil, fmt.Errorf("--against %s: %w", b.Name, err)
	}
	return base, nil
}

func (s *System) withOwnNode(ctx context.Context, b Base, log io.Writer) (*System, error) {
	defer progress.IfSlow(log, fmt.Sprintf("building the node of %s …", b.Name))()
	options, err := programs.Options(ctx, b.ownNode)
	if err != nil {
		return nil, err
	}
	built := s.Programs.Clone()
	if err := built.UseOwnNode(ctx, options); err != nil {
		return nil, err
	}
	return withNodes(ctx, b.Spec, built, s.modules)
}
