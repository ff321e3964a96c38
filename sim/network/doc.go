// Package network simulates the TCP and UDP stacks of a world's machines, and the links between them with their faults.
//
// All state is plain data. Packets in flight are table entries that queued events refer to, so Clone makes an exact
// copy. Each link has its own random stream, so a fault on one does not affect the others.
//
// The world calls it from one goroutine: Connect, Send and the like for system calls, Handle for each event from
// KindPacket to KindLast, and then TakeReady to learn whom to wake. Every event must be passed to Handle, even for a
// machine that is down. No call blocks; it returns EAGAIN instead.
//
// # TCP
//
// The model is the observable behaviour of Linux 6.18 with default settings:
//
//   - A three-way handshake opens a connection. A lost SYN is resent at 1, 2, 3, 4, 5, 7, 11, 19, 35 and 67 s, and
//     Connect fails with ETIMEDOUT at 131 s. A port without a listener refuses.
//   - All machines share a subnet. Connecting to a dead machine or an unused address fails with EHOSTUNREACH after 3 s
//     of unanswered ARP. A cached ARP entry delays that by 38 s or more. An open connection keeps retransmitting and
//     ends with EHOSTUNREACH instead of ETIMEDOUT. A Cut acts like a firewall and lets ARP pass.
//   - A listener with a full backlog drops SYNs. A client in mid-handshake considers itself connected and retransmits.
//     It is served once there is room, or reset after a minute.
//   - Bytes arrive once and in order. Send fills a send buffer, and the peer's window closes if it does not read.
//     Together they hold 3.75 MiB, unless programs set their sizes.
//   - The retransmission timeout starts at about 200 ms and doubles up to 120 s, with one packet in flight. After a cut
//     a connection can therefore stall for as long as the cut lasted. After 15 tries (924 s) it fails with ETIMEDOUT.
//   - Keep-alive has Go's defaults: the first probe after 15 s, then every 15 s, and failure after 9. A socket
//     from OpenTCP has none until SetOptions turns it on.
//   - Options.UserTimeout replaces the limits on retransmissions and probes.
//   - Half-close works. A RST follows data to a closed socket, a close with unread data, and a close with linger 0.
//   - A closed socket waits 60 s for its peer's FIN. After that, the peer's next keep-alive probe gets a RST.
//
// A Send is one packet, whose chance of loss grows with its size, unless SetResegmenting splits or joins it. An ACK is
// a separate event only if the sender waits for it. Otherwise it takes effect when the data arrives, if the reverse
// link passes it.
//
// Congestion control and fast retransmit are not modelled. A narrow link queues packets without dropping them, and
// requests of a few kilobytes fit Linux's initial window. Only bulk transfers differ. They are a few round trips faster
// without slow start, and slower on a lossy link, where each loss costs a timeout.
//
// TIME_WAIT is not modelled, since packets address sockets by unique numbers. Listeners are unaffected because Go sets
// SO_REUSEADDR. Two things succeed here that fail on Linux: more than about 28,000 connections to one address within a
// minute, and redialing from a fixed local port within a minute.
//
// # Ports
//
// TCP and UDP ports are separate. Two sockets can share a port if they have different, specific addresses; otherwise
// the second gets EADDRINUSE, unless the Options of both allow it. Among sockets that share a port with ReusePort, a
// fixed hash of the sender's address picks one. Ephemeral ports are assigned in order from 32768 to 60999, which keeps
// traces readable. When they run out, bind fails with EADDRINUSE and connect with EADDRNOTAVAIL. Linux would reuse them
// for other destinations.
//
// # UDP
//
// A datagram of up to 65507 bytes arrives whole or not at all. A link keeps their order unless Link.Reorder is set. If
// nothing listens, a connected sender gets ECONNREFUSED from a later call. A full receive buffer drops datagrams.
//
// # Messages
//
// Hold and LoseAnswer are faults of what one call sends. The sender of a held message does not retransmit it.
//
// # Names
//
// Every machine has a DNS resolver at ResolverAddress, which serves the names from SetName. SetResolver makes it silent
// or failing.
//
// The package must not know what runs on the machines, or who injects faults.
package network
