package applaunch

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

// The limits of what is copied to an application's machine: the bytes of one file, and the bytes and the entries of a
// folder.
const maxFile, maxFolder, maxEntries = 1 << 20, 32 << 20, 10_000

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
// by a relative path, such as etc/shop.yaml in -f=etc/shop.yaml, and those in the folders that it names. A word may
// name something by chance, so what is too large or unreadable is left out. That is an error only for a file below the
// folder whose path is a whole word or value.
func (c Command) Files(folder string) (Files, error) {
	return c.collect(collector{folder: folder})
}

// Templates returns those of the Files that have placeholders. They are all that a command needs which runs in the
// folder.
func (c Command) Templates(folder string) Files {
	files, _ := c.collect(collector{folder: folder, onlyTemplates: true}) // no template is required
	return files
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

// requires reports whether a path is below the command's folder, and is a whole word or a whole value.
func (c Command) requires(path string) bool {
	names := func(word string) bool {
		_, value, _ := strings.Cut(word, "=")
		return filepath.Clean(word) == path || filepath.Clean(value) == path
	}
	return filepath.IsLocal(path) && slices.ContainsFunc(slices.Concat(c.Environment, c.Arguments), names)
}

// collector reads the files of a command.
type collector struct {
	folder        string
	onlyTemplates bool
}

func (c Command) collect(from collector) (Files, error) {
	files := Files{}
	for _, path := range c.paths() {
		info, err := os.Stat(filepath.Join(from.folder, path))
		switch {
		case err != nil: // it is no path
			continue
		case info.IsDir():
			maps.Copy(files, from.filesIn(path))
		case !info.Mode().IsRegular():
		case info.Size() <= maxFile:
			err = from.add(files, path)
		case info.Mode()&0o111 == 0: // a program may happen to have the name of the service
			err = fmt.Errorf("%s has %d bytes, but a file for an application's machine may have only %d",
				path, info.Size(), maxFile)
		}
		if err != nil && !from.onlyTemplates && c.requires(path) {
			return nil, err
		}
	}
	return files, nil
}

// filesIn returns the files of a folder that may be configuration, or none if the folder is too large for that. Of "."
// and "..", which hold the whole project, it omits the subfolders.
func (c collector) filesIn(top string) Files {
	isProject := filepath.Base(top) == "." || filepath.Base(top) == ".."
	files := Files{}
	var entries, bytes int
	visit := func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return nil
		}
		entries++
		isHidden := strings.HasPrefix(entry.Name(), ".")
		isSkipped := isProject || isHidden || entry.Name() == "node_modules"
		if entry.IsDir() && isSkipped {
			return fs.SkipDir
		}
		path := filepath.Join(top, name)
		info, err := os.Stat(filepath.Join(c.folder, path)) // it follows a link
		isSmallFile := err == nil && info.Mode().IsRegular() && info.Size() <= maxFile
		if isSmallFile && !isHidden && !hasCodeExtension(path) && c.add(files, path) == nil {
			bytes += len(files[path])
		}
		if entries > maxEntries || bytes > maxFolder {
			return errors.New("too large")
		}
		return nil
	}
	if fs.WalkDir(os.DirFS(filepath.Join(c.folder, top)), ".", visit) != nil {
		return nil
	}
	return files
}

func (c collector) add(to Files, path string) error {
	content, err := os.ReadFile(filepath.Join(c.folder, path))
	if err != nil {
		return err
	}
	if text := string(content); !c.onlyTemplates || (Place{}).FillFile(path, text) != text {
		to[path] = text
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
	a, _ = Reveal(a) // a run reports this error and the next ones when it boots
	for _, text := range []string{a.Provider, a.Consumer} {
		command, _ := Parse(text)
		files, _ := command.Files(a.Folder)
		maps.Copy(all, files)
	}
	if len(all) == 0 {
		return ""
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q", all)))[:16] // fmt sorts maps
}
