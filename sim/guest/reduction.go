package guest

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"

	"muster/sim/internal/port"
)

// Reduction shortens a build by leaving out code that simulated machines do not need, and with it the packages that
// only this code imports. A package for which the user has shims stays whole.
type Reduction struct {
	// StandIns maps a pattern, as for path.Match, to the Go source that replaces what it matches, without the package
	// clause. It may match import paths, or import paths followed by a slash and the name of a file.
	StandIns map[string]string
}

// key returns a reduction as JSON. It is empty for nil.
func (r *Reduction) key() string {
	if r == nil {
		return ""
	}
	text, _ := json.Marshal(r) // it has only strings, and its keys are sorted
	return string(text)
}

// apply returns a package's files with their stand-ins.
func (r *Reduction) apply(p *listed, files port.Files) port.Files {
	if r == nil || p.Name == "" {
		return files
	}
	files = maps.Clone(files)
	for _, pattern := range slices.Sorted(maps.Keys(r.StandIns)) {
		standIn := fmt.Appendf(nil, "package %s\n%s", p.Name, r.StandIns[pattern])
		if whole, _ := path.Match(pattern, p.ImportPath); whole {
			return port.Files{"stand_in.go": standIn}
		}
		if path.Ext(pattern) != ".go" {
			continue // a star would match the files of the package above
		}
		for name := range files {
			if matches, _ := path.Match(pattern, p.ImportPath+"/"+name); matches {
				files[name] = standIn
			}
		}
	}
	return files
}
