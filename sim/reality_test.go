package sim_test

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
	"muster/sim"
)

// difference is a line that reads differently on a real machine and on a simulated one, and why that may be.
type difference struct{ real, simulated, why string }

// realities are the programs of testdata/reality. They must print the same on a real machine and on a simulated one,
// but for the lines that stand here. A real machine is Linux; its names are looked up by Go's own resolver.
var realities = []struct {
	arguments string
	differs   []difference
}{
	{"clock", nil},
	{"timers", nil},
	{"selects", nil},
	{"context", nil},
	{"deadlines", nil},
	{"yield collect", nil},
	{"yield free", nil},
	{"yield stats", nil},
	{"yield count", nil},
	{"broken-pipes default", nil},
	{"broken-pipes ignore", nil},
	{"busy-pipe", nil},
	{"file-size", nil},
	{"second-file", nil},
	{"full-buffers", nil},
	{"roomy-maps", nil},
	{"process with arguments", []difference{
		{"start a process: <nil>", "start a process: fork/exec /bin/true: function not implemented",
			"a machine runs one program"},
	}},
	{"files", nil},
	{"locks", nil},
	{"maps", nil},
	{"writable-maps", nil},
	{"map-steps", nil},
	{"self", nil},
	{"zones", nil},
	{"signal-self", nil},
	{"changes 30", nil},
	{"offsets", nil},
	{"permissions", nil},
	{"privileges", nil},
	{"file-calls", nil},
	{"record-locks", nil},
	{"notify", nil},
	{"system-files", nil},
	{"folders", nil},
	{"paths", nil},
	{"links", nil},
	{"dial", nil},
	{"stream", nil},
	{"tcp", nil},
	{"orders 3", nil},
	{"pipes", nil},
	{"udp", nil},
	{"lookup", nil},
	{"http", nil},
	{"tls", nil},
	{"unix", nil},
	{"duplicates", nil},
	{"os-pipes", nil},
	{"blocking", nil},
	{"relays", nil},
	{"counters", nil},
	{"polling", nil},
	{"epoll", nil},
	{"socket-steps", nil},
	{"socket-options", nil},
	{"shared-ports", nil},
	{"user-timeout", nil},
	{"messages", nil},
	{"unix-kinds", nil},
	{"end return", nil},
	{"end exit", nil},
	{"end exit-large", nil},
	{"end fatal", nil},
	{"end log-panic", nil},
	{"end panic", nil},
	{"end panic-error", nil},
	{"end panic-value", nil},
	{"end panic-number", nil},
	{"end panic-nil", nil},
	{"end panic-again", nil},
	{"end panic-kept", nil},
	{"end nil-map", nil},
	{"end nil-pointer", nil},
	{"end index", nil},
	{"end slice", nil},
	{"end divide", nil},
	{"end assert", nil},
	{"end close-twice", nil},
	{"end send-closed", nil},
	{"end negative", nil},
	{"end goroutine", nil},
	{"end deadlock", nil},
	{"end deadlock-group", nil},
	{"end unlock", nil},
	{"end negative-group", nil},
	{"end goexit", nil},
	{"end stderr", nil},
	{"end joined", nil},
}

// ending is what a program leaves: the lines that it printed, and its exit code.
type ending struct {
	output, errors []string
	code           int
}

// attempts are how often a program runs on the real machine at most. It sleeps for milliseconds to have things happen
// one after the other, which does not do on a busy machine; what a simulated machine does wrong it does however often
// the real one does it right.
const attempts = 5

// TestReality compares simulated machines with the host.
func TestReality(t *testing.T) {
	slow.Test(t, "it builds its programs for this computer too")
	binary, program := buildNatively(t, "reality"), load(t, "reality")
	for _, reality := range realities {
		t.Run(reality.arguments, func(t *testing.T) {
			arguments := strings.Fields(reality.arguments)
			simulated, unlike := asGuest(t, program, arguments), ""
			require.NotContains(t, strings.Join(simulated.errors, " "), "the program itself fails")
			for range attempts {
				if unlike = compareEndings(natively(t, binary, arguments), simulated, reality.differs); unlike == "" {
					return
				}
				t.Log(unlike)
			}
			require.Fail(t, "a simulated machine is unlike the real one", unlike)
		})
	}
}

