package revision

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/words"
)

// This file checks a base by what the go command reads for it, however the paths came about.

// Base is like Copy for the folder of a main package, which is built with tags and compared with another program. It
// refuses a copy whose build would read the work tree, or lack something that the revision needs. The notes are
// sentences for the user. Errors in the revision's own sources are left to the build.
func (r Revision) Base(ctx context.Context, cache string, tags []string, changed Program) (
	folder string, notes []string, _ error,
) {
	c, err := r.copy(ctx, cache)
	if err != nil {
		return "", nil, err
	}
	folder, workspace := c.at(r.folder()), "off"
	if c.workspace != "" {
		workspace = c.at(c.workspace)
	}
	was, err := Program{folder, tags}.list(ctx, "GOWORK="+workspace)
	is, _ := changed.list(ctx) // its own build reports the error
	broken := err != nil || slices.ContainsFunc(was, func(p listed) bool {
		same, _ := is.find(p.ImportPath)
		return p.Error != nil && (p.Dir == "" || same.Error == nil)
	})
	if err := cmp.Or(ctx.Err(), c.checkReads(was), c.checkSubmodules(was, is)); err != nil {
		return "", nil, err
	}
	lacking := c.lacking(was, is, broken)
	if ignored := c.ignored(ctx, lacking); len(ignored) > 0 {
		return "", nil, fmt.Errorf("the build reads %s, which git ignores, so the revision %.12s lacks it; %s",
			c.some(ignored), r.Commit, r.ByHand())
	}
	if broken && len(c.absent) > 0 {
		all := []error{errors.New("the go command cannot load the base, maybe for lack of a submodule")}
		for _, submodule := range slices.Sorted(maps.Keys(c.absent)) {
			all = append(all, c.lacks(submodule))
		}
		return "", nil, errors.Join(all...)
	}
	untracked := slices.DeleteFunc(lacking, func(file string) bool { return tracks(ctx, file) })
	if len(untracked) > 0 {
		notes = append(notes, fmt.Sprintf("Only the new build has the untracked %s.", c.some(untracked)))
	}
	if c.borrowed {
		notes = append(notes, fmt.Sprintf("Both builds use %s, which is not part of the revision.", c.workspace))
	}
	return folder, slices.Concat(notes, sharedNotes(was, is), versionNotes(was, is)), nil
}

// some names a few files of the work tree.
func (c *copied) some(files []string) string {
	var names []string
	for _, file := range files {
		names = append(names, strings.TrimPrefix(file, c.top+"/"))
	}
	return words.SomeOf(names)
}

// checkReads returns an error if the base reads the work tree, or a file that Git LFS has not fetched.
func (c *copied) checkReads(was listing) error {
	top, root := physical(c.top), physical(c.root)
	for _, p := range was {
		for _, file := range p.files() {
			file = physical(file)
			clone := func(folder string) bool { return within(c.top, folder) && within(physical(folder), file) }
			if original, ok := strings.CutPrefix(file, root); ok && isPointer(file) && !isPointer(original) {
				return c.lacksLargeFile(original)
			} else if !ok && within(top, file) && !slices.ContainsFunc(c.shared, clone) {
				return leak(p, file)
			}
		}
	}
	return nil
}

func leak(p listed, file string) error {
	return fmt.Errorf("the base would read %s from the work tree, for the package %s; make the replace directive, "+
		"use directive or symbolic link that leads there relative, or point it at the base's own files",
		file, p.ImportPath)
}

// isPointer reports whether a file stands in for one that Git LFS stores.
func isPointer(path string) bool {
	const start = "version https://git-lfs.github.com/spec/"
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	content, _ := io.ReadAll(io.LimitReader(file, int64(len(start))))
	return string(content) == start
}

func (c *copied) lacksLargeFile(file string) error {
	advice := "run\n\t" + repository{tree: c.top}.line("lfs", "fetch", "origin", c.Commit)
	if slices.ContainsFunc(c.trees[1:], func(submodule repository) bool { return within(submodule.tree, file) }) {
		advice = c.ByHand()
	}
	return fmt.Errorf("the revision %.12s needs a version of %s that Git LFS has not fetched; %s",
		c.Commit, file, advice)
}

