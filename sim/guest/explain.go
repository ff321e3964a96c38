package guest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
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
	// Detail is the compiler's message, if any.
	Detail string
	// Fatal is set if the obstacle prevents the build. Otherwise the program fails only when it uses the feature.
	Fatal bool
}

// String describes the obstacle in two or three lines.
func (o Obstacle) String() string {
	s := o.Package + ": " + o.What
	if o.Detail != "" {
		s += "\n  " + o.Detail
	}
	return s + "\n  imported by " + strings.Join(o.Chain, " → ")
}

// Unbuildable is the error for a program that has fatal obstacles.
type Unbuildable struct {
	// Package is the import path of the main package.
	Package string
	// Obstacles lists the fatal obstacles, dependencies first.
	Obstacles []Obstacle
	// Err is the error of Build.
	Err error
}

// Error names the obstacles.
func (u *Unbuildable) Error() string {
	s := fmt.Sprintf("%s cannot run on simulated machines as it is:", u.Package)
	for _, o := range u.Obstacles {
		s += "\n" + o.String()
	}
	return s
}

// Unwrap returns the error of Build.
func (u *Unbuildable) Unwrap() error { return u.Err }

// Explain converts an error of Build to an *Unbuildable if it recognizes obstacles. It returns any other error, such as
// an ordinary compile error, unchanged.
func Explain(ctx context.Context, o Options, err error) error {
	packages, listErr := list(ctx, o)
	if listErr != nil {
		return err // such as a missing package, which err already reports
	}
	var obstacles []Obstacle
	messages := compilerMessages(err.Error())
	for _, p := range packages.order {
		detail := ""
		if p.Error != nil && strings.Contains(p.Error.Err, excluded) {
			detail = "it has no files for wasip1 (build constraints exclude all of them)"
		} else if said := messages[p.ImportPath]; len(said) > 0 && !p.Standard {
			detail = strings.TrimPrefix(said[0], p.Dir+string(os.PathSeparator))
			if len(said) > 1 {
				detail += fmt.Sprintf(" (and %d more)", len(said)-1)
			}
		}
		if detail == "" {
			continue
		}
		if what, ok := classify(p, detail); ok {
			obstacle := packages.obstacle(p, what)
			obstacle.Detail, obstacle.Fatal = detail, true
			obstacles = append(obstacles, obstacle)
		}
	}
	if len(obstacles) == 0 {
		return err
	}
	return &Unbuildable{Package: packages.main, Obstacles: obstacles, Err: err}
}

// Doubts returns the obstacles that do not prevent a build: subprocesses, plugins and optional C code. They are only
// warnings, since many libraries import these and never use them.
func Doubts(ctx context.Context, o Options) ([]Obstacle, error) {
	packages, err := list(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("listing the imports of %s: %w", o.Package, err)
	}
	var doubts []Obstacle
	for _, p := range packages.order {
		if p.Standard {
			continue
		}
		for _, imported := range p.Imports {
			if what, ok := absent[imported]; ok {
				doubts = append(doubts, packages.obstacle(p, what))
			}
		}
		if usesC(p) {
			doubts = append(doubts, packages.obstacle(p,
				"has C code (cgo), which is left out: it behaves as it does without cgo"))
		}
	}
	return doubts, nil
}

// absent lists the standard packages that compile but do not work on a simulated machine.
var absent = map[string]string{
	"os/exec":    "imports os/exec: a machine runs one program, and starting another fails",
	"plugin":     "imports plugin: opening one fails",
	"log/syslog": "imports log/syslog: there is no system log to connect to",
}

// signs map compiler messages to obstacles. The first match wins.
var signs = []struct {
	sign *regexp.Regexp
	what string
}{
	{regexp.MustCompile(`(?i)mremap|madvise|mlock|msync`),
		"needs more of mmap than simulated machines support: they only map files for reading"},
	{regexp.MustCompile(`StartProcess|ForkExec|SysProcAttr|Exec\b|Wait4|WaitStatus|Setpgid`),
		"starts or waits for other programs: a simulated machine runs only one"},
	{regexp.MustCompile(`FcntlFlock|Flock_t`),
		"locks parts of files: simulated machines only lock whole files (syscall.Flock)"},
	{regexp.MustCompile(`syscall\.|unix\.|windows\.`),
		"needs raw system calls that package syscall lacks on GOOS=wasip1, which guests are built for"},
	{regexp.MustCompile(`missing function body|relocation target`),
		"has assembly functions with no Go version for GOARCH=wasm"},
}

