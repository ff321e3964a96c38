package revision

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

// configuration lets local remotes serve submodules and partial clones.
var configuration, _ = filepath.Abs("testdata/gitconfig")

func shell(t *testing.T, folder, script string) string {
	t.Helper()
	command := exec.Command("sh", "-ec", `commit() { git add -A; git -c user.name=a -c user.email=a@b commit -qm m; }
		`+script)
	command.Dir, command.Env = folder, append(os.Environ(), "GIT_CONFIG_GLOBAL="+configuration)
	output, err := command.CombinedOutput()
	require.NoError(t, err, "%s", output)
	return string(output)
}

// workTree returns a work tree with two commits, a submodule and uncommitted changes.
func workTree(t *testing.T) string {
	parent, err := filepath.EvalSymlinks(t.TempDir())
	require.NoError(t, err)
	shell(t, parent, `mkdir beside; git init -q "my shop"; cd "my shop"; git config core.splitIndex true
		mkdir node; echo first >node/file; echo 'node export-ignore' >.gitattributes
		printf 'module shop\nreplace a => ../beside\nreplace b => ./library\n' >go.mod
		git init -q library; (cd library; echo old >file; commit); commit
		(cd library; echo new >file; commit); mkdir later; echo second | tee later/file >node/file; commit
		echo staged >node/file; git add node; echo edited >node/file`)
	return filepath.Join(parent, "my shop")
}

func TestCopyHasTheRevisionAndChangesNothing(t *testing.T) {
	const state = `find . -type f -exec cksum {} + | sort`
	top, cache := workTree(t), t.TempDir()
	before := shell(t, top, state)

	for _, c := range [][2]string{{"HEAD~", "first\nold\n"}, {"HEAD", "second\nnew\n"}, {"HEAD~", "first\nold\n"}} {
		found, err := Find(t.Context(), filepath.Join(top, "node"), c[0])
		require.NoError(t, err)
		folder, err := found.Copy(t.Context(), cache)
		require.NoError(t, err)
		require.Equal(t, c[1], shell(t, folder, "cat file ../library/file"))
		// Programs contain the paths of their replacements, so an unchanged program needs them unchanged.
		require.Equal(t, shell(t, top, "cat go.mod"), shell(t, folder, "cat ../go.mod"))
		require.Equal(t, filepath.Join(filepath.Dir(top), "beside"), physical(filepath.Join(folder, "../../beside")))
	}
	require.Equal(t, before, shell(t, top, state))
	entries, err := os.ReadDir(cache)
	require.NoError(t, err)
	require.Len(t, entries, 2)
}

func TestBadRevisions(t *testing.T) {
	top, elsewhere := workTree(t), t.TempDir()
	shell(t, elsewhere, `git clone -q --depth 1 "file://`+top+`" shallow`)
	for _, c := range []struct{ folder, name, want string }{
		{top, "mian", `has no revision "mian"`},
		{top, "--all", "has no revision"},
		{top, "^HEAD", "has no revision"},
		{top, "HEAD~..HEAD", "has no revision"},
		{top, "HEAD:node", "has no revision"},
		{top + "/later", "HEAD~", "has no folder later/"},
		{elsewhere + "/shallow", "HEAD~", "/shallow fetch --unshallow"},
		{elsewhere + "/shallow", "v1", "fetch --depth=1 origin v1:v1"},
		{elsewhere, "HEAD", "cannot read the git repository of " + elsewhere},
	} {
		found, err := Find(t.Context(), c.folder, c.name)
		if err == nil {
			_, err = found.Copy(t.Context(), t.TempDir())
		}
		require.ErrorContains(t, err, c.want, c.name)
	}
}

func TestACopyHasASubmoduleThatWasInitializedLater(t *testing.T) {
	top, cache := workTree(t), t.TempDir()
	found, err := Find(t.Context(), top, "HEAD")
	require.NoError(t, err)
	for _, c := range [][2]string{{"mv library/.git ../aside", ""}, {"mv ../aside library/.git", "file\n"}} {
		shell(t, top, c[0])
		folder, err := found.Copy(t.Context(), cache)
		require.NoError(t, err)
		require.Equal(t, c[1], shell(t, folder, "ls library"))
	}
}

func TestACopyFollowsWhatIsNotInTheCommit(t *testing.T) {
	top, cache := workTree(t), t.TempDir()
	found, err := Find(t.Context(), top, "HEAD")
	require.NoError(t, err)
	for _, c := range [][2]string{
		{":", "second\n"},
		{"git config core.autocrlf true", "second\r\n"},
		{"echo go 1.24 >go.work", "second\r\ngo 1.24\n"},
		{"echo go 1.25 >go.work", "second\r\ngo 1.25\n"},
	} {
		shell(t, top, c[0])
		folder, err := found.Copy(t.Context(), cache)
		require.NoError(t, err)
		require.Equal(t, c[1], shell(t, folder, "cat node/file; [ ! -e go.work ] || cat go.work"))
	}
}