// checkSubmodules returns an error if either build uses a submodule that could not be copied.
func (c *copied) checkSubmodules(was, is listing) error {
	read := slices.Collect(maps.Keys(is.read()))
	for _, submodule := range slices.Sorted(maps.Keys(c.absent)) {
		folder := physical(submodule)
		inside := func(file string) bool { return within(folder, file) }
		// An embedded folder is valid without the submodule in it.
		embeds := func(p listed) bool {
			rest, below := strings.CutPrefix(c.at(submodule), p.Dir+"/")
			return below && slices.ContainsFunc(p.EmbedPatterns, func(pattern string) bool {
				first, _, _ := strings.Cut(strings.TrimPrefix(pattern, "all:"), "/")
				matches, _ := path.Match(first, strings.Split(rest, "/")[0])
				return matches
			})
		}
		if slices.ContainsFunc(read, inside) || slices.ContainsFunc(was, embeds) {
			return c.lacks(submodule)
		}
	}
	return nil
}

// lacking returns the files that the new build reads in the work tree, and that the base lacks although it has their
// package or is broken.
func (c *copied) lacking(was, is listing, broken bool) (files []string) {
	top := physical(c.top)
	for _, p := range is {
		same, ok := was.find(p.ImportPath)
		if p.vendored() || !broken && (!ok || same.downloaded()) { // the go command can do without a vendor folder
			continue
		}
		for _, file := range p.files() {
			if same.Dir != "" && exists(filepath.Join(same.Dir, relative(p.Dir, file))) { // the package may have moved
				continue
			}
			if rest, inside := strings.CutPrefix(physical(file), top+"/"); inside && !exists(c.at(c.top+"/"+rest)) {
				files = append(files, filepath.Join(c.top, rest))
			}
		}
	}
	slices.Sort(files)
	return slices.Compact(files)
}

// sharedNotes names the modules and the other folders in which both builds read the same files.
func sharedNotes(was, is listing) []string {
	shared, read := map[string]bool{}, is.read()
	for _, p := range was {
		same, _ := is.find(p.ImportPath)
		for _, file := range p.files() {
			switch file, home := physical(file), physical(p.home()); {
			case read[file] && same.Dir != "" && home == physical(same.home()):
				shared[home] = true
			case read[file]:
				shared[filepath.Dir(file)] = true
			}
		}
	}
	if len(shared) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("Both builds read %s, so changes there are not compared.",
		words.SomeOf(slices.Collect(maps.Keys(shared))))}
}

// versionNotes names the modules that only one build takes from a folder.
func versionNotes(was, is listing) (notes []string) {
	released := func(p listed) bool { return p.downloaded() || p.vendored() }
	origin := func(p listed) string {
		m := cmp.Or(p.Module.Replace, p.Module)
		if released(p) {
			return strings.TrimSuffix(m.Path+"@"+m.Version, "@")
		}
		return "a local folder"
	}
	for _, p := range was {
		if same, _ := is.find(p.ImportPath); p.Module != nil && same.Module != nil && released(p) != released(same) {
			notes = append(notes, fmt.Sprintf("The base takes %s from %s, and the new build from %s.",
				p.Module.Path, origin(p), origin(same)))
		}
	}
	slices.Sort(notes)
	return slices.Compact(notes)
}

// Check is for a base that the user has prepared. It refuses another checkout of the same program that reads the
// new build's files in its work tree, and returns notes like Revision.Base.
func Check(ctx context.Context, base, changed Program) (notes []string, _ error) {
	if physical(base.Folder) == physical(changed.Folder) {
		return []string{"The base is built from the same folder as the new build."}, nil
	}
	was, _ := base.list(ctx) // the builds report errors
	is, _ := changed.list(ctx)
	top, read := checkoutOf(ctx, is), is.read()
	if was.main().ImportPath == is.main().ImportPath && checkoutOf(ctx, was) != top {
		for _, p := range was {
			for _, file := range p.files() {
				if file = physical(file); read[file] && within(top, file) {
					return nil, leak(p, file)
				}
			}
		}
	}
	return append(sharedNotes(was, is), versionNotes(was, is)...), ctx.Err()
}

// checkoutOf returns the root of a program's work tree, or else of its module.
func checkoutOf(ctx context.Context, program listing) string {
	home := physical(program.main().home())
	if top, err := (repository{tree: home}).git(ctx, "rev-parse", "--show-toplevel"); err == nil {
		return top
	}
	return home
}
