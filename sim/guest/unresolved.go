package guest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// callsUndefined reports whether a module calls a function that does not exist. The linker for WebAssembly does not
// check that. It writes the negative index of address 0, which an engine may read as that of another function.
func callsUndefined(module []byte) bool {
	// Before the index: i32.const 0; call. After its first byte: its second; global.get SP; local.set; br_if.
	before, after := []byte("\x41\x00\x10"), []byte("\x60\x23\x00\x21\x01\x0d")
	for found := true; found; {
		_, module, found = bytes.Cut(module, before)
		if len(module) > 0 && module[0] >= 0x80 && bytes.HasPrefix(module[1:], after) {
			return true
		}
	}
	return false
}

// linkname matches a directive by which a file uses a name of another package.
var linkname = regexp.MustCompile(`(?m)^//go:linkname (\S+) (\S+)`)

// checkCalls returns the linker's error on other systems if the module calls undefined functions through go:linkname.
func (j *job) checkCalls(ctx context.Context, p *plan, module []byte) error {
	if !callsUndefined(module) {
		return nil
	}
	used, err := j.buildCommand(ctx, p, os.DevNull, linkerFlags+" -dumpdep").CombinedOutput()
	if err != nil {
		return fmt.Errorf("go build: %w", err)
	}
	var lines []string
	for _, pack := range p.Packages {
		for _, name := range pack.Selected {
			source, _ := os.ReadFile(filepath.Join(pack.Dir, name)) // a shim is elsewhere
			for _, match := range linkname.FindAllSubmatch(source, -1) {
				local, target := string(match[1]), string(match[2])
				called := bytes.Contains(used, []byte("-> "+target+"\n"))
				defined := bytes.Contains(module, []byte("\x00"+target+"\x00")) // in the table of functions
				if called && !defined && bytes.Contains(source, []byte("func "+local+"(")) {
					lines = append(lines, pack.ImportPath+": relocation target "+target+" not defined")
				}
			}
		}
	}
	if len(lines) == 0 {
		lines = []string{"the program calls a function that is declared, but has no code for simulated machines"}
	}
	return errors.New("go build:\n" + strings.Join(lines, "\n"))
}
