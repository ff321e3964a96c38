package rpc

import "fmt"

// DescribeLimits returns the limits of a gRPC connection as help text.
func DescribeLimits() string {
	return fmt.Sprintf("message %d MiB (as in Nacos), header %d KiB, handshake %v, idle %v without a stream; %d "+
		"concurrent requests and %d streams per client connection; %d MiB of partly received messages in total, "+
		"beyond which the connection holding the most is closed",
		MaxMessage>>20, maxHeaders>>10, connectionTimeout, idleTimeout,
		maxRequests, maxClientStreams, maxUnfinished>>20)
}
