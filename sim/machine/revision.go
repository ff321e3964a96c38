package machine

import (
	"slices"

	"muster/sim/internal/wasm"
)

// revision is the version of the machine that a guest was built for. A stored run is inspected with the guests that it
// used, and must repeat bit for bit. So a change that programs can observe applies only from a new revision on, which
// guests announce as they start (guest/_library/runtime/sim_machine.go). Those that do not have revision 0.
type revision uint32

// revision1 added signals from system calls, waits that end after their deadline, RLIMIT_FSIZE, checks of credentials,
// windows onto mappings of any size, Linux's TCP buffers and FIN timeout, capabilities, and /usr. It also changed the
// messages about spinning and about unimplemented calls, which are part of the trace.
const revision1 revision = 1

// revision2 made runs independent of a program's memory layout, gave machines different starts and clocks, and made
// os.Args[0] a path.
//
// It also delivers a signal that a program sends to itself at once, and follows Linux in more cases: the errors of
// rename, open, ftruncate, readv, sendfile, splice and of descriptors with O_PATH; Unix sockets that are shut down,
// reset or connected again; TCP sockets without a connection or with a pending error; and oversized datagrams.
const revision2 revision = 2

// hasRevision2 reports whether a guest will announce revision2 or a later one. Only those import this function.
func hasRevision2(m *wasm.Module) bool {
	imports, _ := m.Imports() // an invalid module fails when it is compiled
	return slices.ContainsFunc(imports, func(i wasm.Import) bool {
		return i.Module == scheduleModule && i.Name == "describe"
	})
}

// Varies reports whether the start and the clocks of the program's machine may differ a little from those of others.
// That is false for guests of older builds, whose stored runs must repeat.
func (c *Code) Varies() bool { return c.revision2 }

// since returns a system call that is not implemented for guests before a revision.
func since(first revision, name string, call linuxCall) linuxCall {
	return func(p *Process, r *request) (int64, errno) {
		if p.revision < first {
			return p.unimplemented(r, name, enosys)
		}
		return call(p, r)
	}
}
