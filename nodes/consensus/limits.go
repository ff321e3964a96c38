package consensus

import "fmt"

// DescribeLimits returns the limits of the Raft port as help text.
func DescribeLimits() string {
	return fmt.Sprintf("only from members' hosts; with authentication an introduction in %v, %d at a time",
		handshakeTimeout, maxHandshakes)
}
