package guest

import (
	"bytes"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
	"strconv"

	"muster/sim/internal/port"
)

// nativeSystems returns the systems that select a package's files as go test does, the best first. They precede those
// of systemsFor. There are none unless the package is the user's own, and its files for that processor are safe to run.
func (j *job) nativeSystems(p *listed, files port.Files) []port.System {
	if j.goTest.Processor == "" || !p.own() {
		return nil
	}
	native := port.System{OS: linux.OS, Arch: j.goTest.Processor}
	if j.goTest.Cgo && !files.HasC(j.system(native)) {
		native = native.With("cgo")
	}
	// Files for one processor may hold the numbers and layouts of its system calls, and machines have riscv64's.
	code, _ := files.Split()
	selected := code.For(j.system(native))
	generic := code.For(j.system(port.System{OS: linux.OS, Arch: "unknown", Tags: native.Tags}))
	forMachines := code.For(j.system(linux.With(native.Tags...)))
	for name, source := range code {
		if generic[name] != nil || (selected[name] == nil) == (forMachines[name] == nil) {
			continue
		}
		if selected[name] == nil || callsSystem(port.Files{name: source}) {
			return nil
		}
	}
	return []port.System{native, native.With(noAssembly...)}
}

func callsSystem(files port.Files) bool {
	return files.Imports("syscall") || files.Imports("golang.org/x/sys/unix")
}

// asOnProcessor returns the files with a processor's name wherever they compare runtime.GOARCH with a literal, so that
// a test for that processor does not skip itself. Files that may choose a system call in this way stay as they are.
func asOnProcessor(files port.Files, processor string) port.Files {
	files = maps.Clone(files)
	for name, source := range files {
		file := port.Files{name: source}
		if bytes.Contains(source, []byte("runtime.GOARCH")) && file.Imports("runtime") &&
			(port.IsTest(name) || !callsSystem(file)) {
			files[name] = compareProcessor(source, processor)
		}
	}
	return files
}

func compareProcessor(source []byte, processor string) []byte {
	set := token.NewFileSet()
	file, err := parser.ParseFile(set, "", source, 0)
	if err != nil {
		return source // the compiler reports it
	}
	var edits []edit
	replace := func(e ast.Expr) {
		if selector, ok := e.(*ast.SelectorExpr); ok && selector.Sel.Name == "GOARCH" {
			// A local variable with the package's name has an object.
			if of, ok := selector.X.(*ast.Ident); ok && of.Name == "runtime" && of.Obj == nil {
				edits = append(edits, edit{e.Pos(), e.End(), strconv.Quote(processor)})
			}
		}
	}
	ast.Inspect(file, func(node ast.Node) bool {
		switch n := node.(type) {
		case *ast.SwitchStmt:
			replace(n.Tag)
		case *ast.BinaryExpr:
			if slices.ContainsFunc([]ast.Expr{n.X, n.Y}, isLiteral) && (n.Op == token.EQL || n.Op == token.NEQ) {
				replace(n.X)
				replace(n.Y)
			}
		}
		return true
	})
	if len(edits) == 0 {
		return source
	}
	return append(edited(set, source, edits), "\nconst _ = runtime.GOARCH\n"...) // the import must stay in use
}

func isLiteral(e ast.Expr) bool {
	_, is := e.(*ast.BasicLit)
	return is
}
