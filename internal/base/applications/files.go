package applications

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/model"
)

// The limits of what is copied to an application's machine: the bytes of one file and of all, and the entries of a
// folder.
const maxFile, maxFiles, maxEntries = 1 << 20, 32 << 20, 10_000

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

// Files holds the content of files by their paths, which are relative to the folder of the commands.
type Files map[string]string

// Files returns the files that a Go package needs on a machine of its own: those that an argument or a variable names
// by a relative path, such as etc/shop.yaml in -f=etc/shop.yaml, and those in the folders that it names. It fails if a
// named file is too large or unreadable.
func (c Command) Files(folder string) (Files, error) {
	return c.collect(collector{folder: folder, files: Files{}})
}

// Templates returns those of the Files that have placeholders. They are all that a command needs which runs in the
// folder.
func (c Command) Templates(folder string) (Files, error) {
	return c.collect(collector{folder: folder, files: Files{}, onlyTemplates: true})
}

// paths returns the parts of the command's words that may be relative paths, as in -f=a.yaml, file:conf/ or a,b.
func (c Command) paths() (paths []string) {
	separates := func(c rune) bool { return strings.ContainsRune("=,:;@'\" \t\n", c) }
	for _, word := range slices.Concat(c.Environment, c.Arguments) {
		_, value, _ := strings.Cut(word, "=")
		for _, path := range append(strings.FieldsFunc(word, separates), word, value) {
			if path != "" && !filepath.IsAbs(path) {
				paths = append(paths, filepath.Clean(path))
			}
		}
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// collector gathers the files of a command.
type collector struct {
	folder        string
	onlyTemplates bool
	files         Files
	bytes         int
}

func (c Command) collect(into collector) (Files, error) {
	for _, path := range c.paths() {
		info, err := os.Stat(filepath.Join(into.folder, path))
		switch {
		case err != nil: // it is no path
			continue
		case info.IsDir():
			err = into.addFolder(path)
		case !info.Mode().IsRegular():
		case info.Size() <= maxFile:
			err = into.add(path)
		case !into.onlyTemplates && info.Mode()&0o111 == 0: // a program may happen to have the name of the service
			err = fmt.Errorf("%s has %d bytes, but a file for an application's machine may have only %d",
				path, info.Size(), maxFile)
		}
		if err != nil {
			return nil, err
		}
	}
	return into.files, nil
}

// addFolder adds the files of a folder that may be configuration. Of "." and "..", which hold the whole project, it
// omits the subfolders.
func (c *collector) addFolder(top string) error {
	isProject := filepath.Base(top) == "." || filepath.Base(top) == ".."
	entries := 0
	tree := os.DirFS(filepath.Join(c.folder, top))
	return fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." { // a word may name a folder by chance, so an unreadable one is no mistake
			return nil
		}
		if entries++; entries > maxEntries {
			return fmt.Errorf("%s has more than %d files; name a folder with only the configuration, or give an "+
				"absolute path, which muster does not read", top, maxEntries)
		}
		isSkipped := isProject || strings.HasPrefix(entry.Name(), ".") || entry.Name() == "node_modules"
		if entry.IsDir() && isSkipped {
			return fs.SkipDir
		}
		path := filepath.Join(top, name)
		info, err := os.Stat(filepath.Join(c.folder, path)) // it follows a link
		if err != nil || !info.Mode().IsRegular() || info.Size() > maxFile || hasCodeExtension(path) {
			return nil
		}
		if err := c.add(path); !errors.Is(err, fs.ErrPermission) {
			return err
		}
		return nil
	})
}

func (c *collector) add(path string) error {
	content, err := os.ReadFile(filepath.Join(c.folder, path))
	if err != nil {
		return err
	}
	if text := string(content); !c.onlyTemplates || (Place{}).FillFile(path, text) != text {
		c.files[path] = text
		c.bytes += len(text)
	}
	if c.bytes > maxFiles {
		return fmt.Errorf("with %s, the files for an application's machine have more than %d MiB; name only its "+
			"configuration", path, maxFiles>>20)
	}
	return nil
}

// hasCodeExtension reports whether a file's name is that of source code, in which {name} has a meaning of its own.
func hasCodeExtension(path string) bool {
	return slices.Contains(strings.Fields(
		".bash .c .cc .cjs .cpp .cs .ex .exs .go .groovy .h .java .js .kt .kts .lua .mjs .php .pl .py .rb .rs .scala "+
			".sh .ts"), filepath.Ext(path))
}

// FillFile is like Fill for the content of a file. It leaves binary files, scripts and source code as they are.
func (p Place) FillFile(path, content string) string {
	if strings.Contains(content, "\x00") || strings.HasPrefix(content, "#!") || hasCodeExtension(path) {
		return content
	}
	return p.Fill(content)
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
