package revision

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// fixtures defines the shell functions of the cases below, which begin in the new repository $P/shop.
const fixtures = `
	module() { mkdir -p "$1"; printf "module $2\ngo 1.24\n$3\n" >"$1/go.mod"; }
	word() { mkdir -p "$1"; printf 'package lib\nconst Word = "%s"\n' "$2" >"$1/lib.go"; }
	lib() { module "$1" a.b/lib; word "$1" "$2"; }
	main() { mkdir -p "$1"; printf 'package main\nimport _ "%s"\nfunc main() {}\n' "$2" >"$1/main.go"; }
	app() { module "$1" a.b/app "require a.b/lib v1.0.0\n${2:+replace a.b/lib => \"$2\"}\n$3"; main "$1" a.b/lib; }
	plain() { module . a.b/app; main . "a.b/app/${1:-lib}"; }
	work() { file=$1; shift; { echo go 1.24; printf 'use %s\n' "$@"; } >"$file"; }
	embed() { printf 'package lib\nimport "embed"\n//go:embed %s\nvar F embed.FS\n' "$2" >"$1/embed.go"; }
	remote() { git init -q "$P/$1"; (cd "$P/$1"; word . "$2"; commit); }
	add() { git submodule -q add "file://$P/$1" "$2"; }
	update() { (cd "$P/$1"; word . "$2"; commit); git -C "$3" pull -q; }
	clone() { cd ..; mv shop origin; git clone -q "$@" "file://$P/origin" shop; cd shop; }
	git init -q shop; cd shop
`

// baseCase is a repository, and what must become of it.
type baseCase struct {
	name, script string
	// folder is the main package, relative to $P/shop. against defaults to HEAD.
	folder, against string
	// variable is NAME=VALUE for the environment.
	variable string
	// refusal matches the error. If there is a word too, the advice in the error must lead to it.
	refusal string
	// word is what the library says in the base's build, and notes matches all notes.
	word, notes string
}

