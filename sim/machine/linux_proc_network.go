package machine

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"strings"
)

// networkContents returns the files of /proc that describe the network.
func networkContents() virtualContents {
	return virtualContents{
		"/proc/self/net/dev":   (*Process).describeInterfaces,
		"/proc/self/net/route": (*Process).describeRoutes,
		"/proc/self/net/tcp":   describeSockets(stream),
		"/proc/self/net/udp":   describeSockets(datagram),
		"/proc/self/net/netstat": func(p *Process) string {
			t := p.kernel.Network.Traffic(p.kernel.Host)
			return fmt.Sprintf("IpExt: InNoRoutes InOctets OutOctets\nIpExt: 0 %d %d\n",
				t[0].BytesIn+t[1].BytesIn, t[0].BytesOut+t[1].BytesOut)
		},
		"/proc/self/net/snmp": func(p *Process) string {
			t := p.kernel.Network.Traffic(p.kernel.Host)
			return fmt.Sprintf("Ip: Forwarding DefaultTTL InReceives OutRequests\nIp: 2 64 %d %d\n",
				t[0].PacketsIn+t[1].PacketsIn, t[0].PacketsOut+t[1].PacketsOut)
		},
		"/proc/sys/net/core/somaxconn":           fixed(fmt.Sprintln(longestBacklog)),
		"/proc/sys/net/ipv4/ip_local_port_range": fixed("32768\t60999\n"),
	}
}

func (p *Process) describeInterfaces() string {
	text := "Inter-|   Receive                                                |  Transmit\n" +
		" face |bytes    packets errs drop fifo frame compressed multicast|" +
		"bytes    packets errs drop fifo colls carrier compressed\n"
	for i, t := range p.kernel.Network.Traffic(p.kernel.Host) {
		const counts = "%8d %7d    0    0    0     0          0         0"
		text += fmt.Sprintf("%6s:"+counts+" "+counts+"\n",
			p.interfaces()[i].name, t.BytesIn, t.PacketsIn, t.BytesOut, t.PacketsOut)
	}
	return text
}

// procAddress returns an IPv4 address as /proc shows it: as a number in the processor's byte order.
func procAddress(a netip.Addr) uint32 {
	if !a.Is4() {
		return 0
	}
	return binary.LittleEndian.Uint32(a.AsSlice())
}

func (p *Process) describeRoutes() string {
	const mask, lastHost = 0x0000ffff, 0xfeff0000
	subnet := procAddress(p.kernel.Address) & mask
	return fmt.Sprintf("Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT\n"+
		"eth0\t00000000\t%08X\t0003\t0\t0\t0\t00000000\t0\t0\t0\n"+
		"eth0\t%08X\t00000000\t0001\t0\t0\t0\t%08X\t0\t0\t0\n", subnet|lastHost, subnet, mask)
}

// describeSockets returns a content that lists the open sockets of a kind that have a port.
func describeSockets(k kind) func(*Process) string {
	return func(p *Process) string {
		var text strings.Builder
		text.WriteString("  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt" +
			"   uid  timeout inode\n")
		line := 0
		for fd := range p.table {
			d := &p.table[fd]
			if d.kind != k || p.kernel.Network.LocalAddr(d.socket).Port() == 0 {
				continue
			}
			local, remote := p.kernel.Network.LocalAddr(d.socket), p.kernel.Network.RemoteAddr(d.socket)
			status := p.kernel.Network.Status(d.socket)
			fmt.Fprintf(&text, "%4d: %08X:%04X %08X:%04X %02X %08X:%08X 00:00000000 %08X %5d        0 %d 1 %016x 0\n",
				line, procAddress(local.Addr()), local.Port(), procAddress(remote.Addr()), remote.Port(),
				uint8(status.State), status.Unacknowledged, status.Unread, status.Retries, userID,
				p.numberOf(node{fd: int32(fd)}), 0)
			line++
		}
		return text.String()
	}
}
