package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["socket-steps"] = socketSteps
	programs["socket-options"] = socketOptions
	programs["shared-ports"] = sharedPorts
	programs["user-timeout"] = userTimeout
}

var anyLoopbackPort = unix.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}

func rawSocket(socketType int) int { return must(unix.Socket(unix.AF_INET, socketType, 0)) }

// rawBind binds a socket to a free port on loopback, and returns its address.
func rawBind(fd int) *unix.SockaddrInet4 {
	address := anyLoopbackPort
	mustDo(unix.Bind(fd, &address))
	return must(unix.Getsockname(fd)).(*unix.SockaddrInet4)
}

// rawListener calls prepare, unless it is nil, before it binds.
func rawListener(prepare func(fd int)) (int, *unix.SockaddrInet4) {
	fd := rawSocket(unix.SOCK_STREAM)
	if prepare != nil {
		prepare(fd)
	}
	address := rawBind(fd)
	mustDo(unix.Listen(fd, 100))
	return fd, address
}

func rawAccept(l int) int {
	fd, _, err := unix.Accept(l)
	return must(fd, err)
}

func rawConnection(prepareListener func(fd int)) (near, far int) {
	l, address := rawListener(prepareListener)
	near = rawSocket(unix.SOCK_STREAM)
	mustDo(unix.Connect(near, address))
	far = rawAccept(l)
	mustDo(unix.Close(l))
	return near, far
}

func setOption(fd, level, name, value int) { mustDo(unix.SetsockoptInt(fd, level, name, value)) }

func socketSteps() {
	fd := rawSocket(unix.SOCK_STREAM | unix.SOCK_NONBLOCK | unix.SOCK_CLOEXEC)
	say("flags", fcntlOf(fd, unix.F_GETFL, 0), fcntlOf(fd, unix.F_GETFD, 0))
	unbound := must(unix.Getsockname(fd)).(*unix.SockaddrInet4)
	say("unbound", unbound.Addr, unbound.Port, errorOf(unix.Getpeername(fd)), errorOf(readText(fd)),
		errorOf(unix.Write(fd, []byte("x"))), unix.Shutdown(fd, unix.SHUT_RDWR))
	_, _, err := unix.Accept(fd)
	say("does not listen", err, unix.Listen(rawSocket(unix.SOCK_DGRAM), 1), unix.Listen(1, 1))
	say("wrong protocol", errorOf(unix.Socket(unix.AF_INET, unix.SOCK_STREAM, unix.IPPROTO_UDP)))

	server := rawSocket(unix.SOCK_STREAM)
	address := rawBind(server)
	say("bound twice", unix.Bind(server, address), unix.Bind(rawSocket(unix.SOCK_STREAM), address))
	say("refused", unix.Connect(fd, address), conditions(fd),
		syscall.Errno(must(unix.GetsockoptInt(fd, unix.SOL_SOCKET, unix.SO_ERROR))), unix.Connect(fd, address))
	mustDo(unix.Listen(server, 5))
	say("again", unix.Connect(fd, address), conditions(fd), unix.Connect(fd, address), unix.Connect(fd, address))
	info := must(unix.GetsockoptTCPInfo(server, unix.IPPROTO_TCP, unix.TCP_INFO))
	say("the listener's queue", info.State, info.Unacked, info.Sacked)
	far, from, err := unix.Accept4(server, unix.SOCK_NONBLOCK)
	say("accepted", err, fcntlOf(far, unix.F_GETFL, 0),
		from.(*unix.SockaddrInet4).Port == must(unix.Getsockname(fd)).(*unix.SockaddrInet4).Port)
	say("listen when connected", unix.Listen(fd, 1))

	writeText(fd, "hello")
	time.Sleep(moment)
	buffer := make([]byte, 3)
	n, _, err := unix.Recvfrom(far, buffer, unix.MSG_PEEK)
	say("peek", string(buffer[:n]), err, outcome(unix.IoctlGetInt(far, unix.SIOCINQ)), outcome(readText(far)))
	state := func(fd int) uint8 { return must(unix.GetsockoptTCPInfo(fd, unix.IPPROTO_TCP, unix.TCP_INFO)).State }
	say("established", state(fd), must(unix.GetsockoptTCPInfo(far, unix.IPPROTO_TCP, unix.TCP_INFO)).Bytes_received)
	mustDo(unix.Shutdown(fd, unix.SHUT_WR))
	time.Sleep(5 * moment) // for a delayed ACK
	say("half closed", state(fd), state(far), outcome(unix.IoctlGetInt(fd, unix.SIOCOUTQ)))
	mustDo(unix.Close(server))
	say("a connection keeps its port", unix.Bind(rawSocket(unix.SOCK_STREAM), address))

	server, address = rawListener(func(fd int) { setOption(fd, unix.IPPROTO_TCP, unix.TCP_DEFER_ACCEPT, 5) })
	fd = rawSocket(unix.SOCK_STREAM)
	say("deferred", unix.Connect(fd, address), conditions(server))
	writeText(fd, "request")
	say("until there is data", conditions(server), outcome(readText(rawAccept(server))))

	lo := must(net.InterfaceByName("lo"))
	say("loopback", lo.Index, lo.MTU, lo.Flags, must(lo.Addrs())[0])
}

