package machine

// revision is the version of the machine that a guest was built for. A stored run is replayed with the guests that it
// used, and must repeat bit for bit. So a change that programs can observe applies only from a new revision on, which
// guests announce as they start (guest/_library/runtime/sim_machine.go). Those that do not have revision 0.
type revision uint32

// revision1 added signals from system calls, waits that end after their deadline, RLIMIT_FSIZE, checks of credentials,
// windows onto mappings of any size, and Linux's TCP buffers and FIN timeout.
const revision1 revision = 1
