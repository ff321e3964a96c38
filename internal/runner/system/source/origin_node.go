package source

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"muster/internal/runner/revision"
	"muster/internal/runner/system"
	"muster/scenarios"
)

// describeNode describes the package of --node, or else muster's node. A target that speaks Nacos's API begins as
// muster's node too.
func (s Spec) describeNode() (system.Description, error) {
	d := system.OwnNode()
	if s.Node != "" {
		d = system.Node(system.Program{Package: s.Node, Tags: s.Tags, Origin: "--node"})
	}
	if s.Next != "" {
		d.Server.Next = new(system.Node(system.Program{Package: s.Next, Tags: s.Tags, Origin: "--node-next"}).Server)
	}
	return d, nil
}

func (b *Base) findOwnNode(ctx context.Context) error {
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		return err
	}
	if scenarios.Packed(root) {
		return errors.New("this installation lacks the sources of muster's node; name your own with --node")
	}
	if err := checkOwnRevision(ctx, root, b.Argument); err != nil {
		return err
	}
	b.OwnNode, err = b.findNode(ctx, ownPackage(root), nil)
	return err
}

// ownPackage returns the folder of the main package of muster's node, in muster's sources.
func ownPackage(root string) string { return filepath.Join(root, "cmd", "registry") }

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

func (b *Base) findUsersNode(ctx context.Context) (err error) {
	b.Spec.Node, err = b.findNode(ctx, b.Spec.Node, b.Spec.Tags)
	return err
}