var baseCases = []baseCase{
	{name: "one module", script: `plain; word lib old; commit; word lib new`, word: "old"},
	{name: "relative replacement", script: `app . ./lib; lib lib old; commit; word lib new`, word: "old"},
	{name: "absolute replacement", script: `app . $PWD/lib; lib lib old; commit; word lib new`, word: "old"},
	{name: "replacement with spaces and a version", word: "old",
		script: `app . "" "replace a.b/lib v1.0.0 => \"$PWD/a b\""; lib "a b" old; commit; word "a b" new`},
	{name: "replacement that leaves and returns", script: `app . ../shop/lib; lib lib old; commit; word lib new`,
		word: "old"},
	{name: "replacement through an outer link", word: "old",
		script: `ln -s shop ../alias; app . ../alias/lib; lib lib old; commit; word lib new`},
	{name: "replacement through a link that has changed", word: "old",
		script: `app . $PWD/lib; lib a old; lib b new; ln -s a lib; commit; rm lib; ln -s b lib`},
	{name: "replacement through an ignored link", word: "old",
		script: `app . ./lib; lib a old; echo /lib >.gitignore; ln -s $PWD/a lib; commit; word a new`},
	{name: "replacement that the work tree has lost", word: "old",
		script: `app . $PWD/lib; lib lib old; commit; mv lib moved; app . ./moved`},
	{name: "work tree behind a link", folder: "../a/b/shop", word: "beside", notes: "Both builds read .*/a/b/lib,",
		script: `app . ../lib; lib ../lib wrong; lib ../a/b/lib beside; ln -s $PWD ../a/b/shop; commit`},
	{name: "neighbour", script: `app . ../lib; lib ../lib beside; commit`, word: "beside",
		notes: `^Both builds read \S*/lib, so changes there are not compared.$`},
	{name: "absolute neighbour", script: `app . $P/lib; lib ../lib beside; commit`, word: "beside",
		notes: "^Both builds read"},
	{name: "module around the repository", script: `(cd ..; app . ./lib; lib lib around); main . a.b/lib; commit`,
		word: "around", notes: "^Both builds read"},
	{name: "replacement around the repository", script: `app . ..; lib .. around; commit`, word: "around",
		notes: "^Both builds read"},
	{name: "neighbour with a link into the work tree", refusal: `would read \S*/shop/a/lib.go from the work tree`,
		script: `app . ../lib; word a old; module ../lib a.b/lib; ln -s $PWD/a/lib.go ../lib; commit`},
	{name: "ignored clone", word: "clone", notes: `^Both builds read \S*/shop/deps/lib,`,
		script: `app . ./deps/lib; echo deps >.gitignore; git init -q deps/lib; lib deps/lib clone; commit`},
	{name: "module in a subfolder", script: `app a/b $PWD/lib; lib lib old; commit; word lib new`, folder: "a/b",
		word: "old"},
	{name: "replacements that do not count", word: "old", script: `app . ./lib; word lib old
		module lib a.b/lib "replace a.b/c => $PWD/c\nreplace a.b/d => ../../d"; module bad "a b c"; commit`},
	{name: "replacement that has been added", word: "released", notes: `takes a.b/lib from a.b/lib@v1.0.0, and the new`,
		script: `app .; go mod tidy; commit; lib lib new; app . ./lib`},
	{name: "module cache in the work tree", variable: "GOMODCACHE=$P/shop/.cache", word: "released",
		script: `app .; echo .cache >.gitignore; go mod tidy; commit`},

	{name: "vendor", word: "old",
		script: `app . $PWD/lib; lib lib old; go mod vendor; word lib unused; commit; word vendor/a.b/lib new`},
	{name: "vendor of a neighbour", script: `app . ../lib; lib ../lib old; go mod vendor; commit; word ../lib new`,
		word: "old"},
	{name: "ignored vendor", word: "old", notes: "takes a.b/lib from a local folder",
		script: `app . ./lib; lib lib old; echo vendor >.gitignore; commit; word lib new; go mod vendor`},
	{name: "vendor of a workspace", word: "old", script: `app app $PWD/lib; lib lib old; work go.work ./app
		go work vendor; commit; word vendor/a.b/lib new`, folder: "app"},
	{name: "vendor that a workspace ignores", word: "old", script: `app . $PWD/lib; lib lib unused; go mod vendor
		work go.work .; word lib old; commit; word lib new`},

	{name: "go.work", script: `app .; lib lib old; work go.work . $PWD/lib; commit; word lib new`, word: "old"},
	{name: "go.work with a replacement", word: "old",
		script: `app .; lib lib old; work go.work .; echo "replace a.b/lib => $PWD/lib" >>go.work; commit; word lib new`},
	{name: "go.work with a neighbour", script: `app .; lib ../lib beside; work go.work . ../lib; commit`,
		word: "beside", notes: "^Both builds read"},
	{name: "neighbour that leads back", word: "old", script: `app .; lib lib old; work go.work . $P/other
		module ../other a.b/other "replace a.b/lib => ../shop/lib"; commit; word lib new`},
	{name: "neighbour that leads back absolutely", refusal: "from the work tree, for the package a.b/lib",
		script: `app .; lib lib old; work go.work . ../other
		module ../other a.b/other "replace a.b/lib => $PWD/lib"; commit`},
	{name: "ignored go.work", word: "old", notes: `^Both builds use \S*/shop/go.work,`,
		script: `app .; go mod tidy; lib lib old; echo go.work >.gitignore; work go.work . ./lib; commit; word lib new`},
	{name: "untracked go.work with a new module", word: "old", notes: "^Both builds use",
		script: `app .; lib lib old; commit; module new a.b/new; work go.work . ./lib ./new; word lib new
		echo 'replace a.b/c => ./c' >>go.work`},
	{name: "untracked go.work with an ignored module", refusal: "reads lib/go.mod and lib/lib.go, which git ignores",
		script: `app .; go mod tidy; echo lib >.gitignore; commit; lib lib new; work go.work . ./lib`},
	{name: "untracked link as go.work", word: "old", notes: "^Both builds use",
		script: `app .; lib lib old; work dev.work . $PWD/lib; commit; ln -s dev.work go.work; word lib new`},
	{name: "go.work above", word: "old", notes: "^Both builds use",
		script: `app .; lib lib old; commit; work ../go.work ./shop $PWD/lib; word lib new`},
	{name: "go.work that has been added", word: "released", notes: "^The base takes a.b/lib from",
		script: `app .; go mod tidy; lib lib unused; commit; work go.work . ./lib; commit`, against: "HEAD~"},
	{name: "go.work that has been removed", word: "old", notes: "^The base takes a.b/lib from a local folder",
		script: `app .; go mod tidy; lib lib old; work go.work . ./lib; commit; rm go.work`},
	{name: "GOWORK in the work tree", variable: "GOWORK=$P/shop/ci/a.work", word: "old",
		script: `app .; lib a old; lib b new; mkdir ci; work ci/a.work .. ../a; commit; work ci/a.work .. ../b`},
	{name: "GOWORK elsewhere", variable: "GOWORK=$P/a.work", word: "old", notes: "^Both builds use",
		script: `app .; lib lib old; commit; work ../a.work $PWD ./shop/lib; word lib new`},
	{name: "GOWORK off", variable: "GOWORK=off", word: "released",
		script: `app .; go mod tidy; lib lib unused; work go.work . ./lib; commit`},

	{name: "link to a file", word: "old",
		script: `plain; word a old; mkdir lib; ln -s $PWD/a/lib.go lib; commit; word a new`},
	{name: "link to a folder", script: `plain; word a old; ln -s ../shop/a lib; commit; word a new`, word: "old"},
	{name: "link to a neighbour", script: `plain; word ../a beside; ln -s ../a lib; ln -s loop loop; commit`,
		word: "beside", notes: "^Both builds read"},
	{name: "ignored package", script: `plain; word lib new; echo lib/ >.gitignore; commit`,
		refusal: "reads lib/lib.go, which git ignores.*\n.*worktree add"},
	{name: "ignored file that the base compiles without", refusal: "reads lib/gen.go, which git ignores",
		script: `plain; word lib old; echo gen.go >.gitignore; commit; echo package lib >lib/gen.go`},
	{name: "ignored embedded file", refusal: "reads lib/web/b, which git ignores",
		script: `plain; word lib old; embed lib web; mkdir lib/web; touch lib/web/a lib/web/b; echo b >.gitignore; commit`},
	{name: "replacement by an ignored folder", word: "old",
		script: `app . ./lib; lib lib old; echo tmp >.gitignore; commit; lib tmp new; app . ./tmp`},
	{name: "generated only now", word: "old", notes: "^Only the new build has the untracked lib/gen.go.$",
		script: `plain; word lib old; commit; echo gen.go >.gitignore; echo package lib >lib/gen.go`},
	{name: "ignored files that the base does not need", word: "old",
		script: `plain; word lib old; echo gen >.gitignore; commit; word gen new; plain gen`},

	{name: "export-ignore", word: "old",
		script: `plain; word lib old; echo 'lib export-ignore' >.gitattributes; commit; word lib new`},
	{name: "filter of the revision", word: "OLD", script: `plain; word lib old; echo 'sed s/old/OLD/' >smudge
		git config filter.f.smudge 'sh smudge'; echo 'lib.go filter=f' >.gitattributes; commit; : >.gitattributes`},
	{name: "filter of the work tree", word: "old", script: `plain; word lib old; commit
		git config filter.f.smudge 'sed s/old/OLD/'; echo 'lib.go filter=f' >.gitattributes`},
	{name: "pointer of Git LFS", refusal: "lfs fetch origin", script: `plain; word lib old; embed lib big
		echo version https://git-lfs.github.com/spec/v1 >lib/big; commit; echo content >lib/big`},

	{name: "updated submodule", script: `plain; remote r old; add r lib; commit; update r new lib`, word: "old"},
	{name: "added submodule", script: `plain; word lib old; commit; git rm -qr lib; remote r new; add r lib`,
		word: "old"},
	{name: "removed submodule", script: `plain; remote r old; add r lib; commit; git rm -q lib; word lib new`,
		word: "old"},
	{name: "moved submodule", script: `plain; remote r old; add r lib; commit; git mv lib b; plain b`, word: "old"},
	{name: "nested submodule", word: "old", script: `plain a/lib; remote r old; remote s unused
		(cd ../s; add r lib; commit); add s a; git submodule -q update --init --recursive; commit; word a/lib new`},
	{name: "program in a submodule", folder: "app", against: "HEAD~", word: "old", script: `remote r unused
		(cd ../r; rm lib.go; plain; word lib old; commit); add r app; commit
		(cd app; word lib between; commit; word lib new; commit); commit`},
	{name: "shallow submodule", against: "HEAD~", refusal: `-C \S*/lib fetch origin`, word: "old",
		script: `plain; remote r old; add r lib; commit; update r new lib; commit
		clone; git submodule -q update --init --depth 1`},
	{name: "removed shallow submodule", against: "HEAD~", refusal: "fetch origin", word: "old",
		script: `plain; remote r old; add r lib; commit; update r new lib; commit
		clone; git submodule -q update --init --depth 1; git rm -q lib; word lib new`},
	{name: "submodule that is not initialized", refusal: "submodule update --init", word: "old",
		script: `plain; remote r old; add r lib; commit; clone`},
	{name: "removed submodule that was never cloned", against: "HEAD~", refusal: "worktree add",
		script: `plain; remote r old; add r lib; commit; git rm -q lib; word lib new; commit; clone`},
	{name: "embedded submodule", refusal: "submodule update --init", word: "old", script: `plain; word lib old
		embed lib web; remote r a; add r lib/web/theme; touch lib/web/a; commit; clone`},
	{name: "ignored package beside an absent submodule", refusal: "which git ignores",
		script: `plain; remote r a; add r docs; echo lib >.gitignore; commit; clone; word lib new`},
	{name: "submodule that the build does not need", against: "HEAD~", word: "old",
		script: `plain; word lib old; remote r a; add r docs; commit; update r b docs; commit
		clone; git submodule -q update --init --depth 1`},

	{name: "shallow clone", against: "HEAD~", refusal: "fetch --unshallow", word: "old",
		script: `plain; word lib old; commit; word lib new; commit; clone --depth 1`},
	{name: "shallow clone of another branch", against: "origin/v1", refusal: "fetch --depth=1", word: "old",
		script: `plain; word lib old; commit; git branch v1; word lib new; commit; clone --depth 1`},
	{name: "clone without blobs", against: "HEAD~", refusal: "partial clone", word: "old",
		script: `plain; word lib old; commit; word lib new; commit; clone --filter=blob:none`},
	{name: "clone without trees", against: "HEAD~", refusal: "partial clone", word: "old",
		script: `plain; word lib old; commit; word lib new; commit; clone --filter=tree:0`},
	{name: "sparse checkout", word: "old",
		script: `plain; word lib old; commit; git sparse-checkout set --sparse-index b; word b new; plain b`},
	{name: "linked work tree", folder: "../linked", word: "old", script: `plain; remote r old; add r lib; commit
		git worktree add -q ../linked; word ../linked/b new; cd ../linked; plain b`},
}

