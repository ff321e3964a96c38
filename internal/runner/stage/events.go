package stage

import (
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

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

// Voters returns the log line that reports the voters which the leader at an address has chosen. ok is false if the
// state has none, or one that is not among the members: the checkers could then not count the votes.
func Voters(address string, state registries.State, members []registries.Member) (line string, ok bool) {
	var names []string
	for voter := range strings.FieldsSeq(state.Voters) {
		name := nameAt(voter, members)
		if name == "" {
			return "", false
		}
		names = append(names, name)
	}
	slices.Sort(names)
	return fmt.Sprintf(`{"msg":%q,"node":%q,"voters":%q,"by":"muster"}`,
		run.EventRaftVoters, address, strings.Join(names, " ")), len(names) > 0
}

// nameAt returns the member with an address, or "". A port counts only among members that share a host, because only
// the clients' port of a target is known.
func nameAt(address string, members []registries.Member) string {
	host, text, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(text) // no member is found for a malformed address
	found := slices.DeleteFunc(slices.Clone(members), func(m registries.Member) bool { return m.Host != host })
	if len(found) > 1 {
		found = slices.DeleteFunc(found, func(m registries.Member) bool { return !slices.Contains(m.Ports, port) })
	}
	if len(found) != 1 {
		return ""
	}
	return found[0].Name
}
