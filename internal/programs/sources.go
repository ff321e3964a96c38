package programs

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
)

// Sources returns the absolute paths of the files and folders that a program is built from. A folder stands for the
// files directly in it.
func Sources(ctx context.Context, pack string, tags ...string) ([]string, error) {
	if isBuilt(pack) {
		return []string{Absolute(pack)}, nil
	}
	options, err := Options(ctx, pack, tags...)
	if err != nil {
		return nil, err
	}
	const format = `{{if not .Standard}}{{$dir := .Dir}}{{println $dir}}` +
		`{{range .EmbedFiles}}{{$dir}}/{{println .}}{{end}}{{with .Module}}{{.GoMod}}{{end}}{{end}}`
	var paths []string
	for _, arguments := range [][]string{
		{"list", "-e", "-deps", "-tags", strings.Join(options.Tags, ","), "-f", format, "--", options.Package},
		{"env", "GOMOD", "GOWORK"},
	} {
		command := exec.CommandContext(ctx, "go", arguments...)
		command.Dir = options.Dir
		command.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm", "CGO_ENABLED=0", noFlags)
		out, err := command.Output()
		if err != nil {
			return nil, fmt.Errorf("listing the sources of %s: %w", pack, err)
		}
		paths = append(paths, strings.Split(string(out), "\n")...)
	}
	paths = slices.DeleteFunc(paths, func(path string) bool { return path == "" || path == "off" })
	slices.Sort(paths)
	return slices.Compact(paths), nil
}