// publish returns a module proxy that has a.b/lib@v1.0.0.
func publish(t *testing.T) string {
	proxy := t.TempDir()
	shell(t, proxy, fixtures+`lib . released; commit; to=../a.b/lib/@v; mkdir -p $to; cp go.mod $to/v1.0.0.mod
		echo '{"Version":"v1.0.0"}' >$to/v1.0.0.info; git archive --prefix=a.b/lib@v1.0.0/ -o $to/v1.0.0.zip HEAD`)
	return "file://" + proxy
}

// builtWord returns what the library says in the build of a copy, with the go.work that package guest would use.
func builtWord(t *testing.T, folder string) string {
	command := exec.Command("sh", "-ec", `root=$PWD; until [ -e "$root/.muster-gowork" ]; do root=${root%/*}; done
		GOWORK=$(cat "$root/.muster-gowork"); [ "$GOWORK" = off ] || GOWORK=$root/$GOWORK; export GOWORK
		cat "$(go list -deps -f '{{if eq .Name "lib"}}{{.Dir}}{{end}}')/lib.go"`)
	command.Dir = folder
	source, err := command.CombinedOutput()
	require.NoError(t, err, "%s", source)
	return strings.Split(string(source), `"`)[1]
}

func TestBase(t *testing.T) {
	slow.Test(t, "it makes seventy repositories")
	t.Setenv("GOPROXY", publish(t))
	for name, value := range map[string]string{
		"GOFLAGS": "-modcacherw", "GOSUMDB": "off", "GOWORK": "", "GOMODCACHE": filepath.Join(t.TempDir(), "modules"),
		"GONOPROXY": "", "GOPRIVATE": "", "GIT_CONFIG_GLOBAL": os.DevNull,
	} {
		t.Setenv(name, value)
	}
	shell(t, t.TempDir(), fixtures+"app .; go mod tidy") // muster's go commands would make the cache read-only
	for _, c := range baseCases {
		t.Run(c.name, c.run)
	}
}

