// Package checkout finds the sources of a third-party server in a user's folder. Wherever muster takes a version of
// such a server, the absolute folder of its module can stand in for one.
package checkout

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/mod/modfile"
)

// Is reports whether a server's version stands for a checkout.
func Is(version string) bool { return filepath.IsAbs(version) }

// Tag returns a version as the go command writes it, with a leading v. It does not change a checkout.
func Tag(version string) string {
	if Is(version) {
		return version
	}
	return "v" + version
}

// Meant reports whether a user's text is meant as a folder: it exists, or is written like a path.
func Meant(text string) bool {
	_, err := os.Stat(text)
	return err == nil || strings.Contains(text, "/")
}

// Find returns the absolute folder of a module, which must be the given folder or directly in it.
func Find(module, folder string) (string, error) {
	if rest, inHome := strings.CutPrefix(folder, "~/"); inHome { // shells do not expand it after NAME@
		home, err := os.UserHomeDir()
		if err != nil {
			return "", err
		}
		folder = filepath.Join(home, rest)
	}
	root, err := filepath.Abs(folder)
	if err != nil {
		return "", err
	}
	entries, err := os.ReadDir(root)
	if err != nil {
		return "", fmt.Errorf("%w; name the folder of a checkout of %s", err, module)
	}
	own := moduleIn(root)
	if own == module {
		return root, nil
	}
	var found []string
	for _, entry := range entries {
		if inner := filepath.Join(root, entry.Name()); moduleIn(inner) == module {
			found = append(found, inner)
		}
	}
	switch {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1:
		return "", fmt.Errorf("%s has several copies of %s; choose one of %s", folder, module,
			strings.Join(found, ", "))
	case own != "":
		return "", fmt.Errorf("%s holds the module %s; name the folder of %s, or the root of its repository", folder,
			own, module)
	}
	return "", fmt.Errorf("%s has no go.mod; name the folder of %s, or the root of its repository", folder, module)
}

// Required returns the version of a module that a checkout requires, such as "v3.6.16", or "" if that is unknown.
func Required(folder, module string) string {
	file, err := modfile.ParseLax("go.mod", goMod(folder), nil)
	if err != nil {
		return ""
	}
	for _, required := range file.Require {
		if required.Mod.Path == module {
			return required.Mod.Version
		}
	}
	return ""
}

// Word identifies a checkout in the name of a file. It has a hash, because base names such as "server" are common.
func Word(folder string) string { return fmt.Sprintf("checkout-%.3x", sha256.Sum256([]byte(folder))) }

// moduleIn returns the path of the module in a folder, or "". It leaves other mistakes in go.mod to the build.
func moduleIn(folder string) string { return modfile.ModulePath(goMod(folder)) }

// goMod returns the go.mod in a folder, or nil.
func goMod(folder string) []byte {
	text, _ := os.ReadFile(filepath.Join(folder, "go.mod"))
	return text
}
