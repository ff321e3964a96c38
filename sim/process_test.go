package sim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
)

func TestAnUnimplementedCallIsReportedOnce(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	l.boot("n1", load(t, "mapper"), "ptrace", "ptrace")
	l.run(time.Second)
	require.Regexp(t, `^muster: not implemented on simulated machines: ptrace, called by main.main at \S+/main.go:\d+\n`+
		`(function not implemented\n){2}$`, l.said("n1"))
}

func TestAnUnimplementedCallOfTheStandardLibraryNamesItsGoroutine(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	l.boot("n1", load(t, "mapper"), "goroutine")
	l.run(time.Second)
	require.Contains(t, l.said("n1"), "ptrace, called by syscall.PtraceAttach at syscall/")
}

func TestEachStartHasAnotherProcessID(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	m, seen := l.boot("n1", load(t, "mapper"), "pid"), map[string]bool{}
	for _, end := range []func() error{m.Kill, m.Crash, m.Kill} {
		l.run(time.Second)
		seen[last(m)] = true
		require.NoError(t, end())
		require.NoError(t, m.Restart())
	}
	require.Len(t, seen, 3)
}

func TestTheLocalTimeZone(t *testing.T) {
	l := newLab(t, sim.Options{Seed: 1})
	tokyo := load(t, "mapper")
	tokyo.Env = []string{"TZ=Asia/Tokyo"}
	plain, zoned := l.boot("n1", load(t, "mapper"), "zone"), l.boot("n2", tokyo, "zone")
	l.run(time.Second)
	require.Equal(t, "1970-01-01 00:00:00 +0000 UTC", last(plain))
	require.Equal(t, "1970-01-01 09:00:00 +0900 JST", last(zoned))
}

func TestUnhandledSignalsToOneself(t *testing.T) {
	for signal, code := range map[string]int{"SIGTERM": 143, "SIGINT": 130, "SIGKILL": 137, "SIGQUIT": 2,
		"SIGABRT": 2} {
		l := newLab(t, sim.Options{Seed: 1})
		m := l.boot("n1", load(t, "mapper"), "signal="+signal)
		l.run(time.Second)
		require.Equal(t, sim.Exited, m.Status(), signal)
		require.Equal(t, code, m.Exit().Code, signal)
	}
}
