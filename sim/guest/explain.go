package guest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Obstacle is something that a program needs and simulated machines lack.
type Obstacle struct {
	// Package is the import path of the package that needs it.
	Package string
	// Chain is the shortest import chain from the main package to Package, including both.
	Chain []string
	// What describes the need and its consequence.
	What string
	// Detail holds the compiler's messages or the names of files, if any. It may have several lines.
	Detail string
	// Fatal is set if the obstacle prevents the build. Otherwise the program fails only when it uses the feature.
	Fatal bool
}

// String describes the obstacle in a few lines.
func (o Obstacle) String() string { return o.Package + ": " + o.description() }

func (o Obstacle) description() string {
	s := o.What
	if o.Detail != "" {
		s += "\n  " + strings.ReplaceAll(o.Detail, "\n", "\n  ")
	}
	if len(o.Chain) > 1 {
		s += "\n  imported by " + strings.Join(o.Chain[:len(o.Chain)-1], " → ")
	}
	return s
}

// Unbuildable is the error for a program that has fatal obstacles.
type Unbuildable struct {
	// Package is the import path of the main package, or of the tested one.
	Package string
	// Obstacles lists the fatal obstacles, dependencies first.
	Obstacles []Obstacle
	// Err is the error of Build.
	Err error

	advice string
}

// Error names the obstacles, and the folder for shims.
func (u *Unbuildable) Error() string {
	s := fmt.Sprintf("%s cannot run on simulated machines as it is:", u.Package)
	if len(u.Obstacles) == 1 && u.Obstacles[0].Package == u.Package {
		return s + " it " + u.Obstacles[0].description() + u.advice
	}
	for _, o := range u.Obstacles {
		s += "\n" + o.String()
	}
	return s + u.advice
}

// Unwrap returns the error of Build.
func (u *Unbuildable) Unwrap() error { return u.Err }

// Explain converts an error of Build to an *Unbuildable if it recognizes obstacles. It returns any other error, such as
// an ordinary compile error, unchanged.
func Explain(_ context.Context, _ Options, err error) error {
	failure, ok := errors.AsType[*CompileError](err)
	if !ok || failure.onLinux == failsToCompile {
		return err
	}
	chain := failure.packages.chains()
	var obstacles []Obstacle
	mistakesOnly, toShim := true, ""
	for _, p := range failure.packages {
		if messages := failure.failed[p.ImportPath]; messages != nil {
			what, detail, mistake := failure.job.describe(p, messages)
			incomplete := p
			if gaps := failure.job.gaps(failure.packages, p, messages); len(gaps) > 0 {
				incomplete, mistake = gaps[0].pack, false
				what += fmt.Sprintf("; %s declares %s only in files that are left out", incomplete.ImportPath,
					strings.TrimPrefix(gaps[0].name, "."))
			}
			toShim = cmp.Or(toShim, incomplete.ImportPath)
			obstacles = append(obstacles, Obstacle{p.ImportPath, chain(p.ImportPath), what, detail, true})
			mistakesOnly = mistakesOnly && mistake
		}
	}
	if len(obstacles) == 0 || mistakesOnly && failure.onLinux != compiles {
		return err
	}
	return &Unbuildable{failure.packages.main(), obstacles, err, failure.job.advice(toShim)}
}

// advice says where a shim for a package belongs.
func (j *job) advice(importPath string) string {
	where := j.shimsOf(importPath)
	if _, temporary := within(j.cache, j.shims); temporary || j.inModuleCache(j.shims) {
		where = fmt.Sprintf("FOLDER/%s, and set %s=FOLDER", importPath, shimsVariable)
	}
	return "\nTo supply what is missing, put a Go file into " + where +
		" (see Shims in muster's docs/reference/machines.md)."
}

// undefined matches the name in a message about something that is missing.
var undefined = regexp.MustCompile(`(?:undefined: |relocation target )(\S+)`)

// describe states what is known about a package's errors. mistake is true if nothing suggests that the simulator is to
// blame.
func (j *job) describe(p *listed, messages []string) (what, detail string, mistake bool) {
	var missing, others []string
	system := false
	for _, message := range messages {
		match := undefined.FindStringSubmatch(message)
		switch {
		case match != nil && !slices.Contains(missing, match[1]):
			missing = append(missing, match[1])
			others = append(others, message)
			from, _, _ := strings.Cut(match[1], ".")
			system = system || from == "syscall" || from == "unix" || unlinked.MatchString(message)
		case match == nil && message != noFiles:
			others = append(others, message)
		}
	}
	what = "does not compile"
	if len(missing) > 0 {
		what = "lacks " + strings.Join(missing, ", ")
	}
	files, _ := p.read() // it was read for the plan
	files, _ = j.shim(p, files, j.system(linux))
	assembly := append(files.For(j.system(linux)).Assembly(), files.For(j.system(production)).Assembly()...)
	slices.Sort(assembly)
	mistake = p.own() && !system
	if messages[0] == noFiles {
		what, mistake = "has no Go files that can be built", false
		if p.Tested {
			what = "has no tests that can be built"
		}
	}
	if files.HasC(j.system(production)) {
		if messages[0] == noFiles {
			return "needs cgo", strings.Join(others, "\n"), false
		}
		what, mistake = what+"; its files that use C (cgo) are left out", false
	}
	if len(assembly) > 0 {
		what, mistake = what+"; its assembly is left out: "+strings.Join(slices.Compact(assembly), ", "), false
	}
	return what, strings.Join(others, "\n"), mistake
}
