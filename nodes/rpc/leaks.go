package rpc

import (
	"net"
	"time"

	"muster/nodes/defect"
)

// Defects that leave something behind for each connection of a client.
const (
	// LeakGoroutine starts a goroutine that never ends.
	LeakGoroutine defect.Name = "rpc/leakGoroutine"
	// LeakSocket never closes the socket.
	LeakSocket defect.Name = "rpc/leakSocket"
	// LeakTimer starts a timer that repeats forever, and so keeps the connection in memory.
	LeakTimer defect.Name = "rpc/leakTimer"
	// LeakEntry keeps the closed socket in the table of sockets.
	LeakEntry defect.Name = "rpc/leakEntry"
)

// startLeaks applies LeakGoroutine and LeakTimer to a new connection.
func startLeaks(c *Connection) {
	if defect.On(LeakGoroutine) {
		go func() { <-make(chan struct{}) }()
	}
	if defect.On(LeakTimer) {
		var repeat func()
		repeat = func() {
			c.Heard()
			time.AfterFunc(idleTime, repeat)
		}
		repeat()
	}
}

// leak keeps a socket open.
func (s *SDK) leak(socket net.Conn) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leaked = append(s.leaked, socket)
}
