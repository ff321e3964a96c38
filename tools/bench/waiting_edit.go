package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"muster/tools/patches"
)

const editUnit = "times a native build"

// lineEdit changes one line in a function of a server. No package inlines the function, so few are compiled again.
// That is the worst case, because muster's work after the linker is the same for every edit.
type lineEdit struct {
	// registry names the server in patches.Servers. It is empty for muster's node.
	registry string
	// main is the folder of the main package. function begins the first line of the function, in file.
	main, file, function string
}

var (
	nodeEdit = lineEdit{main: "cmd/registry", file: "nodes/distro/receive.go", function: "func (d *Distro) change("}
	etcdEdit = lineEdit{
		registry: "etcd", main: "server", file: "server/lease/lessor.go", function: "func (le *lessor) Renew(",
	}
)

// cost measures how much more a command costs after the edit than without one, in native builds after the same edit.
func (e lineEdit) cost(command []string) func(context.Context, *copyOfMuster) (float64, error) {
	return func(ctx context.Context, c *copyOfMuster) (float64, error) {
		root, flags, err := e.checkout(ctx, c)
		if err == nil {
			err = e.apply(root)
		}
		if err != nil {
			return 0, err
		}
		native, nativeErr := c.cpuOf(ctx, filepath.Join(root, e.main), "go", "build", "-o",
			filepath.Join(c.folder, "native"))
		edited, editedErr := c.run(ctx, slices.Concat(command, flags))
		// The second run of a build improves its machine code, so the third is the first that costs nothing extra.
		_, secondErr := c.run(ctx, slices.Concat(command, flags))
		unchanged, unchangedErr := c.run(ctx, slices.Concat(command, flags))
		ratio := (edited - unchanged).Seconds() / native.Seconds()
		return ratio, errors.Join(nativeErr, editedErr, secondErr, unchangedErr)
	}
}

// checkout returns the root of the server's sources, and the flags that select them.
func (e lineEdit) checkout(ctx context.Context, c *copyOfMuster) (root string, flags []string, _ error) {
	if e.registry == "" {
		return c.tree, []string{"--node", "./" + e.main}, nil
	}
	root = filepath.Join(c.folder, e.registry)
	_, err := os.Stat(root)
	if errors.Is(err, fs.ErrNotExist) {
		err = patches.Servers[e.registry].CheckOut(ctx, root)
	}
	return root, []string{"--registry", e.registry + "@" + root}, err
}

// apply adds a statement that never takes effect, and that no cache has seen. The code grows with each call, so later
// functions and data move as after a real edit.
func (e lineEdit) apply(root string) error {
	path := filepath.Join(root, e.file)
	source, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	before, function, found := strings.Cut(string(source), e.function)
	if !found {
		return fmt.Errorf("%s has no line that begins with %q", path, e.function)
	}
	statement := fmt.Sprintf(` if time.Now().UnixNano() == %d { panic("%[1]d") };`, time.Now().UnixNano())
	return os.WriteFile(path, []byte(before+e.function+strings.Replace(function, "\n", statement+"\n", 1)), 0o666)
}
