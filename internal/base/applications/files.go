package applications

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/model"
)

// maxFile limits a file that is copied to an application's machine, in bytes.
const maxFile = 1 << 20

// Package returns the program as a Go package, given the folder in which relative paths begin. A path becomes
// absolute. An import path stays as it is, and so does a name without a slash, which is no package.
func (c Command) Package(folder string) string {
	if !strings.Contains(c.Program, "/") && c.Program != "." {
		return c.Program
	}
	path := c.Program
	if !filepath.IsAbs(path) {
		path = filepath.Join(folder, path)
	}
	if _, err := os.Stat(path); err != nil && !strings.HasPrefix(c.Program, ".") {
		return c.Program
	}
	if absolute, err := filepath.Abs(path); err == nil {
		return absolute
	}
	return path
}

// Files returns the content of each file below a folder that an argument or a variable names by a relative path, such
// as etc/shop.yaml in -f=etc/shop.yaml. The keys are those paths. It fails if such a file is too large or unreadable.
func (c Command) Files(folder string) (map[string]string, error) {
	files := map[string]string{}
	for _, word := range slices.Concat(c.Environment, c.Arguments) {
		_, value, _ := strings.Cut(word, "=")
		for _, path := range []string{word, value} {
			info, err := os.Stat(filepath.Join(folder, path))
			if err != nil || !filepath.IsLocal(path) || !info.Mode().IsRegular() {
				continue
			}
			if isLarge := info.Size() > maxFile; isLarge && info.Mode()&0o111 != 0 {
				continue // a program that happens to have the name of the service, say
			} else if isLarge {
				return nil, fmt.Errorf("%s has %d bytes, but a file for an application's machine may have only %d",
					path, info.Size(), maxFile)
			}
			content, err := os.ReadFile(filepath.Join(folder, path))
			if err != nil {
				return nil, err
			}
			files[filepath.Clean(path)] = string(content)
		}
	}
	return files, nil
}

// HashOfFiles identifies the files that the applications' machines get. It is empty if there are none.
func HashOfFiles(a model.Applications) string {
	all := map[string]string{}
	for _, text := range []string{a.Provider, a.Consumer} {
		// A run reports both errors when it boots.
		command, _ := Parse(text)
		files, _ := command.Files(a.Folder)
		maps.Copy(all, files)
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", all)))[:16] // fmt sorts maps
}
