package consensus

import "fmt"

// DescribeLimits returns the limits of the Raft port as help text.
func DescribeLimits() string {
	return fmt.Sprintf("only members' hosts may connect; with authentication, handshakes may take %v, %d at a time",
		handshakeTimeout, maxHandshakes)
}
