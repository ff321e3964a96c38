package revision

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
)

// redirector applies one rule to the paths in symbolic links, go.mod and go.work: a path that would lead into the work
// tree leads into the copy, and any other leads where it did. Its methods take the paths of originals.
type redirector struct {
	*copied
	// files is the copy. Links in it lead to the user's files, and a Root does not write through them.
	files *os.Root
	// physicalTop is top without symbolic links.
	physicalTop string
	// vendored is set if the build reads no replacement, but compares each path with that in vendor/modules.txt.
	vendored bool
	// carried holds the untracked links that the copy has got.
	carried []string
}

// redirect adapts a fresh checkout to its place.
func (c *copied) redirect(ctx context.Context) error {
	files, err := os.OpenRoot(c.root)
	if err != nil {
		return err
	}
	defer files.Close()
	r := &redirector{copied: c, files: files, physicalTop: physical(c.top)}
	var links, modules []string
	err = filepath.WalkDir(c.at(c.top), func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type() == fs.ModeSymlink {
			links = append(links, path[len(c.root):])
		}
		if err == nil && !entry.IsDir() && entry.Name() == "go.mod" {
			modules = append(modules, path[len(c.root):])
		}
		return err
	})
	if err != nil {
		return err
	}
	for _, link := range links {
		if err := r.redirectLink(ctx, link, c.at(link)); err != nil {
			return err
		}
	}
	if err := r.redirectWorkspace(ctx); err != nil {
		return err
	}
	for _, module := range modules {
		if err := r.redirectModule(ctx, module); err != nil {
			return err
		}
	}
	if module, _ := r.nearest(ctx, "go.mod"); module != "" && !within(c.top, module) {
		r.shareModule(ctx, filepath.Dir(module))
	}
	slices.Sort(c.shared) // a folder before those in it
	for _, folder := range c.shared {
		if err := r.link(folder); err != nil {
			return err
		}
	}
	return r.write("/.muster-gowork", []byte(cmp.Or(strings.TrimPrefix(c.workspace, "/"), "off")))
}

// write replaces a file of the copy, which may have been a link.
func (r *redirector) write(path string, content []byte) error {
	return errors.Join(r.clear(path), r.files.WriteFile("."+path, content, 0o666))
}

func (r *redirector) symlink(target, path string) error {
	return errors.Join(r.clear(path), r.files.Symlink(target, "."+path))
}

func (r *redirector) clear(path string) error {
	_ = r.files.Remove("." + path) // it need not exist
	return r.files.MkdirAll("."+filepath.Dir(path), 0o777)
}

// inTree returns the usual spelling of a path that leads into the work tree. If it passes an untracked link or clone,
// which a switch to the revision would leave in place, the copy gets that too.
func (r *redirector) inTree(ctx context.Context, path string) (string, bool) {
	rest, ok := enter(r.physicalTop, path)
	if !ok {
		return path, false
	}
	step := r.top
	for name := range strings.SplitSeq(rest, "/") {
		if step = filepath.Join(step, name); exists(r.at(step)) {
			continue
		}
		switch _, err := os.Readlink(step); {
		case err == nil && !tracks(ctx, step):
			r.carried = append(r.carried, step)
			_ = r.redirectLink(ctx, step, step) // without it, the check reports a missing package
		case exists(filepath.Join(step, ".git")) && !tracks(ctx, step):
			r.shared = append(r.shared, step)
		}
	}
	return filepath.Join(r.top, rest), true
}

// redirectLink gives the copy a symbolic link at path that corresponds to the link in the file source.
func (r *redirector) redirectLink(ctx context.Context, path, source string) error {
	target, err := os.Readlink(source)
	if err != nil {
		return err
	}
	folder := filepath.Dir(path)
	if err := r.symlink(target, path); err != nil { // first, so that a cycle of links ends
		return err
	}
	// Unlike the go command, the kernel follows ".." from where the link really is.
	below := "." + strings.TrimPrefix(folder, r.top)
	leads, inside := r.inTree(ctx, beside(filepath.Join(r.physicalTop, below), target))
	if !filepath.IsAbs(target) && filepath.IsLocal(filepath.Join(below, target)) {
		return nil
	}
	if inside {
		leads = relative(folder, leads)
	}
	return r.symlink(leads, path)
}

// relative returns the way from a folder to another, as a go.mod spells it.
func relative(from, to string) string {
	path, _ := filepath.Rel(from, to) // both are absolute
	if modfile.IsDirectoryPath(path) {
		return path
	}
	return "./" + path
}

// redirectPath returns what a go.mod or go.work in a folder must say instead of a path. Programs contain the paths of
// their replacements, so it changes a path only if necessary.
func (r *redirector) redirectPath(ctx context.Context, folder, path string) string {
	leads, inside := r.inTree(ctx, beside(folder, path))
	if !inside && filepath.IsAbs(path) {
		return path
	}
	if !inside {
		r.shared = append(r.shared, leads)
	}
	if beside(r.at(folder), path) == r.at(leads) {
		return path
	}
	return relative(folder, leads)
}

// redirectReplacements edits the replace directives of a file in a folder, and reports whether it has changed any.
func (r *redirector) redirectReplacements(ctx context.Context, folder string, all []*modfile.Replace) (changed bool) {
	for _, replace := range all {
		if replace.New.Version != "" || r.vendored {
			continue
		}
		if path := r.redirectPath(ctx, folder, replace.New.Path); path != replace.New.Path {
			setPath(replace.Syntax, path)
			changed = true
		}
	}
	return changed
}

