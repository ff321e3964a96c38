//go:build linux

package main

import (
	"bytes"
	"errors"
	"io"
	"math/rand/v2"
	"os"
	"sync"
	"time"
)

// pattern is what streams carry, again and again. Its length is prime, so that no lost buffer goes unnoticed.
var pattern = sync.OnceValue(func() []byte {
	random := make([]byte, 131071)
	rand.NewChaCha8([32]byte{}).Read(random)
	return random
})

// streams sends bytes over a connection, in both directions if it can be half-closed. Deadlines interrupt the reads
// and writes, which must not lose or repeat a byte.
func streams(p *part) {
	network := pick(p, "tcp", "tcp", "unix", "os", "memory")
	reader, writer := connect(p, network)
	defer reader.Close()
	defer writer.Close()
	transfer(p, reader, writer)
	if _, ok := reader.(halfCloser); ok {
		if p.oneIn(2) {
			p.wait()
		}
		transfer(p, writer, reader)
	}
	p.wait()
}

type halfCloser interface{ CloseWrite() error }

func transfer(p *part, reader, writer end) {
	total := p.IntN(pick(p, 1, 100, 100, 10_000, 10_000, 500_000, 500_000, 6<<20))
	// piece returns the part of the pattern that follows an offset, or less.
	piece := func(p *part, offset int) []byte {
		rest := pattern()[offset%len(pattern()):]
		return rest[:min(len(rest), 1+p.IntN(1+total/4))]
	}
	p.spawn("writer", func(p *part) {
		for sent := 0; sent < total; {
			next := piece(p, sent)
			n, err := withDeadline(p, writer.SetWriteDeadline, writer.Write, next[:min(len(next), total-sent)])
			p.must(err)
			sent += n
		}
		if half, ok := writer.(halfCloser); ok {
			p.must(half.CloseWrite())
		} else {
			p.must(writer.Close())
		}
	})
	p.spawn("reader", func(p *part) {
		buffer := make([]byte, min(len(pattern()), 1+total))
		for received := 0; ; {
			next := piece(p, received)
			n, err := withDeadline(p, reader.SetReadDeadline, reader.Read, buffer[:len(next)])
			p.check(bytes.Equal(buffer[:n], next[:n]), "wrong bytes after %d", received)
			if received += n; err == io.EOF {
				p.check(received == total, "received %d of %d bytes", received, total)
				p.record("received", received)
				return
			}
			p.must(err)
		}
	})
}

// withDeadline reads or writes, sometimes with a deadline that may expire. That is no error.
func withDeadline(p *part, set func(time.Time) error, call func([]byte) (int, error), buffer []byte) (int, error) {
	if p.oneIn(12) {
		p.pause()
	}
	d := pick(p, p.short(), distant)
	due := after(d, func() { _ = set(time.Now().Add(d)) }) // net.Pipe refuses once the other end is closed
	n, err := call(buffer)
	if errors.Is(err, os.ErrDeadlineExceeded) {
		p.happened("a timeout", time.Now(), due)
		return n, nil
	}
	return n, err
}
