package simtest

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"muster/checker/verdict"
	"muster/internal/runner/simulated"
	"muster/model/run"
	"muster/scenarios"
	"muster/sim"
	"muster/sim/disk"
)

// Machine is a simulated computer that runs one program. An invalid operation, such as killing a program that has
// ended, fails the test.
type Machine struct {
	world    *World
	machine  *sim.Machine
	expected int // the boot whose exit is expected or was reported already
}

// Name returns the machine's host name.
func (m *Machine) Name() string { return m.machine.Name() }

func (m *Machine) role() scenarios.Role { return scenarios.Role(m.Name()) }

// do injects a kind of fault and logs it as what. how, if not nil, replaces the stage's way to do so.
func (m *Machine) do(kind run.Kind, what string, how func() error) {
	m.world.Helper()
	m.world.Sim()
	m.world.must(scenarios.Fault{Kind: kind, On: scenarios.Side(m.role())}, what+" "+m.Name(), how)
}

// Crash cuts the machine's power. Its memory and unsynced writes are lost. On a strict disk, part of them may survive.
func (m *Machine) Crash() {
	m.world.Helper()
	what := "crash"
	if mode := m.machine.Disk().Mode(); mode != disk.Ext4 {
		what = "crash (" + mode.String() + " disk)"
	}
	m.do(run.KindCrash, what, nil)
}

// Kill ends its program as kill -9 does. The disk keeps all that was written.
func (m *Machine) Kill() { m.world.Helper(); m.do(run.KindKill, "kill", nil) }

// Terminate asks its program to end, as SIGTERM does.
func (m *Machine) Terminate() { m.world.Helper(); m.do(run.KindTerminate, "terminate", nil) }

// Pause stops its program, as SIGSTOP or a long garbage collection does, until Resume.
func (m *Machine) Pause() { m.world.Helper(); m.do(run.KindPause, "pause", nil) }

// Resume continues a paused program.
func (m *Machine) Resume() { m.world.Helper(); m.do(run.KindResume, "resume", m.machine.Resume) }

// Restart starts the program again on the same disk, after a Crash, a Kill or its exit. Without arguments it reuses the
// previous ones.
func (m *Machine) Restart(arguments ...string) {
	m.world.Helper()
	m.do(run.KindRestart, "restart", func() error { return m.machine.Restart(arguments...) })
}

// Exit waits for the program to exit and returns how it did. A non-zero exit fails the test unless it follows
// Terminate, or the test calls Exit before it crashes or restarts the machine.
func (m *Machine) Exit() sim.Exit {
	m.world.Helper()
	ended := func() bool { return m.machine.Status() != sim.Running && m.machine.Status() != sim.Paused }
	if err := m.world.scheduler.wait(turn{what: "exit " + m.Name(), ready: ended}); err != nil {
		m.world.Fatalf("%s has not exited: %v", m.Name(), err)
	}
	if status := m.machine.Status(); status != sim.Exited {
		m.world.Fatalf("%s did not exit: it is %s", m.Name(), status)
	}
	m.expected = m.machine.BootNumber()
	return m.machine.Exit()
}

// reportFailure fails the test if the program has failed unexpectedly.
func (m *Machine) reportFailure() {
	m.world.Helper()
	if !m.hasFailed() || m.isExcused() {
		return
	}
	exit := m.machine.Exit()
	m.expected = m.machine.BootNumber()
	output := fmt.Sprintf("exit status %d\n%s", exit.Code, strings.Join(m.machine.LastWords(), "\n"))
	reason := fmt.Sprintf("%s exited unexpectedly at %v: %s\n(if the test expects this, call Exit)",
		m.Name(), exit.At.Round(time.Microsecond), cmp.Or(exit.Reason, output))
	v := violated(verdict.Running, "No program exits unexpectedly.", "", exit.At, reason)
	v.Cause, v.Subject = verdict.CauseExited, simulated.ExitReason(m.machine)
	v.Evidence[0].Node, v.Evidence[0].Text = m.Name(), "a program exited with "+v.Subject
	m.world.Error(v)
}

// hasExited reports whether the program has exited unexpectedly, and the test has not reported that.
func (m *Machine) hasExited() bool {
	return m.machine.Status() == sim.Exited && m.expected != m.machine.BootNumber()
}

// hasFailed is like hasExited for an exit with an error.
func (m *Machine) hasFailed() bool { return m.hasExited() && m.machine.Exit().Code != 0 }

// isExcused reports whether a tolerance covers the program's exit, and then records the exit so that it is counted.
func (m *Machine) isExcused() bool {
	return m.world.record.AddExit(context.Background(), simulated.ExitOf(m.machine), m.world.injector.Injections())
}

// ReadFile returns a file's content, synced or not.
func (m *Machine) ReadFile(path string) []byte {
	m.world.Helper()
	m.world.Sim()
	content, err := m.machine.Disk().ReadFile(path)
	m.check("reading "+path, err)
	return content
}

// WriteFile creates a file and its directories, or replaces the file atomically: a program that has it open keeps the
// old content. Called right after Boot, it does so before the program starts. A running program that watches the file
// or its directory is notified.
func (m *Machine) WriteFile(path string, content []byte) {
	m.world.Helper()
	m.world.Sim()
	m.check("writing "+path, m.machine.Disk().WriteFile(path, content, m.machine.Clock().Wall().UnixNano()))
}

func (m *Machine) check(what string, err disk.Errno) {
	m.world.Helper()
	switch err {
	case disk.OK:
	case disk.ENOENT:
		m.world.Fatalf("%s on %s: no such file", what, m.Name())
	case disk.EISDIR:
		m.world.Fatalf("%s on %s: it is a directory", what, m.Name())
	default:
		m.world.Fatalf("%s on %s: error %d", what, m.Name(), err)
	}
}
