package machine

// A program runs as an ordinary user, who owns the whole disk and may bind any port.
const (
	userName = "muster"
	userID   = 1000 // also the ID of the user's group
)

// self is what a process knows of itself.
type self struct {
	pid   int32
	umask uint32
}

// firstPID is the ID of a machine's first process. Each later one has a higher ID.
const firstPID = 1000

func newSelf(boot int) self { return self{pid: firstPID + int32(boot), umask: 0o022} }

func defineProcessCalls(t linuxTable) {}