func socketOptions() {
	const socket, ip, tcp = unix.SOL_SOCKET, unix.IPPROTO_IP, unix.IPPROTO_TCP
	for _, o := range []struct {
		what        string
		level, name int
		values      []int
	}{
		{"SO_REUSEADDR", socket, unix.SO_REUSEADDR, []int{5, 0}},
		{"SO_REUSEPORT", socket, unix.SO_REUSEPORT, []int{1}},
		{"SO_KEEPALIVE", socket, unix.SO_KEEPALIVE, []int{1}},
		{"SO_BROADCAST", socket, unix.SO_BROADCAST, []int{1}},
		{"SO_RCVBUF", socket, unix.SO_RCVBUF, []int{10_000, 1}},
		{"SO_SNDBUF", socket, unix.SO_SNDBUF, []int{10_000, 1}},
		{"SO_PRIORITY", socket, unix.SO_PRIORITY, []int{6}},
		{"IP_TOS", ip, unix.IP_TOS, []int{0x13}},
		{"IP_TTL", ip, unix.IP_TTL, []int{7, 0, 256, -1}},
		{"IP_MTU_DISCOVER", ip, unix.IP_MTU_DISCOVER, []int{unix.IP_PMTUDISC_DO, 9}},
		{"TCP_NODELAY", tcp, unix.TCP_NODELAY, []int{2}},
		{"TCP_CORK", tcp, unix.TCP_CORK, []int{1}},
		{"TCP_KEEPIDLE", tcp, unix.TCP_KEEPIDLE, []int{30, 0, 40_000}},
		{"TCP_KEEPINTVL", tcp, unix.TCP_KEEPINTVL, []int{5, 0}},
		{"TCP_KEEPCNT", tcp, unix.TCP_KEEPCNT, []int{3, 128}},
		{"TCP_USER_TIMEOUT", tcp, unix.TCP_USER_TIMEOUT, []int{20_000, -1}},
		{"TCP_DEFER_ACCEPT", tcp, unix.TCP_DEFER_ACCEPT, []int{1, 5, 300, 0}},
		{"TCP_FASTOPEN", tcp, unix.TCP_FASTOPEN, []int{256}},
		{"IPV6_V6ONLY", unix.IPPROTO_IPV6, unix.IPV6_V6ONLY, []int{1}},
	} {
		fd := rawSocket(unix.SOCK_STREAM)
		for _, value := range o.values {
			say(fmt.Sprint(o.what, " ", value), unix.SetsockoptInt(fd, o.level, o.name, value),
				outcome(unix.GetsockoptInt(fd, o.level, o.name)))
		}
	}
	l, _ := rawListener(nil)
	for _, fd := range []int{l, rawSocket(unix.SOCK_DGRAM), must(unix.Socket(unix.AF_UNIX, unix.SOCK_SEQPACKET, 0))} {
		var values []int
		for _, name := range []int{
			unix.SO_DOMAIN, unix.SO_TYPE, unix.SO_PROTOCOL, unix.SO_ACCEPTCONN, unix.SO_KEEPALIVE,
		} {
			values = append(values, must(unix.GetsockoptInt(fd, socket, name)))
		}
		say("identity", values, unix.SetsockoptInt(fd, tcp, unix.TCP_NODELAY, 1))
	}
	say("too short", unix.SetsockoptByte(l, socket, unix.SO_KEEPALIVE, 1))
	mustDo(unix.SetsockoptTimeval(l, socket, unix.SO_SNDTIMEO, &unix.Timeval{Sec: 2, Usec: 500_000}))
	say("timeout", *must(unix.GetsockoptTimeval(l, socket, unix.SO_SNDTIMEO)),
		unix.SetsockoptTimeval(l, socket, unix.SO_SNDTIMEO, &unix.Timeval{Usec: 1e6}))

	near, far := rawConnection(func(fd int) {
		setOption(fd, tcp, unix.TCP_USER_TIMEOUT, 1234)
		mustDo(unix.SetsockoptLinger(fd, socket, unix.SO_LINGER, &unix.Linger{Onoff: 1}))
	})
	say("inherited", must(unix.GetsockoptInt(far, tcp, unix.TCP_USER_TIMEOUT)),
		*must(unix.GetsockoptLinger(far, socket, unix.SO_LINGER)),
		*must(unix.GetsockoptLinger(near, socket, unix.SO_LINGER)))
	mustDo(unix.Close(far))
	say("and in effect", errorOf(readText(near)))
}

