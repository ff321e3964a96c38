package rpc

import "fmt"

// DescribeLimits returns the limits of a gRPC connection as help text.
func DescribeLimits() string {
	return fmt.Sprintf("message %d MiB (Nacos), header %d KiB, handshake %v, idle %v without a stream; "+
		"a client's connection: %d requests and %d streams under way; "+
		"messages that have not come in whole %d MiB together: the connection with most of them is closed",
		MaxMessage>>20, maxHeaders>>10, connectionTimeout, idleTimeout,
		maxRequests, maxConversations, maxUnfinished>>20)
}
