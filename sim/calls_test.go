package sim_test

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/sim"
	"muster/sim/disk"
	"muster/sim/machine"
)

// newSaver returns a machine whose syncs take time, so that they are resumed.
func newSaver(t *testing.T) (*lab, *sim.Machine) {
	l := newLab(t, sim.Options{Seed: 1})
	m := l.boot("saver", load(t, "saver"))
	require.NoError(t, l.boot("peer", load(t, "saver")).Crash())
	require.NoError(t, m.SetDiskFaults(disk.Faults{SyncTakes: time.Millisecond}))
	return l, m
}

func TestCallSitesAreListedWithoutChangingTheRun(t *testing.T) {
	const restart = 30500 * time.Millisecond
	plain, other := newSaver(t)
	l, m := newSaver(t)
	m.Calls().List()
	require.NoError(t, m.SetSlowdown(10)) // any further work of the program would show
	require.NoError(t, other.SetSlowdown(10))
	l.run(restart)
	plain.run(restart)
	require.Equal(t, plain.TraceHash(), l.TraceHash())
	require.Empty(t, other.Calls().Sites())

	past, err := l.Snapshot()
	require.NoError(t, err)
	defer past.Close()
	var kept bytes.Buffer
	require.NoError(t, past.Write(&kept))
	restored, err := sim.ReadSnapshot(&kept, m.Program())
	require.NoError(t, err)
	defer restored.Close()
	for _, w := range []*sim.World{fork(t, past, 1), fork(t, restored, 1), l.World} {
		m := w.Machine("saver")
		require.NoError(t, m.Kill())
		require.NoError(t, m.Restart())
		require.NoError(t, w.Run(time.Second/2))
		var labels []string
		for _, site := range m.Calls().Sites() {
			labels = append(labels, site.Call+" "+site.Function)
			require.Equal(t, 32, site.Calls, site)
			require.Less(t, site.Times[0], time.Second, site)
			require.GreaterOrEqual(t, slices.Max(site.Times), restart, site)
			if strings.HasPrefix(site.Call, "send") {
				require.GreaterOrEqual(t, len(site.Times), 30, "each second has a message")
			} else {
				require.InDelta(t, 9, len(site.Times), 1, site)
			}
		}
		save := []string{"create main.save", "write main.save", "sync main.save", "rename main.save"}
		require.Equal(t, slices.Concat(save, save, []string{"send to port 7 (saved) main.main"}), labels)
	}
}

func TestFaultsAtCalls(t *testing.T) {
	l, m := newSaver(t)
	m.Calls().List()
	l.run(time.Second / 2)
	sites := m.Calls().Sites()
	firstSync, secondSync := sites[2].CallSite, sites[6].CallSite
	for _, c := range []struct {
		action machine.CallAction
		site   machine.CallSite
		// said is the output of half a second. left is what /new holds then, and saved what /saved does.
		said, left, saved string
	}{
		{machine.FailCall, secondSync, "<nil>|sync /new: input/output error|<nil>", "", "b"},
		{machine.FailCall, machine.CallSite{Call: "rename", Function: "main.main"},
			`rename /new /saved: input/output error|<nil>|<nil>`, "", "b"},
		{machine.FailCall, machine.CallSite{Call: "send"}, "<nil>|<nil>|.*no buffer space available", "", "b"},
		{machine.FailCall, machine.CallSite{Call: "write", Function: "ave"}, "<nil>|<nil>|<nil>", "", "b"},
		{machine.StallCall, secondSync, "<nil>", "b", "a"},
		{machine.CrashBeforeCall, firstSync, "", "", ""},
		{machine.CrashAfterCall, firstSync, "", "a", ""},
	} {
		t.Run(string(c.action)+" "+c.site.String(), func(t *testing.T) {
			l, m := newSaver(t)
			m.Calls().Order(1, machine.CallFault{Site: machine.CallSite{Call: "create"}, Action: machine.FailCall})
			m.Calls().Order(2, machine.CallFault{Site: c.site, Action: c.action, Delay: time.Second})
			m.Calls().Cancel(1)
			l.run(time.Second / 2)
			require.Regexp(t, "^"+strings.ReplaceAll(c.said, "|", "\n")+"$", strings.Join(m.LastWords(), "\n"))
			left, _ := m.Disk().ReadFile("/new")
			saved, _ := m.Disk().ReadFile("/saved")
			require.Equal(t, []string{c.left, c.saved}, []string{string(left), string(saved)})
			require.Equal(t, c.said == "", m.Status() == sim.Crashed)
			if m.Status() == sim.Crashed {
				require.NoError(t, m.Restart())
			}
			l.run(2 * time.Second)
			require.Equal(t, []string{"<nil>", "<nil>"}, m.LastWords()[3:5], "a fault occurs once")
		})
	}
}

func TestAnExitSaysWhenAFaultFailedACallOfItsProcess(t *testing.T) {
	for name, inject := range map[string]func(*sim.Machine){
		"one call": func(m *sim.Machine) {
			m.Calls().Order(1, machine.CallFault{Site: machine.CallSite{Call: "rename"}, Action: machine.FailCall})
		},
		"the disk": func(m *sim.Machine) { m.Disk().FailOnce(0, disk.EIO) },
	} {
		l, m := newSaver(t)
		failedCallAt := func() time.Duration {
			l.run(time.Second / 2)
			require.NoError(t, m.Terminate())
			l.run(time.Second)
			require.Equal(t, sim.Exited, m.Status())
			return m.Exit().FailedCallAt
		}
		inject(m)
		require.Positive(t, failedCallAt(), name)
		require.NoError(t, m.Restart())
		require.Zero(t, failedCallAt(), "%s: the next process has met no error", name)
	}
}
