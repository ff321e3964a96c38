//go:build linux

package main

import (
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"time"
)

// blocker is a call that blocks, with the means to end it.
type blocker struct {
	call     func() error
	setters  []func(time.Time) error // of its deadline
	others   []func(time.Time) error // of deadlines that must not affect it
	complete func()                  // nil if it cannot succeed
	close    func() error
}

// deadlines moves the deadlines of blocked calls, and then ends each by a timeout, a success or a close.
func deadlines(p *part) {
	for range 1 + p.IntN(3) {
		p.spawn("mover", func(p *part) {
			b := pick(p, blockedRead, blockedRead, blockedWrite, blockedAccept, blockedDatagram)(p)
			for range 1 + p.IntN(4) {
				b.round(p, false)
			}
			b.round(p, true)
			runtime.KeepAlive(b) // a finalizer would close the other end
		})
	}
	p.wait()
}

func (b blocker) round(p *part, last bool) {
	postpone := func() {
		p.must(pick(p, b.setters...)(pick(p, time.Time{}, time.Now().Add(min(p.long(), 9*distant)))))
	}
	if p.oneIn(3) { // a deadline that may expire before it is moved leaves no trace
		p.must(pick(p, b.setters...)(time.Now().Add(p.short())))
		p.pause()
	}
	postpone()
	var err error
	ended := make(chan time.Time)
	go func() {
		err = b.call()
		ended <- time.Now()
	}()
	for range p.IntN(5) {
		switch {
		case p.oneIn(2):
			p.pause()
		case len(b.others) > 0 && p.oneIn(2):
			p.must(pick(p, b.others...)(time.Now().Add(pick(p, p.short(), distant))))
		default:
			postpone()
		}
	}
	switch d := p.short(); {
	case last:
		due := after(0, func() { p.must(b.close()) })
		p.happened("the end of a call by Close", <-ended, due)
		p.check(errors.Is(err, net.ErrClosed) || errors.Is(err, os.ErrClosed) || err == io.ErrClosedPipe,
			"after Close: %v", err)
	case b.complete != nil && p.oneIn(3):
		due := after(0, b.complete)
		p.happened("the success of a call", <-ended, due.orLater(due.latest.Add(transit)))
		p.must(err)
		p.record("succeeded")
	default:
		due := after(d, func() { p.must(pick(p, b.setters...)(time.Now().Add(d))) })
		p.happened("a timeout", <-ended, due)
		p.check(errors.Is(err, os.ErrDeadlineExceeded), "after the deadline: %v", err)
		p.record("timed out")
	}
}

// transit is more than a packet takes on the loopback interface of an idle machine.
const transit = 200 * time.Microsecond

func blockedRead(p *part) blocker {
	network := pick(p, "tcp", "unix", "os", "memory")
	p.record("read", network)
	reader, writer := connect(p, network)
	return blocker{
		call: func() error {
			_, err := reader.Read(make([]byte, 1))
			return err
		},
		setters: []func(time.Time) error{reader.SetReadDeadline, reader.SetDeadline},
		others:  []func(time.Time) error{reader.SetWriteDeadline, writer.SetReadDeadline},
		complete: func() {
			_, err := writer.Write([]byte{1})
			p.must(err)
		},
		close: reader.Close,
	}
}

// blockedWrite has no TCP, whose buffers drain and grow in the background.
func blockedWrite(p *part) blocker {
	network := pick(p, "unix", "os", "memory")
	p.record("write", network)
	reader, writer := connect(p, network)
	return blocker{
		call: func() error {
			for {
				if _, err := writer.Write(pattern()); err != nil {
					return err
				}
			}
		},
		setters: []func(time.Time) error{writer.SetWriteDeadline, writer.SetDeadline},
		others:  []func(time.Time) error{writer.SetReadDeadline, reader.SetDeadline},
		close:   writer.Close,
	}
}

func blockedAccept(p *part) blocker {
	p.record("accept")
	listener, err := net.ListenTCP("tcp", &net.TCPAddr{IP: loopback[:]})
	p.must(err)
	return blocker{
		call: func() error {
			c, err := listener.Accept()
			if err != nil {
				return err
			}
			return c.Close()
		},
		setters: []func(time.Time) error{listener.SetDeadline},
		complete: func() {
			c, err := net.Dial("tcp", listener.Addr().String())
			p.must(err)
			p.must(c.Close())
		},
		close: listener.Close,
	}
}

func blockedDatagram(p *part) blocker {
	p.record("receive a datagram")
	c, err := net.ListenUDP("udp", &net.UDPAddr{IP: loopback[:]})
	p.must(err)
	return blocker{
		call: func() error {
			_, _, err := c.ReadFrom(make([]byte, 1))
			return err
		},
		setters: []func(time.Time) error{c.SetReadDeadline, c.SetDeadline},
		complete: func() {
			sender, err := net.Dial("udp", c.LocalAddr().String())
			p.must(err)
			_, err = sender.Write(nil)
			p.must(errors.Join(err, sender.Close()))
		},
		close: c.Close,
	}
}
