package leftovers

import (
	"slices"
	"strconv"

	"golang.org/x/sys/unix"
)

// isSharedDaemon reports whether a marked process is a daemon that a tool has started for all of the user's programs,
// such as ssh's connection master or sccache. It has only inherited the mark. A cluster's mark has no such processes.
func (m *Mark) isSharedDaemon(id int, environment []string) bool {
	if m.session == "" || slices.Contains(environment, Owned) {
		return false
	}
	if session := sessionOf(id); session != "" && session != m.session {
		return true
	}
	return slices.Contains(listOf(id, "cmdline"), "credential-cache--daemon") // git's stays in its caller's session
}

// sessionOf returns the ID of a process's session, or "" if the process is gone.
func sessionOf(id int) string {
	session, err := unix.Getsid(id)
	if err != nil {
		return ""
	}
	return strconv.Itoa(session)
}
