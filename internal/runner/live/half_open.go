package live

import (
	"context"
	"encoding/binary"
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
)

// The relay makes a half-open cut. It has not seen the handshakes of the connections that were open before the cut, but
// their packets go to ports on which the receiver listens.

// listeningPorts returns the TCP ports on which a machine listens.
func (n *namespaces) listeningPorts(ctx context.Context, machine string) (ports []uint16, err error) {
	arguments := n.command(machine, []string{"ss", "-Hltn"})
	output, err := exec.CommandContext(ctx, arguments[0], arguments[1:]...).Output()
	if err != nil {
		return nil, fmt.Errorf("listing the ports of %s with ss (iproute2): %w", machine, err)
	}
	const localAddress = 3 // the index of that column
	for line := range strings.Lines(string(output)) {
		if columns := strings.Fields(line); len(columns) > localAddress {
			local := columns[localAddress]
			if port, err := strconv.ParseUint(local[strings.LastIndexByte(local, ':')+1:], 10, 16); err == nil {
				ports = append(ports, uint16(port))
			}
		}
	}
	return ports, nil
}

// blocks reports whether a half-open cut drops an IPv4 packet, because its sender opens or has opened its connection.
func (w shape) blocks(packet []byte) bool {
	const (
		protocolAt, tcp = 9, 6
		// These are in the header of TCP.
		destinationPortAt, flagsAt = 2, 13
		syn, ack                   = 0x02, 0x10
	)
	headerLength := 4 * int(packet[0]&0x0f)
	if !w.isHalfOpen || packet[protocolAt] != tcp || len(packet) <= headerLength+flagsAt {
		return false
	}
	segment := packet[headerLength:]
	opens := segment[flagsAt]&(syn|ack) == syn
	return opens || slices.Contains(w.closedPorts, binary.BigEndian.Uint16(segment[destinationPortAt:]))
}
