package guest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"strings"
)

// goList runs go list on the package as built for a guest, and returns the given fields as JSON. mode is -find or
// -deps.
func goList(ctx context.Context, o Options, mode, fields string) ([]byte, error) {
	tags, _ := o.tags()
	command := exec.CommandContext(ctx, "go", "list", "-e", mode, "-tags", strings.Join(tags, ","), "-json="+fields,
		o.Package)
	command.Dir, command.Env = o.Dir, toolchain{}.environment()
	return output(command)
}

// CheckPackage returns an error if Options.Package does not exist or is not a main package. It builds nothing and
// takes a fraction of a second.
func CheckPackage(ctx context.Context, o Options) error {
	out, err := goList(ctx, o, "-find", "Name,Error")
	if err != nil {
		return fmt.Errorf("looking for the package %s: %w", o.Package, err)
	}
	var found struct {
		Name  string
		Error *struct{ Err string }
	}
	if err := json.Unmarshal(out, &found); err != nil {
		return fmt.Errorf("looking for the package %s: parsing the output of go list: %w", o.Package, err)
	}
	switch {
	case found.Error != nil && strings.Contains(found.Error.Err, excluded):
		return nil // Build will fail, and Explain gives the reason
	case found.Error != nil && found.Name == "":
		return errors.New(found.Error.Err)
	case found.Name != "" && found.Name != "main":
		return fmt.Errorf("package %s is a library, not a main package", found.Name)
	}
	return nil
}

// excluded is the go command's message for a package that has no files for the target system.
const excluded = "build constraints exclude all Go files"