// classify describes the obstacle behind a package's compile error. It returns false for an ordinary mistake.
func classify(p *listed, detail string) (string, bool) {
	switch {
	case usesC(p):
		return "is written in C (cgo), which guests cannot use", true
	case strings.HasPrefix(p.ImportPath, "golang.org/x/sys/"):
		return "makes raw system calls, which a simulated machine does not have", true
	}
	for _, s := range signs {
		if s.sign.MatchString(detail) {
			return s.what, true
		}
	}
	isProgram := func(name string) bool { return !strings.HasSuffix(name, "_test.go") }
	if p.Error != nil || slices.ContainsFunc(p.IgnoredGoFiles, isProgram) && strings.Contains(detail, "undefined") {
		return "does not support this system: the code that it needs is not built for GOOS=wasip1 and GOARCH=wasm", true
	}
	return "", false
}

// usesC reports whether a package has cgo files. The go command lists them as ignored when cgo is off.
func usesC(p *listed) bool {
	for _, name := range p.IgnoredGoFiles {
		content, err := os.ReadFile(p.Dir + string(os.PathSeparator) + name)
		if err == nil && importC.Match(content) {
			return true
		}
	}
	return false
}

var importC = regexp.MustCompile(`(?m)^\s*(import\s+)?"C"\s*$`)

// compilerMessages groups the output of go build by package.
func compilerMessages(text string) map[string][]string {
	messages := map[string][]string{}
	current := ""
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "# "); ok {
			current, _, _ = strings.Cut(name, " ")
		} else if current != "" && line != "" && !strings.HasPrefix(line, "too many errors") {
			messages[current] = append(messages[current], line)
		}
	}
	return messages
}

// listed is a package as reported by go list.
type listed struct {
	ImportPath     string
	Dir            string
	Standard       bool
	DepOnly        bool
	Imports        []string
	ImportMap      map[string]string
	GoFiles        []string
	IgnoredGoFiles []string
	Module         struct{ Path, Version string }
	Error          *struct{ Err string }
}

// imports is the import graph of a program.
type imports struct {
	order []*listed // dependencies first
	to    map[string]*listed
	main  string
}

// list returns all packages of a program, as built for a guest.
func list(ctx context.Context, o Options) (*imports, error) {
	out, err := goList(ctx, o, "-deps",
		"ImportPath,Dir,Standard,DepOnly,Imports,ImportMap,GoFiles,IgnoredGoFiles,Module,Error")
	if err != nil {
		return nil, err
	}
	found := &imports{to: map[string]*listed{}}
	for decoder := json.NewDecoder(bytes.NewReader(out)); decoder.More(); {
		p := &listed{}
		if err := decoder.Decode(p); err != nil {
			return nil, fmt.Errorf("parsing the output of go list: %w", err)
		}
		for i, name := range p.Imports {
			if other, ok := p.ImportMap[name]; ok {
				p.Imports[i] = other
			}
		}
		found.order = append(found.order, p)
		found.to[p.ImportPath] = p
		if !p.DepOnly {
			found.main = p.ImportPath
		}
	}
	return found, nil
}

func (i *imports) obstacle(p *listed, what string) Obstacle {
	return Obstacle{Package: p.ImportPath, Chain: i.chain(p.ImportPath), What: what}
}

// chain returns the shortest import chain from the main package to target.
func (i *imports) chain(target string) []string {
	from := map[string]string{i.main: ""}
	for queue := []string{i.main}; len(queue) > 0; queue = queue[1:] {
		if queue[0] == target {
			var chain []string
			for at := target; at != ""; at = from[at] {
				chain = append(chain, at)
			}
			slices.Reverse(chain)
			return chain
		}
		p := i.to[queue[0]]
		if p == nil {
			continue
		}
		for _, next := range p.Imports {
			if _, seen := from[next]; !seen {
				from[next] = queue[0]
				queue = append(queue, next)
			}
		}
	}
	return []string{target}
}
