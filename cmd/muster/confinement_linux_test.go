package main

import (
	"bytes"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"muster/model/run"
	"muster/model/testing/slow"
)

// withRealTools returns a sandbox with the installed go command and the user's caches.
func withRealTools(t *testing.T) sandbox {
	s := sandbox{T: t, temp: t.TempDir(), cache: t.TempDir(), work: t.TempDir()}
	s.environment = append(os.Environ(), "TMPDIR="+s.temp, "MUSTER_ENGINE=no-rebuild")
	return s
}

// processes returns the IDs of the running processes that were started in the sandbox.
func (s sandbox) processes() (ids []int) {
	entries, err := os.ReadDir("/proc")
	require.NoError(s, err)
	for _, entry := range entries {
		environment, _ := os.ReadFile("/proc/" + entry.Name() + "/environ") // empty once it has exited
		if id, err := strconv.Atoi(entry.Name()); err == nil && bytes.Contains(environment, []byte("TMPDIR="+s.temp)) {
			ids = append(ids, id)
		}
	}
	return ids
}

// marks returns the names of the marks that have a folder.
func (s sandbox) marks() (names []string) {
	folders, _ := filepath.Glob(filepath.Join(s.temp, "muster-mu??????"))
	for _, folder := range folders {
		names = append(names, strings.TrimPrefix(filepath.Base(folder), "muster-"))
	}
	return names
}

func (s sandbox) succeed(arguments ...string) string {
	output, err := s.muster(arguments...).CombinedOutput()
	require.NoError(s, err, "%s", output)
	return string(output)
}

// Each process has another TMPDIR, which must not count as a change of the go command's setting.
func TestASecondCommandStartsNoGo(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	s := withRealTools(t)
	// A wrapper in PATH would turn the cache off. Instead, the go command shows itself by opening a file of its
	// configuration that muster does not read.
	mode := filepath.Join(s.work, "go", "telemetry", "mode")
	require.NoError(t, os.MkdirAll(filepath.Dir(mode), 0o777))
	require.NoError(t, os.WriteFile(mode, []byte("off"), 0o666))
	s.environment = append(s.environment, "TEST_TELEMETRY_DIR="+filepath.Dir(mode))
	opened, err := unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC)
	require.NoError(t, err)
	defer unix.Close(opened)
	_, err = unix.InotifyAddWatch(opened, mode, unix.IN_OPEN)
	require.NoError(t, err)

	module := t.TempDir()
	for name, text := range map[string]string{"go.mod": "module m\ngo 1.24", "m.go": "package main\nfunc main() {}"} {
		require.NoError(t, os.WriteFile(filepath.Join(module, name), []byte(text), 0o666))
	}
	startsGo := func() bool {
		command := s.muster("run", ".")
		command.Dir = module
		output, err := command.CombinedOutput()
		require.NoError(t, err, "%s", output)
		n, _ := unix.Read(opened, make([]byte, 1<<16))
		return n > 0
	}
	time.Sleep(2 * time.Second) // the cache does not trust files that have just changed
	require.True(t, startsGo(), "the first command builds")
	require.False(t, startsGo())
}

func TestStoredRunsDoNotNameTheTemporaryFolder(t *testing.T) {
	slow.Test(t, "it simulates with a temporary folder of its own")
	t.Parallel()
	s := withRealTools(t)
	said := s.succeed("simulate", scenarioFile(t, short()), "--out", s.work)
	require.NotContains(t, said, s.temp)
	require.FileExists(t, filepath.Join(string(soleRun(t, s.work)), run.RunFile))
	require.NoError(t, filepath.WalkDir(s.work, func(path string, _ fs.DirEntry, err error) error {
		content, _ := os.ReadFile(path) // a folder has none
		require.NotRegexp(t, `muster-mu\w{6}\b|MUSTER_MARK`, string(content), path)
		return err
	}))
	s.requireNoTrace()
}