// setPath replaces the path with which a use or replace directive ends.
func setPath(directive *modfile.Line, path string) {
	directive.Token[len(directive.Token)-1] = modfile.AutoQuote(path)
}

// readModule returns nil for a go.mod that is unusable. The go command reports that, if the build needs it.
func readModule(path string) *modfile.File {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	file, _ := modfile.Parse(path, content, nil)
	return file
}

func (r *redirector) redirectModule(ctx context.Context, path string) error {
	file := readModule(r.at(path))
	if file == nil || !r.redirectReplacements(ctx, filepath.Dir(path), file.Replace) {
		return nil
	}
	return r.write(path, modfile.Format(file.Syntax))
}

// shareModule makes the copy share a main module outside the work tree, and its replacements.
func (r *redirector) shareModule(ctx context.Context, folder string) {
	r.shared = append(r.shared, folder)
	if file := readModule(filepath.Join(folder, "go.mod")); file != nil {
		r.redirectReplacements(ctx, folder, file.Replace) // it cannot be edited, so the check refuses a wrong path
	}
}

// source returns the file that a path would have after a switch to the revision, or "".
func (r *redirector) source(ctx context.Context, path string) string {
	path, inside := r.inTree(ctx, path)
	if info, err := os.Stat(r.at(path)); inside && err == nil && !info.IsDir() {
		return r.at(path)
	}
	if info, err := os.Stat(path); err == nil && !info.IsDir() && !(inside && tracks(ctx, path)) {
		return path
	}
	return ""
}

// nearest returns the path and the source of the first file with a name in the revision's folder or above it.
func (r *redirector) nearest(ctx context.Context, name string) (path, source string) {
	for below, folder := "", r.folder(); folder != below; below, folder = folder, filepath.Dir(folder) {
		path = filepath.Join(folder, name)
		if source = r.source(ctx, path); source != "" {
			return path, source
		}
	}
	return "", ""
}

// redirectWorkspace finds the go.work that the go command would use, and gives the copy its counterpart.
func (r *redirector) redirectWorkspace(ctx context.Context) error {
	var path, source string
	switch named := os.Getenv("GOWORK"); {
	case named == "" || named == "auto":
		path, source = r.nearest(ctx, "go.work")
	case filepath.IsAbs(named):
		path, _ = r.inTree(ctx, filepath.Clean(named))
		source = r.source(ctx, path)
	}
	main := path
	if source == "" {
		main, _ = r.nearest(ctx, "go.mod")
	}
	list, err := os.ReadFile(r.at(filepath.Join(filepath.Dir(main), "vendor", "modules.txt")))
	r.vendored = err == nil && bytes.HasPrefix(list, []byte("## workspace")) == (source != "")
	if source == "" {
		return nil
	}
	r.workspace, r.borrowed = path, source == path || slices.Contains(r.carried, path)
	content, err := os.ReadFile(source)
	if err != nil {
		return err
	}
	file, err := modfile.ParseWork(path, content, nil)
	if err != nil {
		return err
	}
	folder := filepath.Dir(path)
	for _, use := range file.Use {
		switch module, inside := r.inTree(ctx, beside(folder, use.Path)); {
		case r.isNew(ctx, module):
			use.Syntax.Token = nil
		case !inside: // by way of the copy, so that its own relative replacements lead there too
			r.shareModule(ctx, module)
			fallthrough
		default:
			setPath(use.Syntax, relative(folder, module))
		}
	}
	r.redirectReplacements(ctx, folder, slices.DeleteFunc(file.Replace, func(replace *modfile.Replace) bool {
		module, _ := r.inTree(ctx, beside(folder, replace.New.Path))
		if replace.New.Version == "" && r.isNew(ctx, module) {
			replace.Syntax.Token = nil
		}
		return replace.Syntax.Token == nil
	}))
	file.Syntax.Cleanup()
	if sums := r.source(ctx, path+".sum"); sums == path+".sum" {
		content, err := os.ReadFile(sums)
		if err = errors.Join(err, r.write(sums, content)); err != nil {
			return err
		}
	}
	return r.write(path, modfile.Format(file.Syntax))
}

// isNew reports whether a borrowed go.work names a module that has been added since the revision.
func (r *redirector) isNew(ctx context.Context, module string) bool {
	file := filepath.Join(module, "go.mod")
	holds := func(folder string) bool { return within(folder, module) }
	return r.borrowed && within(r.top, module) && !exists(r.at(file)) && !slices.ContainsFunc(r.shared, holds) &&
		r.absentAt(module) == "" && len(r.ignored(ctx, []string{file})) == 0
}

// link makes a place of the copy a link to its original. If the copy has a folder there, it links what that lacks.
func (r *redirector) link(path string) error {
	info, err := r.files.Lstat("." + path)
	switch {
	case !exists(path) || path == r.top:
		return nil
	case errors.Is(err, fs.ErrNotExist):
		return r.symlink(path, path)
	case err != nil || !info.IsDir():
		return nil // it is below a link already
	}
	entries, _ := os.ReadDir(path) // the go command could not read it either
	for _, entry := range entries {
		err = errors.Join(err, r.link(filepath.Join(path, entry.Name())))
	}
	return err
}
