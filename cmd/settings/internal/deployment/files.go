package deployment

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

// File is a file or a folder that a process can read. Its Path is relative if the working folder is not known.
type File struct {
	Path string
	// Text is empty for a folder. Its Line is 0 for a file that an image has or writes.
	value.Text
	// Additions are what the image puts into the file, after Text.
	Additions []Addition
	// Unplaced is set if the deployment does not say where the file is. Its Path is then only a name, or empty.
	// IsExtra is set if a chart adds it to the server's own file.
	Unplaced, IsExtra bool
	// IsFolder is set for a folder that has nothing but the Files below it.
	IsFolder, ReadOnly bool
	// Missing is set for a file or a folder whose content is elsewhere.
	Missing bool
	// Computed is set for a missing file that a command writes. Conditional is set if Text may or may not be written.
	Computed, Conditional bool
	// Shared is set for a missing folder into which another container of the file can write.
	Shared bool
}

// Addition is a setting with a Name, or else a piece of a file in a Syntax. The Line of an image's default is 0.
type Addition struct {
	Name   string
	Syntax registries.Syntax
	value.Text
}

// Files is what is known of a file system. It is never changed in place, so each call keeps the state that it saw.
type Files []File

// maxFiles limits the files of one process.
const maxFiles = 2000

// with returns the files with some more, which replace those at their paths. Beyond maxFiles, all are missing.
func (files Files) with(added ...File) Files {
	files = slices.Clone(files)
	for _, f := range added {
		if len(files) >= maxFiles {
			f = File{Path: "/", Text: value.Text{Line: f.Line}, Missing: true}
		}
		files = append(slices.DeleteFunc(files, func(old File) bool { return old.Path == f.Path }), f)
	}
	return files
}

// Find returns the entry at a path, or else the nearest folder above it. isExact says which. The File is zero if there
// is neither.
func (files Files) Find(target string) (found File, isExact bool) {
	for _, f := range files {
		_, isInside := below(f.Path, target)
		if isInside && !f.Unplaced && f.Path != "." && len(f.Path) > len(found.Path) {
			found = f
		}
	}
	return found, found.Path == target
}

// mayHave reports whether there is a file at a path, or its own folder has unknown content.
func (files Files) mayHave(target string) bool {
	f, isExact := files.Find(target)
	isInMissing := f.Missing && f.Path == path.Dir(target)
	return isExact && !f.IsFolder || isInMissing
}

// copied returns the known files at or below a source, as they are at a target.
func (files Files) copied(source, target string) (copies []File) {
	for _, f := range files {
		if rest, isInside := below(source, f.Path); isInside && !f.Unplaced {
			f.Path = path.Join(target, rest)
			f.ReadOnly = false
			copies = append(copies, f)
		}
	}
	return copies
}

// below returns the part of a clean path after a folder, and whether the path is that folder or inside it.
func below(folder, target string) (rest string, isInside bool) {
	switch folder {
	case target:
		return "", true
	case ".":
		return target, !path.IsAbs(target)
	}
	return strings.CutPrefix(target, strings.TrimSuffix(folder, "/")+"/")
}

// Resolve returns the clean path of a name in a working folder, which is empty if it is not known.
func Resolve(folder, name string) string {
	if name = value.Clean(name); path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Clean(path.Join(value.Clean(folder), name))
}

// splitMount returns the parts of Docker's source:target:options. A volume without a source has only a target.
func splitMount(mount string) (source, target string) {
	at := strings.LastIndex(mount, ":/")
	if at < 0 {
		return "", mount
	}
	target, _, _ = strings.Cut(mount[at+1:], ":")
	return value.Clean(mount[:at]), value.Clean(target)
}

// isVolumeName reports whether the source of a mount is a volume, and no path of the host.
var isVolumeName = regexp.MustCompile(`^\w[\w.-]*$`).MatchString