// setting returns a Control function that sets an option.
func setting(level, name, value int) func(string, string, syscall.RawConn) error {
	return func(_, _ string, c syscall.RawConn) error {
		return c.Control(func(fd uintptr) { setOption(int(fd), level, name, value) })
	}
}

func sharedPorts() {
	ctx, config := context.Background(), net.ListenConfig{Control: setting(unix.SOL_SOCKET, unix.SO_REUSEPORT, 1)}
	first := must(config.Listen(ctx, "tcp4", "127.0.0.1:0"))
	address := first.Addr().String()
	second := must(config.Listen(ctx, "tcp4", address))
	say("only with the option", errors.Is(errorOf(net.Listen("tcp4", address)), syscall.EADDRINUSE))
	served := make(chan int)
	for i, l := range []net.Listener{first, second} {
		go func() {
			for errorOf(l.Accept()) == nil {
				served <- i
			}
		}()
	}
	servers := func(count int, contact func()) (seen []int) {
		for range count {
			contact()
			seen = append(seen, <-served)
		}
		slices.Sort(seen)
		return slices.Compact(seen)
	}
	dial := func() { must(net.Dial("tcp4", address)) }
	say("both listeners serve", servers(40, dial))
	mustDo(first.Close())
	say("then the other", servers(10, dial))

	one := must(config.ListenPacket(ctx, "udp4", "127.0.0.1:0"))
	address = one.LocalAddr().String()
	for i, c := range []net.PacketConn{one, must(config.ListenPacket(ctx, "udp4", address))} {
		go func() {
			for {
				c.ReadFrom(make([]byte, 10))
				served <- i
			}
		}()
	}
	say("both sockets receive", servers(40, func() { must(must(net.Dial("udp4", address)).Write([]byte("x"))) }))
	sender := must(net.Dial("udp4", address))
	say("one for each sender", len(servers(20, func() { must(sender.Write([]byte("x"))) })))

	reusing := func() int {
		fd := rawSocket(unix.SOCK_STREAM)
		setOption(fd, unix.SOL_SOCKET, unix.SO_REUSEADDR, 1)
		return fd
	}
	a, b := reusing(), reusing()
	bound := rawBind(a)
	say("SO_REUSEADDR binds twice, and listens once", unix.Bind(b, bound), unix.Listen(a, 1), unix.Listen(b, 1),
		unix.Bind(reusing(), bound))

	_, target := rawListener(nil)
	a, b = reusing(), reusing()
	mustDo(unix.Bind(b, rawBind(a)))
	say("one connection for a pair of addresses", unix.Connect(a, target), unix.Connect(b, target))
}

// userTimeout writes to a peer that has stopped reading.
func userTimeout() {
	const limit = 300 * time.Millisecond
	config := net.ListenConfig{Control: setting(unix.SOL_SOCKET, unix.SO_RCVBUF, 4096)}
	l := must(config.Listen(context.Background(), "tcp4", "127.0.0.1:0"))
	dialer := net.Dialer{Control: setting(unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(limit.Milliseconds()))}
	near, far := must(dialer.Dial("tcp4", l.Addr().String())), must(l.Accept())
	defer far.Close()
	time.Sleep(limit + moment)
	say("idle is no failure", outcome(near.Write([]byte("x"))))
	began := time.Now()
	mustDo(near.SetDeadline(began.Add(10 * time.Second)))
	_, err := near.Write(make([]byte, 16<<20))
	say("a closed window is", errors.Is(err, syscall.ETIMEDOUT), time.Since(began) >= limit)
}