func (c baseCase) run(t *testing.T) {
	parent, cache := physical(t.TempDir()), t.TempDir()
	t.Setenv("P", parent)
	if name, value, ok := strings.Cut(os.ExpandEnv(c.variable), "="); ok {
		t.Setenv(name, value)
	}
	shell(t, parent, fixtures+c.script)
	t.Chdir(filepath.Join(parent, "shop"))
	folder := filepath.Join(parent, "shop", c.folder)
	_, _ = Program{Folder: folder}.list(t.Context()) // as in any build, the go command may write a go.work.sum
	base := func() (copy string, notes []string, _ error) {
		before, _ := hashTree(parent)
		defer func() {
			after, err := hashTree(parent)
			require.NoError(t, err)
			require.Equal(t, before, after, "the user's files have changed")
		}()
		found, err := Find(t.Context(), folder, cmp.Or(c.against, "HEAD"))
		if err != nil {
			return "", nil, err
		}
		return found.Base(t.Context(), cache, nil, Program{Folder: folder})
	}
	copy, notes, err := base()
	if c.refusal != "" {
		require.Regexp(t, c.refusal, fmt.Sprint(err))
		if c.word == "" {
			return
		}
		shell(t, "/", regexp.MustCompile(`(?m)^\tgit .*`).FindString(err.Error()))
		copy, notes, err = base()
	}
	require.NoError(t, err)
	require.Equal(t, c.word, builtWord(t, copy))
	require.Regexp(t, cmp.Or(c.notes, "^$"), strings.Join(notes, "\n"))
}

func TestCheckOfASecondCheckout(t *testing.T) {
	t.Setenv("GOWORK", "")
	for _, c := range []struct{ script, base, want string }{
		{`app . ./lib; lib lib a; commit; git clone -q . ../old`, "old", `^\[\] <nil>`},
		{`app . ./lib; lib lib a; commit; git worktree add -q old`, "shop/old", `^\[\] <nil>`},
		{`app . $PWD/lib; lib lib a; commit; git clone -q . ../old`, "old", "would read .* from the work tree"},
		{`app . ./lib; lib lib a; app old ../lib`, "shop/old", `Both builds read \S*/shop/lib,.* <nil>`},
		{`app . ./lib; lib lib a`, "shop", "the same folder.* <nil>"},
	} {
		parent := t.TempDir()
		shell(t, parent, fixtures+c.script)
		notes, err := Check(t.Context(), Program{Folder: parent + "/" + c.base}, Program{Folder: parent + "/shop"})
		require.Regexp(t, c.want, fmt.Sprint(notes, err), c.script)
	}
}
