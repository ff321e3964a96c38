package rpc

import (
	"net"
	"sync"
)

// maxUnfinished limits a server's incomplete messages, in bytes. gRPC alone allows MaxMessage per stream.
const maxUnfinished = 128 << 20

// unfinished counts the bytes of partly received messages that a server holds.
type unfinished struct {
	maximum int64

	mu   sync.Mutex
	held int64
	// holders maps connections to their non-zero byte counts.
	holders map[net.Conn]int64
	// closed is how many connections were closed because there were too many bytes.
	closed uint64
}

func newUnfinished(maximum int64) *unfinished {
	return &unfinished{maximum: maximum, holders: map[net.Conn]int64{}}
}

// add adjusts a connection's count. Beyond the limit it closes the connection that holds the most.
func (u *unfinished) add(to net.Conn, more int64) {
	if greatest := u.count(to, more); greatest != nil {
		_ = greatest.Close()
	}
}

// count adjusts a connection's count and returns the connection to close, or nil.
func (u *unfinished) count(to net.Conn, more int64) (greatest net.Conn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.held += more
	if u.holders[to] += more; u.holders[to] == 0 {
		delete(u.holders, to)
	}
	if u.held <= u.maximum {
		return nil
	}
	for holder, bytes := range u.holders {
		if greatest == nil || bytes > u.holders[greatest] {
			greatest = holder
		}
	}
	u.held -= u.holders[greatest]
	delete(u.holders, greatest)
	u.closed++
	return greatest
}

// refused is how many connections were closed.
func (u *unfinished) refused() uint64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.closed
}

// forget stops counting a closed connection.
func (u *unfinished) forget(connection net.Conn) {
	u.mu.Lock()
	defer u.mu.Unlock()
	u.held -= u.holders[connection]
	delete(u.holders, connection)
}