func TestALiveSystemLeavesNoTrace(t *testing.T) {
	server := filepath.Join(t.TempDir(), "server")
	file := phonebook(t, `command: [sh, -c, '"$0" "$@"; exit', `+server+"]")
	build := exec.CommandContext(t.Context(), "go", "build", "-C", "testdata/phonebook", "-o", server, "./server")
	build.Env = append(os.Environ(), otherModule)
	require.NoError(t, build.Run())
	s, said := withRealTools(t), new(bytes.Buffer)
	command := s.muster("live", scenarioFile(t, short()), "--system", file, "--out", s.work)
	command.Stdout, command.Stderr = said, said
	require.NoError(t, command.Start())
	ended, marks := make(chan error, 1), map[string]bool{}
	go func() { ended <- command.Wait() }()
	for ; len(ended) == 0; time.Sleep(5 * time.Millisecond) {
		for _, name := range s.marks() { // other tests have network namespaces too
			marks[name] = true
		}
	}
	require.NoError(t, <-ended, said.String())
	require.GreaterOrEqual(t, len(marks), 2, "those of the process and of its cluster")
	s.requireNoTrace()
	require.Empty(t, s.processes())
	stored, err := os.ReadFile(filepath.Join(string(soleRun(t, s.work)), run.RunFile))
	require.NoError(t, err)
	for name := range marks {
		spaces, err := filepath.Glob("/run/netns/" + name + "*")
		require.NoError(t, err)
		require.Empty(t, spaces)
		require.NotContains(t, string(stored), "muster-"+name)
	}
}

func TestARunningCommandKeepsItsFolderAndProcesses(t *testing.T) {
	s := newSandbox(t, installUntidyGo(t))
	t.Parallel()
	running := s.muster("run", "./testdata/ring")
	s.startHanging(running)
	marks := s.marks()
	orphan, err := strconv.Atoi(s.detached()[0])
	require.NoError(t, err)
	require.Len(t, marks, 1)

	s.succeed("scenarios")
	require.Error(t, s.muster("run", "./testdata/ring").Run())
	require.Equal(t, marks, s.marks())
	require.Contains(t, s.processes(), orphan)

	require.NoError(t, running.Process.Signal(os.Interrupt))
	require.Error(t, running.Wait())
	s.requireNoTrace()
}

// Other programs of the user share the daemons that a tool starts.
func TestDaemonsOfToolsOutliveACommand(t *testing.T) {
	for name, start := range map[string]string{
		"in its own session": `setsid sh -c 'sleep 600 &' >/dev/null 2>&1`,
		"of git's credentials": `printf 'protocol=https\nhost=example.com\nusername=a\npassword=b\n' |
			git credential-cache --socket "$XDG_CACHE_HOME/git/socket" store >/dev/null 2>&1`,
	} {
		for _, end := range []syscall.Signal{syscall.SIGINT, syscall.SIGKILL} {
			t.Run(name+"/"+end.String(), func(t *testing.T) {
				bin := t.TempDir()
				script := strings.Replace(untidyGo, "\n", "\n"+start+"\n", 1)
				require.NoError(t, os.WriteFile(filepath.Join(bin, "go"), []byte(script), 0o777))
				s := newSandbox(t, bin)
				stop := func() {
					for _, id := range s.processes() {
						_ = syscall.Kill(id, syscall.SIGKILL)
					}
				}
				defer stop()
				command := s.muster("run", "./testdata/ring")
				s.startHanging(command)
				require.NoError(t, command.Process.Signal(end))
				require.Error(t, command.Wait())
				s.succeed("scenarios")
				require.NotEmpty(t, s.processes(), "the daemon")
				for _, id := range s.detached() {
					environment, _ := os.ReadFile("/proc/" + id + "/environ")
					require.Empty(t, environment, "an orphan that is no daemon")
				}
				require.Len(t, s.marks(), 1, "the daemon's TMPDIR")
				left, err := os.ReadDir(filepath.Join(s.temp, "muster-"+s.marks()[0]))
				require.NoError(t, err)
				require.Empty(t, left)

				stop()
				require.Eventually(t, func() bool { return len(s.processes()) == 0 }, time.Minute, time.Millisecond)
				s.succeed("scenarios")
				s.requireNoTrace()
			})
		}
	}
}
