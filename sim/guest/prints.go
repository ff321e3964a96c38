package guest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"muster/sim/guest/restructure"
	"muster/sim/internal/port"
)

// Print makes a program evaluate expressions each time before a line runs, and pass their values to the simulator.
type Print struct {
	// Path is a Source.Path of the program.
	Path string
	Line int
	// Site is passed with the values.
	Site        string
	Expressions []string
}

// SplitExpressions splits Go expressions that are separated by commas.
func SplitExpressions(list string) (expressions []string, _ error) {
	set, source := token.NewFileSet(), "f("+list+")"
	parsed, err := parser.ParseExprFrom(set, "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, errors.New(linePrefix.ReplaceAllString(err.Error(), ""))
	}
	call, isCall := parsed.(*ast.CallExpr)
	isList := isCall && call.Lparen == call.Pos()+1 && !call.Ellipsis.IsValid()
	if !isList || len(call.Args) == 0 || strings.Contains(list, "\n") {
		return nil, errors.New("it must have one or more Go expressions on one line, separated by commas")
	}
	for _, e := range call.Args {
		expressions = append(expressions, source[set.Position(e.Pos()).Offset:set.Position(e.End()).Offset])
	}
	return expressions, nil
}

var (
	linePrefix = regexp.MustCompile(`^\d+:\d+: | \(and \d+ more errors\)$`)
	// column matches the start of a compiler's message. The inserted code has made its column meaningless.
	column = regexp.MustCompile(`(?m)^([^:\n]+:\d+):\d+`)
)

// WithPrints builds the program again with prints. The result exists only in memory. No source file changes, and no
// line moves.
func (p Program) WithPrints(ctx context.Context, prints []Print) (Program, error) {
	j, plan, err := planOf(ctx, p.from.options())
	if err != nil {
		return p, err
	}
	changes, err := j.overlayWith(plan, prints)
	if err == nil {
		plan.Overlay, err = changes.write()
	}
	if err != nil {
		return p, err
	}
	work, err := os.MkdirTemp(j.cache, "build-")
	if err != nil {
		return p, err
	}
	defer os.RemoveAll(work)
	j.stem = filepath.Join(work, j.name)
	compiled, err := j.compile(ctx, plan)
	if err != nil {
		return p, changes.explain(plan, err)
	}
	module, err := restructure.Deferred(j.anonymous(compiled))
	p.module = string(module)
	p.SHA256 = hashOf(module)
	p.Size = int64(len(module))
	return p, err
}

// explain reduces the error of a build with prints to the compiler's messages, and gives the files their own names.
func (o *overlay) explain(p *plan, err error) error {
	messages := slices.Concat(slices.Collect(maps.Values(failures(p.Packages, err)))...)
	if len(messages) == 0 {
		return err
	}
	slices.Sort(messages)
	text := column.ReplaceAllString(strings.Join(messages, "\n  "), "$1")
	for file, replacement := range o.Replace {
		if replacement != "" {
			text = strings.ReplaceAll(text, filepath.Base(replacement), filepath.Base(file))
		}
	}
	return fmt.Errorf("the expressions must compile just before their line, with the imports of its file:\n  %s", text)
}

// overlayWith returns the plan's overlay with prints.
func (j *job) overlayWith(p *plan, prints []Print) (*overlay, error) {
	changes, err := j.readOverlay(p.Overlay)
	if err != nil {
		return nil, err
	}
	for _, pack := range p.Packages {
		for _, name := range pack.Selected {
			isElsewhere := func(each Print) bool { return each.Path != filepath.Join(pack.Dir, name) }
			own := slices.DeleteFunc(slices.Clone(prints), isElsewhere)
			if len(own) == 0 {
				continue
			}
			built, dir := name, j.builtIn(pack)
			if changes.Replace[filepath.Join(dir, port.Neutral(name))] != "" {
				built = port.Neutral(name)
			}
			source, err := os.ReadFile(cmp.Or(changes.Replace[filepath.Join(dir, built)], own[0].Path))
			if err == nil {
				source, err = insertPrints(source, own)
			}
			if err == nil {
				err = changes.add(pack, port.Files{built: source})
			}
			if err != nil {
				return nil, err
			}
		}
	}
	return changes, nil
}

// insertPrints returns a Go file with calls of fmt.MachinePrint (_library/fmt/sim_print.go).
func insertPrints(source []byte, prints []Print) ([]byte, error) {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "", source, parser.SkipObjectResolution)
	if err != nil {
		return nil, err
	}
	all := entrances(file)
	edits := []edit{{file.Name.End(), file.Name.End(), `; import _muster "fmt"`}}
	for _, p := range prints {
		at := slices.IndexFunc(all, func(e entrance) bool { return set.Position(e.written).Line >= p.Line })
		if at < 0 {
			return nil, fmt.Errorf("no statement begins in or after %s", p.Site)
		}
		if next := set.Position(all[at].written).Line; next != p.Line {
			return nil, fmt.Errorf("no statement begins in %s; the next one begins in line %d", p.Site, next)
		}
		call := fmt.Sprintf("_muster.MachinePrint(%q", p.Site)
		for _, e := range p.Expressions {
			// The module's version of Go may not have the name any.
			call += fmt.Sprintf(", _muster.MachineExpression{%q, func(_receive func(...interface{})) { _receive(%s) }}",
				e, e)
		}
		edits = append(edits, all[at].insert(call+");")...)
	}
	return edited(set, source, edits), nil
}
