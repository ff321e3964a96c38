package simtest

import (
	"fmt"
	"strings"

	"muster/sim"
	"muster/sim/disk"
)

// Machine is a simulated computer that runs one program. What cannot be done to it, such as killing a program that has
// ended, fails the test.
type Machine struct {
	world   *World
	machine *sim.Machine
	asked   int  // the boot whose end the test has asked for
	stopped bool // the test asked the program to end
}

// Name is its host name.
func (m *Machine) Name() string { return m.machine.Name() }

// do does something to the machine.
func (m *Machine) do(what string, how func() error) {
	m.world.Helper()
	m.world.Sim()
	m.world.note(what, m.Name())
	if err := how(); err != nil {
		m.world.Fatal(err)
	}
}

// Crash takes its power away: memory is lost, and what was written to its disk without a sync.
func (m *Machine) Crash() { m.world.Helper(); m.do("crash", m.machine.Crash) }

// Kill ends its program as kill -9 does. The disk keeps all that was written.
func (m *Machine) Kill() { m.world.Helper(); m.do("kill", m.machine.Kill) }

// Terminate asks its program to end, as SIGTERM does.
func (m *Machine) Terminate() {
	m.world.Helper()
	m.stopped = true
	m.do("terminate", m.machine.Terminate)
}

// Pause stops its program, as SIGSTOP or a long garbage collection does, until Resume.
func (m *Machine) Pause() { m.world.Helper(); m.do("pause", m.machine.Pause) }

// Resume lets a paused program go on.
func (m *Machine) Resume() { m.world.Helper(); m.do("resume", m.machine.Resume) }

// Restart starts its program again on the same disk, after a Crash, a Kill or its end: with the same arguments if none
// are given.
func (m *Machine) Restart(arguments ...string) {
	m.world.Helper()
	m.stopped = false
	m.do("restart", func() error { return m.machine.Restart(arguments...) })
}

// Exit waits until its program has ended by itself, and returns how. A program that fails and is not asked for its Exit
// fails the test.
func (m *Machine) Exit() sim.Exit {
	m.world.Helper()
	ended := func() bool { return m.machine.Status() != sim.Running && m.machine.Status() != sim.Paused }
	if err := m.world.referee.wait(turn{what: "exit " + m.Name(), ready: ended}); err != nil {
		m.world.Fatalf("%s has not ended: %v", m.Name(), err)
	}
	if status := m.machine.Status(); status != sim.Exited {
		m.world.Fatalf("%s did not end by itself: it is %s", m.Name(), status)
	}
	m.asked = m.machine.BootNumber()
	return m.machine.Exit()
}

// complaint returns why a program failed that nobody expected to fail; "" if none did.
func (m *Machine) complaint() string {
	exit := m.machine.Exit()
	if m.machine.Status() != sim.Exited || m.asked == m.machine.BootNumber() || m.stopped || exit.Code == 0 {
		return ""
	}
	if exit.Reason != "" {
		return exit.Reason
	}
	return fmt.Sprintf("exit status %d\n%s", exit.Code, strings.Join(m.machine.LastWords(), "\n"))
}

// ReadFile returns what is in a file on its disk, synced or not.
func (m *Machine) ReadFile(path string) []byte {
	m.world.Helper()
	m.world.Sim()
	content, err := m.machine.Disk().ReadFile(path)
	m.check("reading "+path, err)
	return content
}

// WriteFile puts a file on its disk, with the folders that it needs. After Boot, it is there before the program begins.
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
		m.world.Fatalf("%s on %s: there is no such file", what, m.Name())
	case disk.EISDIR:
		m.world.Fatalf("%s on %s: it is a directory", what, m.Name())
	default:
		m.world.Fatalf("%s on %s: error %d", what, m.Name(), err)
	}
}
