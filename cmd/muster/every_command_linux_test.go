package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sys/unix"

	"muster/checker/exit"
	"muster/model/testing/slow"
)

// untidyGo stands in for the go command. It leaves a temporary folder and an orphaned process, prints control
// characters, and then fails or hangs. With LINGER, a child keeps its output open after it is killed.
const untidyGo = `#!/bin/sh
mktemp -d >/dev/null
[ -z "$LINGER" ] || sleep 600 &
sleep 600 >/dev/null 2>&1 &
printf 'no \033[31m\007\r\377 tea\n' >&2
echo $! >>"$STARTED"
[ -z "$HANG" ] || exec sleep 600
exit 1
`

// sandbox runs muster as a process, with its own folders and with untidyGo.
type sandbox struct {
	*testing.T
	temp, cache, work, started string
	environment                []string
}

func newSandbox(t *testing.T, bin string) sandbox {
	s := sandbox{T: t, temp: t.TempDir(), cache: t.TempDir(), work: t.TempDir()}
	s.started = filepath.Join(s.work, "started")
	s.environment = append(os.Environ(), "TMPDIR="+s.temp, "XDG_CACHE_HOME="+s.cache, "XDG_STATE_HOME="+s.cache,
		"STARTED="+s.started, "MUSTER_ENGINE=no-rebuild", "PATH="+bin+":"+os.Getenv("PATH"))
	return s
}

// installUntidyGo returns a folder for PATH. Call it before starting processes, or they may keep the file busy.
func installUntidyGo(t *testing.T) string {
	bin := t.TempDir()
	require.NoError(t, os.WriteFile(filepath.Join(bin, "go"), []byte(untidyGo), 0o777))
	return bin
}

func (s sandbox) muster(arguments ...string) *exec.Cmd {
	command := exec.CommandContext(s.Context(), "muster", arguments...)
	command.Env = s.environment
	return command
}

// startHanging starts a command, and waits until it has called untidyGo.
func (s sandbox) startHanging(command *exec.Cmd) {
	command.Env = append(command.Env, "HANG=1")
	require.NoError(s, command.Start())
	require.Eventually(s, func() bool { return len(s.detached()) > 0 }, time.Minute, 5*time.Millisecond)
}

// detached returns the IDs of the processes that untidyGo has orphaned.
func (s sandbox) detached() []string {
	ids, _ := os.ReadFile(s.started)
	return strings.Fields(string(ids))
}

func (s sandbox) requireNoTrace() {
	left, err := os.ReadDir(s.temp)
	require.NoError(s, err)
	require.Empty(s, left, "temporary files")
	records, err := filepath.Glob(filepath.Join(s.cache, "muster", "*", "mu??????"))
	require.NoError(s, err)
	require.Empty(s, records, "marks that were not closed")
	for _, id := range s.detached() {
		environment, _ := os.ReadFile("/proc/" + id + "/environ") // empty once it has exited
		require.NotContains(s, string(environment), s.started, "process %s still runs", id)
	}
}

// Whether it fails or is interrupted, no command leaves a file or a process, or prints a control character.
func TestEveryCommandLeavesNoTraceAndPrintsOnlyText(t *testing.T) {
	slow.Test(t, "it starts every command")
	bin := installUntidyGo(t)
	t.Parallel()
	const hostile = "no\x1b[31m\a\r\xff"
	// RUN is a stored run. A command that builds meets untidyGo; any other gets control characters as an argument.
	rows := map[string]struct {
		arguments string
		builds    bool
	}{
		"build":       {"./testdata/ring -o OUT", true},
		"check":       {hostile, false},
		"compare":     {"RUN " + hostile, false},
		"completion":  {hostile, false},
		"conformance": {"--out OUT", true},
		"explain":     {hostile, false},
		"explore":     {"--node ./testdata/panics --out OUT", true},
		"fork":        {"RUN --at 1s --out OUT", true},
		"help":        {hostile, false},
		"live":        {"calm --loopback --node ./testdata/panics --out OUT", true},
		"prune":       {hostile, false},
		"registries":  {"--node ./testdata/panics --stage simulated --out OUT", true},
		"replay":      {"RUN", true},
		"report":      {hostile, false},
		"run":         {"./testdata/ring", true},
		"scenarios":   {hostile + ".yaml", false},
		"serve":       {hostile, false},
		"shrink":      {hostile, false},
		"simulate":    {"calm --node ./testdata/panics --out OUT", true},
		"sweep":       {"calm --node ./testdata/panics --seeds 1 --out OUT", true},
		"test":        {"./testdata/failing", true},
		"trace":       {hostile, false},
		"up":          {hostile, false},
		"worker":      {hostile, false},
	}
	for _, command := range newRoot().Commands() {
		name := command.Name()
		row, listed := rows[name]
		require.True(t, listed, "muster %s needs a row", name)
		prepare := func(t *testing.T) (sandbox, *exec.Cmd, *bytes.Buffer) {
			s, said := newSandbox(t, bin), new(bytes.Buffer)
			names := strings.NewReplacer("OUT", filepath.Join(s.work, "out"), "RUN", "testdata/released-run")
			command := s.muster(strings.Split(name+" "+names.Replace(row.arguments), " ")...)
			command.Stdout, command.Stderr = said, said
			return s, command, said
		}
		t.Run(name+" fails", func(t *testing.T) {
			s, command, said := prepare(t)
			require.Error(t, command.Run())
			require.Equal(t, row.builds, len(s.detached()) > 0, "whether it builds: %s", said)
			require.Regexp(t, `\\x1b\[31m`, said.String())
			require.Empty(t, controlCharacter(said.String()))
			s.requireNoTrace()
		})
		if row.builds {
			t.Run(name+" is interrupted", func(t *testing.T) {
				s, command, said := prepare(t)
				s.startHanging(command)
				require.NoError(t, command.Process.Signal(os.Interrupt))
				require.Error(t, command.Wait())
				require.Equal(t, exit.Failed, command.ProcessState.ExitCode(), said.String())
				require.Empty(t, controlCharacter(said.String()))
				s.requireNoTrace()
			})
		}
	}
}

