package guest

import (
	"context"
	"errors"
	"maps"
	"os/exec"
	"regexp"
	"slices"
	"strings"
)

// compileWithFallback compiles a program. A package that does not compile from its best files is built from the next
// best, if it has any. The receipt is that of watch, and may be nil.
func (j *job) compileWithFallback(ctx context.Context) (_ []byte, _ *receipt, err error) {
	p, setbacks := j.storedPlan()
	first := map[string][]string{} // the errors in each package's best files
	var tried packages
	for stored := p != nil; ; stored = false {
		if !stored {
			if p, err = j.plan(ctx, setbacks); err != nil {
				return nil, nil, err
			}
			for _, pack := range tried {
				if pack.Sources != "" && p.consulted().find(pack.ImportPath) == nil {
					p.Avoided = append(p.Avoided, pack)
				}
			}
		}
		if err := j.checkTests(ctx, p.Packages); err != nil {
			return nil, nil, err
		}
		finish := j.watch(p)
		content, err := j.compile(ctx, p)
		if err == nil {
			return content, finish(), j.store(p)
		}
		if ctx.Err() != nil {
			return nil, nil, err
		}
		failed := failures(p.Packages, err)
		if stored && len(failed) == 0 {
			continue // the plan may refer to something that was removed from a cache
		}
		tried = p.consulted()
		if flags := allErrors(failed); len(flags) > 0 {
			if _, again := j.compile(ctx, p, flags...); again != nil {
				failed = failures(p.Packages, again)
			}
		}
		progress := false
		for _, name := range slices.Sorted(maps.Keys(failed)) {
			if more := j.fillGaps(p.Packages, p.Packages.find(name), failed[name]); len(more) > 0 {
				maps.Copy(setbacks, more)
				progress = true
				continue
			}
			if first[name] == nil {
				first[name] = failed[name]
			}
			failed[name] = first[name]
			if more := j.fallBack(p.Packages, p.Packages.find(name), first[name][0]); len(more) > 0 {
				maps.Copy(setbacks, more)
				progress = true
			}
		}
		if !progress {
			return nil, nil, j.compileError(ctx, err, p.Packages, failed)
		}
	}
}

// CompileError is the error for sources that the go command rejects.
type CompileError struct {
	// Output holds the go command's messages. For tests that do not compile for Linux either, they are about Linux.
	Output string

	err      error
	onLinux  outcome
	job      *job
	packages packages
	failed   map[string][]string // the messages about each package
}

// Error returns the messages after a line that names the command.
func (e *CompileError) Error() string { return e.err.Error() }

// Unwrap returns the error of the go command.
func (e *CompileError) Unwrap() error { return e.err }

// compileError returns the error for a build that no fallback can save.
func (j *job) compileError(ctx context.Context, err error, all packages, failed map[string][]string) error {
	if _, exited := errors.AsType[*exec.ExitError](err); !exited && len(failed) == 0 {
		return err
	}
	e := &CompileError{err: err, job: j, packages: all, failed: failed}
	if j.test {
		if e.tryLinux(ctx); ctx.Err() != nil {
			return ctx.Err()
		}
	}
	_, e.Output, _ = strings.Cut(e.err.Error(), "\n")
	return e
}

// tooMany is the compiler's line after ten errors.
const tooMany = "too many errors"

// allErrors returns the flags with which the compiler reports the errors that it has left out.
func allErrors(failed map[string][]string) (flags []string) {
	for name, messages := range failed {
		if strings.HasSuffix(messages[len(messages)-1], tooMany) {
			flags = append(flags, "-gcflags="+name+"=-dwarf=false -e")
		}
	}
	return flags
}

// unlinked matches checkCalls's messages about a name that a package refers to and the runtime lacks.
var unlinked = regexp.MustCompile(`^(\S+): relocation target `)

// located matches a message about a line of a source file.
var located = regexp.MustCompile(`^[^:]+:\d+[:\[]`)

// failures groups the messages of go build by the package that they are about. It omits a package whose files are not
// to blame, as when the compiler runs out of memory or disk space: a fallback would outlast the cause in the plan.
func failures(all packages, err error) map[string][]string {
	failed := map[string][]string{}
	var current *listed
	for line := range strings.Lines(err.Error()) {
		line = strings.TrimSpace(line)
		about := current
		if name, ok := strings.CutPrefix(line, "# "); ok {
			current = all.findVariant(name)
			continue
		}
		if match := unlinked.FindStringSubmatch(line); match != nil {
			about = all.find(match[1])
		}
		if about != nil && line != "" {
			failed[about.ImportPath] = append(failed[about.ImportPath], shortened(line))
		}
	}
	maps.DeleteFunc(failed, func(_ string, messages []string) bool {
		return !located.MatchString(messages[0]) && !unlinked.MatchString(messages[0])
	})
	if strings.Contains(err.Error(), excluded) {
		for _, p := range all {
			if p.System == "" {
				failed[p.ImportPath] = []string{noFiles}
			}
		}
	}
	return failed
}

// noFiles is the message about a package for which no selection is left.
const noFiles = "none of its files can be built"

// position matches the folder in a compiler's message.
var position = regexp.MustCompile(`^[^:]*/([^/:]+\.(?:go|s):\d)`)

// shortened removes the folder, which may be one of our symlinks, from a compiler's message.
func shortened(message string) string { return position.ReplaceAllString(message, "$1") }

// fallBack returns the setbacks that avoid a package's error, or none if there is no way.
func (j *job) fallBack(all packages, p *listed, message string) map[string]setback {
	if rank, ok := j.nextRank(p, ""); ok {
		return map[string]setback{p.ImportPath: {rank, message}}
	}
	if p.own() && message != noFiles {
		return nil
	}
	setbacks := map[string]setback{}
	if !j.avoid(all, p, p.ImportPath+": "+message, setbacks, map[*listed]bool{}) {
		return nil
	}
	return setbacks
}

// avoid adds the setbacks after which no package imports p, and reports whether that is possible.
func (j *job) avoid(all packages, p *listed, reason string, setbacks map[string]setback, seen map[*listed]bool) bool {
	if seen[p] {
		return true
	}
	seen[p] = true
	for _, importer := range all {
		if !slices.Contains(importer.Imports, p.ImportPath) {
			continue
		}
		if rank, ok := j.nextRank(importer, p.ImportPath); ok {
			setbacks[importer.ImportPath] = setback{rank, reason}
		} else if !j.avoid(all, importer, reason, setbacks, seen) {
			return false
		}
	}
	return p.DepOnly
}

// nextRank returns the rank of a package's next selection that does not import without.
func (j *job) nextRank(p *listed, without string) (next int, found bool) {
	files, err := p.read()
	if err != nil || p.System == "" || p.Standard {
		return 0, false
	}
	// An error in a user's own Linux files is usually a mistake. Files for other systems would hide it.
	mistake := p.own() && without == "" && !files.HasC(j.system(linux))
	forGuests := mistake && j.distinguishesGuests(p, files)
	firstForMachines := len(j.nativeSystems(p, files))
	_ = j.selections(p, files, func(rank int, s selection) bool { // the plan has reported errors in shims
		switch {
		case rank <= p.Rank || without != "" && s.files.Imports(without):
		case !mistake, rank <= firstForMachines, forGuests && p.System != wasm.String():
			next, found = rank, true
		case !forGuests && s.system.OS == linux.OS && s.system.Arch != anyProcessor.Arch && s.system.Arch != linux.Arch:
			next, found = rank, true // it may be written for common processors only
		}
		return found
	})
	return next, found
}
