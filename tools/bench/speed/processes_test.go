//go:build linux

package speed

import (
	"fmt"
	"math/rand/v2"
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

	"muster/scenarios"
)

// buildNative builds a main package of this module for this computer, and returns the executable.
func buildNative(b *testing.B, path string) string {
	program := filepath.Join(b.TempDir(), filepath.Base(path))
	require.NoError(b, scenarios.BuildProgram(b.Context(), moduleRoot(b), "./"+path, program))
	return program
}

// likeGuests gives the processes that start from now on what a guest has: one processor, and a temporary folder in
// memory if there is a tmpfs. It returns that folder.
func likeGuests(b *testing.B) string {
	const shared = "/dev/shm"
	b.Setenv("GOMAXPROCS", "1")
	var stat unix.Statfs_t
	if unix.Statfs(shared, &stat) != nil || stat.Type != unix.TMPFS_MAGIC {
		b.Logf("%s is not a tmpfs, so the native CPU time includes that of a disk", shared)
		return b.TempDir()
	}
	folder, err := os.MkdirTemp(shared, "muster-bench-")
	require.NoError(b, err)
	b.Cleanup(func() { require.NoError(b, os.RemoveAll(folder)) })
	b.Setenv("TMPDIR", folder)
	return folder
}

// loopbackHosts returns three addresses of a random loopback subnet, where no other program is likely to listen.
func loopbackHosts() []string {
	subnet := fmt.Sprintf("127.%d.%d.", 1+rand.IntN(254), rand.IntN(256))
	return []string{subnet + "1", subnet + "2", subnet + "3"}
}

// start runs a program until the test ends, and appends its output to a file.
func start(t testing.TB, output, program string, arguments ...string) {
	file, err := os.OpenFile(output, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	require.NoError(t, err)
	defer file.Close()
	command := exec.CommandContext(t.Context(), program, arguments...)
	command.Stdout, command.Stderr = file, file
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL} // a timeout runs no cleanups
	require.NoError(t, command.Start())
	t.Cleanup(func() { _ = command.Wait() }) // the end of the context has killed it
}

func readOutput(t testing.TB, output string) string {
	text, err := os.ReadFile(output)
	require.NoError(t, err)
	return string(text)
}

// awaitOutput waits until an output file contains a text the given number of times.
func awaitOutput(t testing.TB, output, text string, count int) {
	deadline := time.Now().Add(30 * time.Second)
	for strings.Count(readOutput(t, output), text) < count {
		if time.Now().After(deadline) {
			t.Fatalf("the programs did not print %q %d times:\n%s", text, count, readOutput(t, output))
		}
		time.Sleep(20 * time.Millisecond)
	}
}

// childrenTime returns the CPU time so far of the running children of this process, and their number.
func childrenTime(t testing.TB) (used time.Duration, running int) {
	stats, err := filepath.Glob("/proc/[0-9]*/stat")
	require.NoError(t, err)
	for _, stat := range stats {
		content, err := os.ReadFile(stat)
		if err != nil {
			continue // it has just exited
		}
		text := string(content)
		fields := strings.Fields(text[strings.LastIndexByte(text, ')')+1:]) // the state, the parent, ...
		if len(fields) < 2 || fields[0] == "Z" || fields[1] != strconv.Itoa(os.Getpid()) {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(stat)))
		require.NoError(t, err)
		// The times in /proc have steps of 10 ms, which is all that an idle program uses in seconds. This is the clock
		// of clock_getcpuclockid(3).
		var clock unix.Timespec
		require.NoError(t, unix.ClockGettime(int32(^pid<<3|2), &clock))
		used += time.Duration(clock.Nano())
		running++
	}
	return used, running
}

func TestChildrenTime(t *testing.T) {
	output := filepath.Join(t.TempDir(), "output")
	start(t, output, "sh", "-c", `i=0; while [ $i -lt 20000 ]; do i=$((i+1)); done; echo counted; exec sleep 60`)
	awaitOutput(t, output, "counted", 1)
	busy, running := childrenTime(t)
	require.Equal(t, 1, running)
	require.Greater(t, busy, time.Millisecond)
	time.Sleep(200 * time.Millisecond)
	later, _ := childrenTime(t)
	require.Less(t, later-busy, 100*time.Millisecond, "sleeping takes no CPU time")
}
