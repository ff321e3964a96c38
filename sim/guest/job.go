package guest

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// job is a build whose toolchain and folders are known.
type job struct {
	pack  string
	name  string // Program.Name
	test  bool   // whether the program is the test binary of pack
	tags  []string
	tools toolchain

	goTest    GoTest
	reduction *Reduction

	given   string // Options.Dir, as an absolute path
	dir     string // the same folder, by a path outside the module cache
	cache   string
	library string // the overlay file of the standard library
	shims   string // the folder of the user's shims, which need not exist
	// stem is the path of the program's files in the cache, without an extension. Each configuration has its own, so
	// that go build can tell whether it is up to date.
	stem string
	// module is the file that the build results in.
	module string
	from   origin

	oldSDK string // the version of an Antithesis SDK that cannot assert without cgo
}

func newJob(ctx context.Context, o Options) (*job, error) {
	if o.Package == "" || o.Cache == "" {
		return nil, errors.New("both Options.Package and Options.Cache must be set")
	}
	j := &job{pack: o.Package, test: o.Test, name: filepath.Base(filepath.FromSlash(o.Package))}
	var err error
	if j.cache, err = filepath.Abs(o.Cache); err != nil {
		return nil, err
	}
	if j.given, err = filepath.Abs(o.Dir); err != nil {
		return nil, err
	}
	if j.tools, j.library, err = chooseToolchain(ctx, j.given, j.cache, o.PlainLibrary, o.Notes); err != nil {
		return nil, err
	}
	if j.name == "." {
		j.name = filepath.Base(j.given)
	}
	if j.test {
		j.name += ".test"
	}
	j.goTest, j.reduction = o.GoTest.in(j.given), o.Reduction
	configuration := strings.Join(append([]string{j.given, o.Package, j.tools.Version}, o.Tags...), "\n")
	key := sha256.Sum256([]byte(configuration + j.goTest.key() + j.reduction.key()))
	j.stem = filepath.Join(j.cache, j.name+"-"+hex.EncodeToString(key[:4]))
	if o.PlainLibrary {
		j.stem += "-plain"
	}
	if j.module = j.stem + ".wasm"; o.AsCompiled {
		j.module = j.compiled()
	}
	j.from = origin{o.Package, j.given, j.cache, strings.Join(o.Tags, " "), j.goTest.key(), j.reduction.key(), o.Test}
	j.tags, j.oldSDK = o.tags()

	j.dir = j.given
	root := j.given
	if j.tools.inModule() {
		root = filepath.Dir(j.tools.Module)
	}
	if j.shims, err = shimsFolder(root); err != nil {
		return nil, err
	}
	if rest, ok := within(root, j.given); ok && j.inModuleCache(root) {
		link, err := j.link(root)
		if err != nil {
			return nil, err
		}
		j.dir, j.tools.Module = filepath.Join(link, rest), filepath.Join(link, "go.mod")
	}
	return j, nil
}

// compiled returns the file for the result of go build.
func (j *job) compiled() string { return j.stem + ".compiled.wasm" }

// command returns a go command that builds or lists the program.
func (j *job) command(ctx context.Context, verb, overlay string, flags ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, cmp.Or(j.tools.program, "go"), verb, "-overlay", overlay,
		"-tags", strings.Join(j.tags, ","))
	command.Args = slices.Concat(command.Args, j.goTest.moduleFlags(), flags, []string{j.pack})
	command.Dir = j.dir
	// Pin the variables that affect the output. PWD gives the go command our spelling of the folder.
	command.Env = append(j.tools.environment(j.given), "GOWASM=", "GOEXPERIMENT=", "GOFIPS140=off", "PWD="+j.dir)
	return command
}

// within returns the path of a file relative to a folder that contains it.
func within(folder, file string) (rest string, ok bool) {
	rest, err := filepath.Rel(folder, file)
	return rest, err == nil && filepath.IsLocal(rest)
}
