package guest

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// unpack returns the prebuilt guest with this name. The folder must hold exactly one.
func unpack(cache, name string) (Program, error) {
	notes, err := filepath.Glob(filepath.Join(cache, name+"-*.made"))
	if err != nil {
		return Program{}, err
	}
	if len(notes) != 1 {
		return Program{}, fmt.Errorf("%s holds %d builds of this guest, but an installation must have exactly one",
			cache, len(notes))
	}
	note, err := os.ReadFile(notes[0])
	if err != nil {
		return Program{}, err
	}
	_, sum, _ := strings.Cut(strings.TrimSpace(string(note)), " ")
	program, err := Find(cache, name, sum)
	program.Compiled = filepath.Join(cache, "compiled")
	return program, err
}
