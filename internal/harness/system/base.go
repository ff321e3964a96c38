package system

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"golang.org/x/mod/semver"

	"muster/internal/harness/programs"
	"muster/internal/harness/systemfile"
	"muster/internal/host/progress"
	"muster/internal/host/revision"
	"muster/internal/host/self"
	"muster/model/document"
	"muster/scenarios"
)

// Base is another build of a simulated system, with which the system is compared. It has no defects.
type Base struct {
	// Name is for reports. Argument selects the same base again, even after a branch has moved.
	Name, Argument string
	Spec           Spec
	// ownNode is the folder of the main package, if the system is muster's node.
	ownNode string
}

// Base finds the base of a resolved spec. It builds nothing. For a registry, against is a version. For a node, it is a
// git revision, a folder, or anything else that --node accepts; for PACKAGE@VERSION also a version. The same goes
// for the server of a system file, whose base may also be another such file.
func (s Spec) Base(ctx context.Context, against string) (b Base, err error) {
	b = Base{Name: against, Argument: against, Spec: s}
	b.Spec.Defects = nil
	switch {
	case against == "":
		err = errors.New("must name a git revision, a folder or a version")
	case s.Finding != "":
		err = errors.New("cannot be combined with --hunt; muster find --release tries another version")
	case s.Registry != "":
		err = b.findVersion(ctx)
	case s.Node != "":
		b.Spec.Node, err = b.findNode(ctx, s.Node)
	default:
		var root string
		if root, err = scenarios.ModuleRoot("."); err == nil && scenarios.Packed(root) {
			err = errors.New("this installation lacks the sources of muster's node; name your own with --node")
		}
		if err == nil {
			b.ownNode, err = b.findNode(ctx, filepath.Join(root, "cmd", "registry"))
		}
	}
	if err != nil {
		return b, fmt.Errorf("--against: %w", err)
	}
	return b, nil
}

// findVersion selects another version of the registry.
func (b *Base) findVersion(ctx context.Context) (err error) {
	s, other := b.Spec, b.Argument
	if s.file != nil && !document.HasExtension(other) {
		if other, err = b.findInFile(ctx, s.file); err != nil {
			return err
		}
	}
	if b.Spec, err = s.version(other); s.file == nil {
		b.Name = b.Spec.Registry
	}
	b.Spec.Next, b.Spec.next = s.Next, s.next
	return err
}

// findInFile returns the base of a system file, as an argument of Spec.version. A revision or a checkout brings its own
// system file if it has one, so that a change of the settings counts too.
func (b *Base) findInFile(ctx context.Context, file *systemfile.File) (string, error) {
	local := file.Version() == systemfile.Local
	_, version, _ := strings.Cut(b.Argument, "@")
	if !local && strings.Contains(b.Argument, ".") &&
		semver.IsValid("v"+strings.TrimPrefix(cmp.Or(version, b.Argument), "v")) {
		return b.Argument, nil
	}
	whole := *b
	if folder, err := whole.findNode(ctx, filepath.Dir(file.Path)); err == nil && !file.Node {
		path := filepath.Join(folder, filepath.Base(file.Path))
		earlier, err := systemfile.Read(path, "", false)
		if _, statErr := os.Stat(path); err != nil && statErr == nil {
			return "", err
		}
		// A server outside the repository would be compared with itself.
		if err == nil && (!local || earlier.Server != file.Server) {
			*b = whole
			return earlier.Path, nil
		}
	}
	if _, statErr := os.Stat(b.Argument); !local && statErr != nil && version == "" {
		return "", fmt.Errorf("%q must be a version of the server, or a git revision that has %s", b.Argument,
			filepath.Base(file.Path))
	}
	return b.findNode(ctx, file.Server)
}

// findNode returns the base's counterpart of a main package. A revision wins over a folder of the same name.
func (b *Base) findNode(ctx context.Context, node string) (string, error) {
	against := b.Argument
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
	folder, err := packageFolder(ctx, node)
	var found revision.Revision
	if err == nil {
		found, err = revision.Find(ctx, folder, against)
	}
	switch {
	case err == nil:
		if b.Argument = found.Commit[:12]; strings.HasPrefix(found.Commit, against) {
			b.Name = found.Commit[:8]
		} else {
			b.Name += " (" + found.Commit[:8] + ")"
		}
		cache, err := programs.Cache()
		if err != nil {
			return "", err
		}
		return found.Copy(ctx, filepath.Join(filepath.Dir(cache), "revisions"))
	case statErr == nil:
		return counterpart(folder, programs.Absolute(against)), nil
	case strings.Contains(against, "/") && strings.Contains(against, "@") && !strings.Contains(against, "@{"):
		return against, nil
	}
	return "", err
}

// packageFolder returns the folder of a package that is given by its absolute folder or its import path.
func packageFolder(ctx context.Context, pack string) (string, error) {
	if info, err := os.Stat(pack); err == nil && info.IsDir() {
		return pack, nil
	}
	list := exec.CommandContext(ctx, "go", "list", "-find", "-f", "{{.Dir}}", "--", pack)
	list.Env = append(os.Environ(), self.NoGoFlags)
	folder, err := list.Output()
	if err != nil {
		return "", fmt.Errorf("a revision needs the sources of --node, but there is no package at %s", pack)
	}
	return strings.TrimSpace(string(folder)), nil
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