// buildNatively builds a program in testdata for this machine.
func buildNatively(t *testing.T, name string) string {
	binary := filepath.Join(t.TempDir(), name)
	build := exec.Command("go", "build", "-o", binary, "./testdata/"+name)
	build.Env = append(os.Environ(), "CGO_ENABLED=0") // or names would be looked up by the C library
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	return binary
}

// compareEndings describes how a program's results on two machines differ, or returns "" if they differ only as listed.
func compareEndings(real, simulated ending, differs []difference) string {
	if unlike := compare(real.output, simulated.output, differs); unlike != "" {
		return unlike
	}
	// The simulator's line about a missing call accompanies a listed difference.
	if len(differs) > 0 {
		simulated.errors = slices.DeleteFunc(slices.Clone(simulated.errors), func(line string) bool {
			return strings.HasPrefix(line, "muster: not implemented on simulated machines: starting another program")
		})
	}
	if unlike := compare(report(real.errors), report(simulated.errors), nil); unlike != "" {
		return "on standard error: " + unlike
	}
	if real.code != simulated.code {
		return fmt.Sprintf("exit code %d on a real machine, %d on a simulated one", real.code, simulated.code)
	}
	return ""
}

// compare compares lines. Those that differ must be listed, and those that are listed must differ.
func compare(real, simulated []string, differs []difference) (unlike string) {
	if len(real) != len(simulated) {
		return fmt.Sprintf("lines on a real machine:\n%s\nand on a simulated one:\n%s",
			strings.Join(real, "\n"), strings.Join(simulated, "\n"))
	}
	for i := range real {
		if real[i] == simulated[i] {
			continue
		}
		if len(differs) > 0 && real[i] == differs[0].real && simulated[i] == differs[0].simulated {
			differs = differs[1:]
			continue
		}
		return fmt.Sprintf("line %d differs, and is not listed (next listed: %+v)\nreal:      %s\nsimulated: %s",
			i+1, differs[:min(len(differs), 1)],
			real[i], simulated[i])
	}
	if len(differs) > 0 {
		return fmt.Sprintf("listed, but there is no such difference: %+v", differs)
	}
	return ""
}

// report returns what a program prints to standard error, without what follows a panic: the signal that was its cause,
// and the goroutines' stacks.
func report(lines []string) []string {
	for i, line := range lines {
		if line == "" || strings.HasPrefix(line, "goroutine ") || strings.HasPrefix(line, "[signal ") {
			return lines[:i]
		}
	}
	return lines
}

// natively runs a program on this machine.
func natively(t *testing.T, binary string, arguments []string) ending {
	command := exec.Command(binary, arguments...)
	command.Dir = "/"
	command.Env = []string{"COLOUR=red", "HOME=/root", "PATH=/bin", "PWD=/", "TMPDIR=/tmp", "TZ=UTC"}
	var output, errs bytes.Buffer
	command.Stdout, command.Stderr = &output, &errs
	err := command.Run()
	var exited *exec.ExitError
	if !errors.As(err, &exited) {
		require.NoError(t, err)
	}
	lines := func(b *bytes.Buffer) []string {
		if b.Len() == 0 {
			return nil
		}
		return strings.Split(strings.TrimSuffix(b.String(), "\n"), "\n")
	}
	code := command.ProcessState.ExitCode()
	if status := command.ProcessState.Sys().(syscall.WaitStatus); status.Signaled() {
		code = 128 + int(status.Signal()) // as a shell reports it
	}
	return ending{lines(&output), lines(&errs), code}
}

// asGuest runs a program on a simulated machine.
func asGuest(t *testing.T, program sim.Program, arguments []string) ending {
	l := newLab(t, sim.Options{Seed: 1})
	program.Env = []string{"COLOUR=red", "TZ=UTC"}
	m := l.boot("n1", program, arguments...)
	l.run(2 * time.Hour)
	require.Equal(t, sim.Exited, m.Status(), "it did not come to an end: %v", m.LastWords())
	e := ending{code: m.Exit().Code}
	for _, line := range l.lines {
		if line.Stream == 1 {
			e.output = append(e.output, line.Text)
		} else {
			e.errors = append(e.errors, line.Text)
		}
	}
	return e
}
