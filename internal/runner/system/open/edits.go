package open

import (
	"context"
	"io"
	"sync"

	"muster/internal/runner/programs"
	"muster/internal/runner/revision"
	"muster/internal/runner/system/source"
	"muster/reports/brief"
)

// LastCommit is the revision with which a work tree with edits is compared.
const LastCommit = "HEAD"

// edits holds the last commit of a system's sources, if they differ from it.
type edits struct {
	once sync.Once
	base *source.Base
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
		folder, edited := s.FindEdits(ctx)
		if !edited {
			return
		}
		last, _ := revision.Find(ctx, folder, LastCommit)     // without a commit, there is no base either
		if base, err := s.Base(ctx, LastCommit); err == nil { // the commit may lack the whole program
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
