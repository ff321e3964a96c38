package foreign

import (
	"fmt"

	"muster/model/run"
	"muster/registries"
)

// Ready returns the log line that reports the node at an address as ready. Its field "by" shows that the node did not
// print it.
func Ready(address string) string {
	return fmt.Sprintf(`{"msg":%q,"node":%q,"by":"muster"}`, run.EventNodeReady, address)
}

// Role returns the log line that reports whether the node at an address is the leader. Faults use it to resolve their
// targets.
func Role(address string, state registries.State) string {
	role := "follower"
	if state.Leads {
		role = "leader"
	}
	return fmt.Sprintf(`{"msg":%q,"node":%q,"state":%q,"term":%d,"by":"muster"}`,
		run.EventRaftState, address, role, state.Term)
}
