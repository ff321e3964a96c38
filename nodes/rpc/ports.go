package rpc

import (
	"fmt"
	"net"
	"strconv"
)

// The offsets of a node's ports from its HTTP port (Nacos: Constants.SDK_GRPC_PORT_DEFAULT_OFFSET and others).
const (
	SDKOffset     = 1000
	ClusterOffset = 1001
	RaftOffset    = -1000
)

// Offset returns the address of another port of a node. For "10.0.0.1:8848" and RaftOffset it is "10.0.0.1:7848".
func Offset(member string, offset int) (string, error) {
	host, text, err := net.SplitHostPort(member)
	if err != nil {
		return "", fmt.Errorf("member %q: %w; must be ip:port, for example 10.0.0.1:8848", member, err)
	}
	port, err := strconv.Atoi(text)
	if err != nil || port+offset < 1 || port+max(offset, 0) > 65535 {
		return "", fmt.Errorf("member %q: the port must be a number that is still a valid port with an offset of "+
			"%+d, for example 8848", member, offset)
	}
	return net.JoinHostPort(host, strconv.Itoa(port+offset)), nil
}

// ClusterAddress returns the address of a member's peer port.
func ClusterAddress(member string) (string, error) { return Offset(member, ClusterOffset) }
