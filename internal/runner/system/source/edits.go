package source

import (
	"context"

	"muster/internal/runner/programs"
	"muster/internal/runner/revision"
	"muster/internal/runner/system"
	"muster/scenarios"
)

// FindEdits returns the folder of the applications or else the server, and whether its sources have uncommitted edits.
func (s Resolved) FindEdits(ctx context.Context) (folder string, edited bool) {
	for _, pack := range s.packages {
		if folder, edited = editsOf(ctx, pack, nil, nil); edited {
			break
		}
	}
	if len(s.packages) > 0 {
		return folder, edited
	}
	switch program := s.Server.Program; {
	case program.Package != "":
		return editsOf(ctx, program.Package, program.Tags, program.Files)
	case s.Checkout() != "":
		return editsOf(ctx, s.Checkout(), nil, nil)
	case s.Server.Is(system.KindOwnNode):
		if root, err := scenarios.ModuleRoot("."); err == nil {
			return editsOf(ctx, ownPackage(root), s.Tags, nil)
		}
	}
	return "", false
}

// editsOf is FindEdits for one package, and for further sources.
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
