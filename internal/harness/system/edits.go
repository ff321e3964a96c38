package system

import (
	"context"
	"io"
	"path/filepath"
	"sync"

	"muster/internal/harness/programs"
	"muster/internal/host/revision"
	"muster/internal/results/brief"
	"muster/scenarios"
)

// LastCommit is the revision with which a work tree with edits is compared.
const LastCommit = "HEAD"

// edits holds the last commit of a system's sources, if they differ from it.
type edits struct {
	once sync.Once
	base *Base
	// commit is its hash, in the repository that contains folder.
	commit, folder string
}

// Edited reports whether the sources of a simulated server have uncommitted edits, so that LastCommit is a base for it.
// It builds nothing. Without git or without sources, it reports false.
func (s *System) Edited(ctx context.Context) bool {
	if s.edits == nil {
		return false
	}
	s.edits.once.Do(func() {
		folder, edited := s.Spec.findEdits(ctx)
		if !edited {
			return
		}
		last, _ := revision.Find(ctx, folder, LastCommit)          // without a commit, there is no base either
		if base, err := s.Spec.Base(ctx, LastCommit); err == nil { // the commit may lack the whole program
			s.edits.base, s.edits.commit, s.edits.folder = &base, last.Commit, folder
		}
	})
	return s.edits.base != nil
}

// Edits describes the edits for a run folder. Edited must have reported true.
func (s *System) Edits() brief.Edits {
	return brief.Edits{Against: LastCommit, Commit: s.edits.commit, Folder: programs.Absolute(s.edits.folder)}
}

// OpenLastCommit builds the system without its edits. Edited must have reported true.
func (s *System) OpenLastCommit(ctx context.Context, log io.Writer) (*System, error) {
	return s.OpenBase(ctx, *s.edits.base, log)
}

// findEdits returns the folder of the applications or else the server, and whether its sources have uncommitted edits.
func (s Spec) findEdits(ctx context.Context) (folder string, edited bool) {
	for _, pack := range s.packages {
		if folder, edited = editsOf(ctx, pack, nil, nil); edited {
			break
		}
	}
	if len(s.packages) > 0 {
		return folder, edited
	}
	pack, tags := s.Node, s.Tags
	var sources []string
	switch {
	case s.file != nil:
		pack, tags, sources = s.file.Server, s.file.Tags, s.file.Sources()
	case s.Checkout() != "":
		pack = s.Checkout()
	case !s.ThirdParty():
		root, err := scenarios.ModuleRoot(".")
		if err != nil {
			return "", false
		}
		pack = filepath.Join(root, "cmd", "registry")
	case pack == "":
		return "", false
	}
	return editsOf(ctx, pack, tags, sources)
}

// editsOf is findEdits for one package, and for further sources.
func editsOf(ctx context.Context, pack string, tags, sources []string) (folder string, edited bool) {
	folder, _, err := packageFolder(ctx, pack)
	if err != nil {
		return "", false
	}
	edits, err := revision.Uncommitted(ctx, folder)
	if err != nil || len(edits) == 0 {
		return "", false
	}
	built, err := programs.Sources(ctx, pack, tags...)
	return folder, err == nil && edits.Touch(append(sources, built...))
}
