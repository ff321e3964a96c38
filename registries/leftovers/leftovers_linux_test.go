package leftovers

import (
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// The leftovers of a killed muster process are removed, and a running one's resources stay.
func TestRemove(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	start := func(m *Mark) (*exec.Cmd, chan error) {
		process := exec.Command("sleep", "1000")
		process.Env = append(os.Environ(), m.Environment())
		require.NoError(t, process.Start())
		ended := make(chan error, 1)
		go func() { ended <- process.Wait() }()
		return process, ended
	}
	living, err := New()
	require.NoError(t, err)
	stays, staysEnded := start(living)
	defer func() { _ = stays.Process.Kill(); <-staysEnded }()
	dead, err := New()
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(filepath.Join(dead.Folder, "data"), []byte("1"), 0o600))
	disk := filepath.Join(dead.Folder, "disk")
	require.NoError(t, os.Mkdir(disk, 0o700))
	want := "processes (1), "
	if ip("netns", "add", dead.Name+"-n1") == nil { // not everybody may
		want += "network namespaces (1), "
		_ = syscall.Mount("muster", disk, "tmpfs", 0, "")
	}
	_, ended := start(dead)

	removed, err := Remove()
	require.NoError(t, err)
	require.Empty(t, removed, "both live")
	require.NoError(t, dead.record.Close(), "as its death does")
	open.Delete(dead)
	removed, err = Remove()
	require.NoError(t, err)
	require.Equal(t, []string{want + "the folder " + dead.Folder}, removed)
	require.ErrorContains(t, <-ended, "killed")
	require.NoDirExists(t, dead.Folder)
	require.NoFileExists(t, "/run/netns/"+dead.Name+"-n1")

	require.DirExists(t, living.Folder)
	require.NoError(t, stays.Process.Signal(syscall.Signal(0)))
	require.NoError(t, living.Close())
	require.NoDirExists(t, living.Folder)
	removed, err = Remove()
	require.NoError(t, err)
	require.Empty(t, removed)
}

// Files other than records are left alone.
func TestRemoveLeavesOtherFiles(t *testing.T) {
	cache, folder := t.TempDir(), t.TempDir()
	t.Setenv("XDG_CACHE_HOME", cache)
	records := filepath.Join(cache, "muster", "running")
	require.NoError(t, os.MkdirAll(records, 0o700))
	for _, name := range []string{"muaaaaaa", "notes", "mu"} {
		require.NoError(t, os.WriteFile(filepath.Join(records, name), []byte(folder), 0o600))
	}
	removed, err := Remove()
	require.NoError(t, err)
	require.Empty(t, removed)
	require.DirExists(t, folder)
}

func TestMarksNeedNoCache(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	require.NoError(t, os.WriteFile(file, nil, 0o600))
	for _, cache := range []string{"", file} {
		t.Setenv("HOME", "")
		t.Setenv("XDG_CACHE_HOME", cache)
		mark, err := New()
		require.NoError(t, err)
		require.DirExists(t, mark.Folder)
		removed, err := Remove()
		require.NoError(t, err)
		require.Empty(t, removed)
		require.NoError(t, mark.Close())
		require.NoDirExists(t, mark.Folder)
	}
}

// Muster starts its own programs in new sessions too.
func TestConfineSparesOnlyDaemons(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("TMPDIR", t.TempDir())
	release := Confine()
	cluster, err := New()
	require.NoError(t, err)
	start := func(environment ...string) *exec.Cmd {
		process := exec.CommandContext(t.Context(), "sleep", "1000")
		process.Env, process.SysProcAttr = append(os.Environ(), environment...), &syscall.SysProcAttr{Setsid: true}
		require.NoError(t, process.Start())
		require.Eventually(t, func() bool { return len(listOf(process.Process.Pid, "environ")) > 1 },
			time.Minute, time.Millisecond)
		return process
	}
	daemon, server, clients := start(), start(cluster.Environment()), start(Owned)
	require.NoError(t, release())
	for process, want := range map[*exec.Cmd]string{daemon: "terminated", server: "killed", clients: "killed"} {
		require.NoError(t, process.Process.Signal(syscall.SIGTERM))
		require.ErrorContains(t, process.Wait(), want)
	}
}
