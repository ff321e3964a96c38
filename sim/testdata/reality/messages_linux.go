package main

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"golang.org/x/net/ipv4"
	"golang.org/x/sys/unix"
)

func init() {
	programs["messages"] = messages
	programs["unix-kinds"] = unixKinds
}

// messages exchanges datagrams with control messages, and in batches.
func messages() {
	server, client := rawSocket(unix.SOCK_DGRAM), rawSocket(unix.SOCK_DGRAM)
	address := rawBind(server)
	for _, name := range []int{unix.IP_PKTINFO, unix.IP_RECVTOS, unix.IP_RECVTTL} {
		setOption(server, unix.IPPROTO_IP, name, 1)
	}
	setOption(client, unix.IPPROTO_IP, unix.IP_TOS, 0x12)
	setOption(client, unix.IPPROTO_IP, unix.IP_TTL, 9)
	source := unix.PktInfo4(&unix.Inet4Pktinfo{Spec_dst: [4]byte{127, 0, 0, 7}})
	mustDo(unix.Sendmsg(client, []byte("hello"), source, address, 0))
	buffer, control := make([]byte, 100), make([]byte, 200)
	n, _, err := unix.Recvfrom(server, buffer[:2], unix.MSG_PEEK|unix.MSG_TRUNC)
	say("peek at the size", n, err, outcome(unix.IoctlGetInt(server, unix.SIOCINQ)))
	_, size, flags, _, err := unix.Recvmsg(server, buffer, control[:40], unix.MSG_PEEK)
	say("too little room", size, flags, err)
	n, size, flags, from, err := unix.Recvmsg(server, buffer, control, 0)
	say("message", string(buffer[:n]), size, flags, from.(*unix.SockaddrInet4).Addr, err)
	for _, m := range must(unix.ParseSocketControlMessage(control[:size])) {
		say("control", m.Header.Level, m.Header.Type, m.Data)
	}
	setOption(client, unix.IPPROTO_UDP, unix.UDP_SEGMENT, 4)
	must(unix.SendmsgBuffers(client, [][]byte{[]byte("abcde"), []byte("fghij")}, nil, address, 0))
	say("segments", must(readText(server)), must(readText(server)), must(readText(server)))

	receiver, sender := ipv4.NewPacketConn(bind()), ipv4.NewPacketConn(bind())
	mustDo(receiver.SetControlMessage(ipv4.FlagDst|ipv4.FlagInterface|ipv4.FlagTTL, true))
	batch := make([]ipv4.Message, 3)
	for i := range batch {
		batch[i] = ipv4.Message{Buffers: [][]byte{[]byte("number "), {'0' + byte(i)}}, Addr: receiver.LocalAddr()}
	}
	say("write a batch", outcome(sender.WriteBatch(batch, 0)), batch[2].N)
	time.Sleep(moment)
	n, details, _, err := receiver.ReadFrom(buffer)
	say("read one", string(buffer[:n]), details, err)
	for i := range batch {
		batch[i] = ipv4.Message{Buffers: [][]byte{make([]byte, 20)}}
	}
	for _, m := range batch[:must(receiver.ReadBatch(batch, 0))] {
		say("read in a batch", string(m.Buffers[0][:m.N]), m.Addr.String() == sender.LocalAddr().String())
	}
}

func unixKinds() {
	enter()
	l := must(net.Listen("unix", "socket"))
	say("file", must(os.Lstat("socket")).Mode().Type(), errorOf(os.Open("socket")))
	say("another type", errorOf(net.Dial("unixgram", "socket")))
	mustDo(os.Rename("socket", "moved"))
	near := must(net.Dial("unix", "moved")).(*net.UnixConn)
	say("the name stays", near.RemoteAddr(), near.LocalAddr())
	mustDo(must(near.SyscallConn()).Control(func(fd uintptr) {
		peer := must(unix.GetsockoptUcred(int(fd), unix.SOL_SOCKET, unix.SO_PEERCRED))
		say("SO_PEERCRED", int(peer.Pid) == os.Getpid(), int(peer.Uid) == os.Getuid(), int(peer.Gid) == os.Getgid())
	}))
	mustDo(l.Close())
	say("never accepted", errorOf(near.Read(make([]byte, 1))), errorOf(near.Write([]byte("x"))))
	say("a stale file", errorOf(net.Dial("unix", "moved")), errorOf(net.Listen("unix", "moved")))

	name := fmt.Sprint("@reality-", os.Getpid())
	label("abstract", name)
	say("no such name", errorOf(net.Dial("unix", name)))
	l = must(net.Listen("unix", name))
	say("abstract", l.Addr(), errorOf(net.Listen("unix", name)))
	sent := bytes.Repeat([]byte("0123456789"), 100_000)
	afterMoment(func() {
		c := must(net.Dial("unix", name))
		must(c.Write(sent))
		mustDo(c.Close())
	})
	say("more than fits", bytes.Equal(must(io.ReadAll(must(l.Accept()))), sent))
	mustDo(l.Close())
	say("free again", errorOf(net.Listen("unix", name)))

	server, client := must(net.ListenPacket("unixgram", "server")), must(net.ListenPacket("unixgram", "client"))
	nameless := must(net.Dial("unixgram", "server"))
	must(client.WriteTo([]byte("first"), server.LocalAddr()))
	must(client.WriteTo(nil, server.LocalAddr()))
	must(nameless.Write([]byte("last")))
	buffer := make([]byte, 4)
	for range 3 {
		n, from, err := server.ReadFrom(buffer)
		say("datagram", string(buffer[:n]), from, err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for range 100 {
			must(nameless.Write(sent[:10_000]))
		}
	}()
	for range 100 {
		_, _, err := server.ReadFrom(buffer)
		mustDo(err)
	}
	<-done
	mustDo(server.Close())
	say("none is lost, until the receiver is gone", errorOf(nameless.Write([]byte("x"))))

	for _, socketType := range []int{unix.SOCK_STREAM, unix.SOCK_SEQPACKET, unix.SOCK_DGRAM} {
		pair := must(unix.Socketpair(unix.AF_UNIX, socketType|unix.SOCK_NONBLOCK, 0))
		writeText(pair[0], "one")
		writeText(pair[0], "two")
		mustDo(unix.Close(pair[0]))
		say(fmt.Sprint("pair of type ", socketType), outcome(unix.IoctlGetInt(pair[1], unix.SIOCINQ)),
			outcome(readText(pair[1])), outcome(readText(pair[1])), outcome(readText(pair[1])),
			errorOf(unix.Write(pair[1], []byte("x"))))
	}
}
