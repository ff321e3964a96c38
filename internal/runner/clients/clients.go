// Package clients generates the clients' program for one registry: the sources of cmd/workload, and a file that names
// the registry's adapter. The program is a module in the cache, which has the requirements of the adapter's module. No
// file of the user's is changed.
package clients

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"go/build"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/cache"
	"muster/registries"
	"muster/scenarios"
	"muster/sim/guest"
)

// workload is the folder of the main package, in muster's module and in the generated one.
const workload = "cmd/workload"

// Program is a generated main package.
type Program struct {
	// Folder holds the package.
	Folder string
	// links maps the symbolic links in its module to the folders of local modules.
	links map[string]string
}

// Generate returns the program for the adapter of a registry. root is the result of scenarios.ModuleRoot, and guests a
// cache of guests. Several processes may call it at once.
func Generate(ctx context.Context, facts registries.Facts, root, guests string) (Program, error) {
	if scenarios.Packed(root) {
		root = filepath.Join(root, "src")
	}
	folder := facts.Adapter
	if !filepath.IsAbs(folder) {
		folder = filepath.Join(root, folder)
	}
	adapter, err := build.ImportDir(folder, 0)
	switch {
	case err != nil:
		return Program{}, err
	case adapter.IsCommand():
		return Program{}, fmt.Errorf("%s is package main; an adapter must be a package that can be imported", folder)
	}
	m, err := newModule(ctx, folder, root)
	if err != nil {
		return Program{}, err
	}
	files, err := sources(root, m)
	if err != nil {
		return Program{}, fmt.Errorf("reading the sources of muster's clients: %w", err)
	}
	p := facts.Promises
	features := "nil"
	if facts.Store != nil {
		features = fmt.Sprintf("&store.Features{Watches: %t}", facts.Store.Watches)
	}
	files[workload+"/drivers.go"] = fmt.Appendf(nil, drivers, m.path()+"/"+workload+"/internal/protocol",
		m.muster+"/registries", m.muster+"/registries/store", m.adapter, features, facts.Name, p.Lease,
		p.Linearizable, p.Sessions, p.Bound)
	files["go.mod"], files["go.sum"] = m.text(), m.sums

	key := sha256.New()
	fmt.Fprintf(key, "%q %q %q", files, m.links, adapter.Imports) // fmt sorts maps
	top := filepath.Join(guests, "_clients", fmt.Sprintf("%s-%x", facts.Name, key.Sum(nil)[:6]))
	cache.Use(top)
	program := Program{Folder: filepath.Join(top, workload), links: m.links}
	if _, err := os.Stat(top); !errors.Is(err, fs.ErrNotExist) {
		return program, err
	}
	return program, program.Explain(create(ctx, top, files, m.links))
}

// Guest builds the clients of a registry for simulated machines. options.Dir is the result of scenarios.ModuleRoot.
func Guest(ctx context.Context, facts registries.Facts, options guest.Options) (guest.Program, error) {
	if facts.Adapter == "" { // the catalog's clients
		folder, err := scenarios.BuildFolder(options.Dir)
		if err != nil {
			return guest.Program{}, err
		}
		options.Package, options.Cache = "./"+workload, filepath.Join(folder, "guests")
		options.Packed = scenarios.Packed(options.Dir)
		return guest.Build(ctx, options)
	}
	sources, err := filepath.Abs(options.Dir)
	if err != nil {
		return guest.Program{}, err
	}
	p, err := Generate(ctx, facts, sources, options.Cache)
	if err != nil {
		return guest.Program{}, err
	}
	options.Package, options.Dir = "./"+workload, strings.TrimSuffix(p.Folder, workload)
	built, err := guest.Build(ctx, options)
	if err != nil {
		err = p.Explain(guest.Explain(ctx, options, err))
	}
	return built, err
}

// drivers replaces the lists of drivers in cmd/workload. It has only the promises that clients act on, so that a change
// of the others needs no new build.
const drivers = `package main

import (
	%q
	%q
	%q

	adapter %q
)

var features *store.Features = %s

var drivers = []protocol.Driver{protocol.Adapt(registries.Facts{
	Name: %q, Promises: registries.Promises{Lease: %d, Linearizable: %t, Sessions: %t, Bound: %t},
	Store: features,
}, adapter.Connect)}
`

// sources returns the files of cmd/workload and its packages by path, without tests and the lists of drivers. Only
// their own module may import internal packages, so the copies import each other.
func sources(root string, m *mainModule) (map[string][]byte, error) {
	tree := os.DirFS(root)
	imports := strings.NewReplacer(`"`+m.muster+"/"+workload+"/", `"`+m.path()+"/"+workload+"/")
	files := map[string][]byte{}
	err := fs.WalkDir(tree, workload, func(name string, _ fs.DirEntry, err error) error {
		isSource := strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go")
		if err != nil || !isSource || strings.HasPrefix(name, workload+"/drivers") {
			return err
		}
		text, err := fs.ReadFile(tree, name)
		files[name] = []byte(imports.Replace(string(text)))
		return err
	})
	return files, err
}

// create writes a module, resolves its requirements, and moves it to top.
func create(ctx context.Context, top string, files map[string][]byte, links map[string]string) error {
	if err := os.MkdirAll(filepath.Dir(top), 0o777); err != nil {
		return err
	}
	work, err := os.MkdirTemp(filepath.Dir(top), "new-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(work)
	for name, content := range files {
		file := filepath.Join(work, name)
		err = errors.Join(err, os.MkdirAll(filepath.Dir(file), 0o777), os.WriteFile(file, content, 0o666))
	}
	for link, folder := range links {
		err = errors.Join(err, os.Symlink(folder, filepath.Join(work, link)))
	}
	if err == nil {
		err = resolve(ctx, work)
	}
	if err == nil {
		err = os.Rename(work, top)
	}
	if errors.Is(err, fs.ErrExist) { // another process was first
		return nil
	}
	return err
}

// Explain rewrites an error from building the program, so that it names the user's files. It returns nil for nil.
func (p Program) Explain(err error) error {
	if err == nil {
		return nil
	}
	top := strings.TrimSuffix(p.Folder, workload)
	var pairs []string
	for _, link := range slices.Sorted(maps.Keys(p.links)) {
		for _, before := range []string{top, "../../", ""} {
			pairs = append(pairs, before+link+"/", p.links[link]+"/")
		}
	}
	pairs = append(pairs, p.Folder+"/", "", p.Folder, "the clients")
	return reworded{err, strings.NewReplacer(pairs...)}
}

type reworded struct {
	error
	paths *strings.Replacer
}

func (e reworded) Error() string { return e.paths.Replace(e.error.Error()) }
func (e reworded) Unwrap() error { return e.error }
