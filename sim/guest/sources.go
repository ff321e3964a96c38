package guest

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// Source is a Go file of a program.
type Source struct {
	// Path is where the file is. Name is what the program's stack traces call it.
	Path, Name string
}

// origin is what a program was built from. It is a plain value, so that two builds of one program are equal.
type origin struct{ pack, dir, tags string }

// Importers returns the files of each package of the program that imports the given one. It returns none for a program
// that was found or unpacked rather than built.
func (p Program) Importers(ctx context.Context, imported string) (packages [][]Source, _ error) {
	if p.from == (origin{}) {
		return nil, nil
	}
	all, err := list(ctx, Options{Package: p.from.pack, Dir: p.from.dir, Tags: strings.Fields(p.from.tags)})
	if err != nil {
		return nil, fmt.Errorf("listing the sources of %s: %w", p.Name, err)
	}
	for _, pack := range all.order {
		if !slices.Contains(pack.Imports, imported) {
			continue
		}
		folder := pack.ImportPath
		if m := pack.Module; m.Version != "" {
			folder = m.Path + "@" + m.Version + strings.TrimPrefix(folder, m.Path)
		}
		var files []Source
		for _, name := range pack.GoFiles {
			files = append(files, Source{filepath.Join(pack.Dir, name), folder + "/" + name})
		}
		packages = append(packages, files)
	}
	return packages, nil
}