func TestAbruptEndsLeaveNoTrace(t *testing.T) {
	bin := installUntidyGo(t)
	t.Parallel()
	t.Run("nobody reads the output", func(t *testing.T) {
		s := newSandbox(t, bin)
		unread, pipe, err := os.Pipe()
		require.NoError(t, err)
		defer pipe.Close()
		require.NoError(t, unread.Close())
		command := s.muster("trace", "testdata/released-run")
		command.Stdout = pipe
		require.Error(t, command.Run())
		require.Equal(t, syscall.SIGPIPE, command.ProcessState.Sys().(syscall.WaitStatus).Signal())
		s.requireNoTrace()
	})
	t.Run("it is interrupted twice", func(t *testing.T) {
		s := newSandbox(t, bin)
		command := s.muster("replay", "testdata/released-run")
		command.Env = append(command.Env, "LINGER=1")
		said, err := command.StderrPipe()
		require.NoError(t, err)
		s.startHanging(command)
		lines := bufio.NewScanner(said)
		for _, want := range []string{"interrupt again", "interrupted twice"} {
			require.NoError(t, command.Process.Signal(os.Interrupt))
			for !strings.Contains(lines.Text(), want) {
				require.True(t, lines.Scan(), "it never said %q", want)
			}
		}
		require.Error(t, command.Wait())
		s.requireNoTrace()
	})
	t.Run("it is killed", func(t *testing.T) {
		s := newSandbox(t, bin)
		command := s.muster("run", "./testdata/ring")
		s.startHanging(command)
		require.NoError(t, command.Process.Kill())
		require.Error(t, command.Wait())
		require.NoError(t, s.muster("scenarios").Run())
		s.requireNoTrace()
	})
}

// onTerminal runs a command line with a pseudo-terminal as its output, and returns what arrives there.
func onTerminal(t *testing.T, arguments ...string) string {
	near, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	defer near.Close()
	require.NoError(t, unix.IoctlSetPointerInt(int(near.Fd()), unix.TIOCSPTLCK, 0))
	require.NoError(t, unix.IoctlSetWinsize(int(near.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Row: 40, Col: 120}))
	number, err := unix.IoctlGetInt(int(near.Fd()), unix.TIOCGPTN)
	require.NoError(t, err)
	far, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	require.NoError(t, err)
	command := exec.CommandContext(t.Context(), "muster", arguments...)
	command.Env = append(os.Environ(), "NO_COLOR=", "MUSTER_ENGINE=no-rebuild")
	command.Stdout = far
	command.Stderr = far
	require.NoError(t, command.Start())
	require.NoError(t, far.Close())
	shown, _ := io.ReadAll(near) // it ends with EIO
	require.Error(t, command.Wait())
	return strings.ReplaceAll(string(shown), "\r\n", "\n")
}

func TestTerminalGetsOnlyMustersOwnEscapes(t *testing.T) {
	slow.Test(t, "it builds another guest")
	t.Parallel()
	for own, arguments := range map[string][]string{
		"\x1b[31;1mFAILED\x1b[0m": {"check", hostileRun(t)},
		"\x1b[36mn1\x1b[0m":       {"run", panickingNode, "--", "--hostile"},
	} {
		shown := onTerminal(t, arguments...)
		require.Contains(t, shown, own)
		require.Contains(t, shown, `\u009b\u202e`)
		colours := strings.NewReplacer("\x1b[0m", "", "\x1b[1m", "", "\x1b[2m", "", "\x1b[32m", "", "\x1b[36m", "",
			"\x1b[31;1m", "", "\x1b[33;1m", "")
		require.Empty(t, controlCharacter(colours.Replace(shown)))
	}
}
