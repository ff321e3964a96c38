package guest

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"go/parser"
	"go/token"
	"path/filepath"
	"slices"
)

// amend updates a plan after edits, without go list. It reports false, and spoils the plan, if the edits may have
// changed which packages or files the program is built from.
func (j *job) amend(p *plan) bool {
	edited := p.edited()
	if len(edited) == 0 {
		return true
	}
	// Any edit may remove the reason for a fallback.
	fellBack := func(pack *listed) bool { return pack.Reason != "" && pack.Sources != "" }
	if len(p.Avoided) > 0 || slices.ContainsFunc(p.Packages, fellBack) {
		return false
	}
	changes, err := j.readOverlay(p.Overlay)
	if err != nil {
		return false
	}
	for _, pack := range edited {
		before := pack.Outline
		pack.Rank, pack.Outline = 0, ""
		files, err := j.port(pack)
		if err != nil || before == "" || pack.Outline != before {
			return false
		}
		if changes.reset(pack); changes.add(pack, files) != nil {
			return false
		}
	}
	p.Overlay, err = changes.write()
	return err == nil
}

// outline hashes the names of the selected files, their package clauses and imports, and the files that embed others.
// It returns "" if a file does not begin as Go requires.
func outline(s selection) string {
	h := sha256.New()
	fmt.Fprintln(h, s.system)
	for _, name := range s.files.Names() {
		if fmt.Fprintln(h, name); filepath.Ext(name) != ".go" {
			continue
		}
		source := s.files[name]
		file, err := parser.ParseFile(token.NewFileSet(), name, source, parser.ImportsOnly|parser.SkipObjectResolution)
		if err != nil {
			return ""
		}
		fmt.Fprintln(h, file.Name.Name)
		for _, spec := range file.Imports {
			fmt.Fprintln(h, spec.Path.Value)
		}
		if bytes.Contains(source, []byte("//go:embed")) {
			h.Write(source) // a distant edit can turn the directive into a comment or a string
		}
	}
	return hex.EncodeToString(h.Sum(nil))
}
