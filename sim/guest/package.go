package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"muster/model/gocommand"
)

// CheckPackage returns an error if Options.Package does not exist or is not a main package. It builds nothing and
// takes a fraction of a second.
func CheckPackage(ctx context.Context, o Options) error {
	if isUpToDate(ctx, o) {
		return nil
	}
	tags, _ := o.tags()
	command := exec.CommandContext(ctx, "go", "list", "-e", "-find", "-tags", strings.Join(tags, ","),
		"-json=Name,Error", o.Package)
	command.Dir, command.Env = o.Dir, toolchain{}.environment(o.Dir)
	out, err := gocommand.Output(command)
	if err != nil {
		return fmt.Errorf("looking for the package %s: %w", o.Package, err)
	}
	var found struct {
		Name  string
		Error *struct{ Err string }
	}
	if err := json.Unmarshal([]byte(out), &found); err != nil {
		return fmt.Errorf("looking for the package %s: parsing the output of go list: %w", o.Package, err)
	}
	switch {
	case found.Error != nil && strings.Contains(found.Error.Err, excluded):
		return nil // it may have files for Linux
	case found.Error != nil && found.Name == "":
		return errors.New(found.Error.Err)
	case found.Name != "" && found.Name != "main":
		return fmt.Errorf("package %s is a library, not a main package", found.Name)
	}
	return nil
}

// isUpToDate reports whether a program has been built, and has not changed since. It never runs the go command.
func isUpToDate(ctx context.Context, o Options) bool {
	ctx, cancel := context.WithCancel(ctx)
	cancel() // no command starts with this context
	j, err := newJob(ctx, o)
	if err != nil {
		return false
	}
	_, ok := j.upToDate()
	return ok
}

// excluded is the go command's message for a package that has no files for the target system.
const excluded = "build constraints exclude all Go files"
