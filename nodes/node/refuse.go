package node

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"strconv"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc/codes"

	"muster/nodes/rpc"
)

// refuser returns the function that rejects a connection over the per-address limit, in the port's protocol.
func refuser(offset, maximum int) func(net.Conn) {
	why := fmt.Sprintf(
		"too many connections from this address; the limit is %d per port (--connections-per-address)", maximum)
	switch offset {
	case 0:
		return func(connection net.Conn) { refuseHTTP(connection, why) }
	case rpc.RaftOffset: // Raft has no such message; the peer logs the closed connection
		return func(net.Conn) {}
	}
	return func(connection net.Conn) { refuseRPC(connection, why) }
}

// refuseHTTP answers any request with 503. It ignores errors, because the connection is being dropped.
func refuseHTTP(connection net.Conn, why string) {
	if _, err := connection.Read(make([]byte, 1)); err != nil { // clients discard a response that precedes the request
		return
	}
	_, _ = fmt.Fprintf(connection, "HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain;charset=UTF-8\r\n"+
		"Connection: close\r\nContent-Length: %d\r\n\r\n%s", len(why), why)
	if half, ok := connection.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, connection) // closing with unread data would reset the connection
}

// refuseRPC answers each call with RESOURCE_EXHAUSTED until the peer closes. After a plain close gRPC would reconnect
// at once.
func refuseRPC(connection net.Conn, why string) {
	if _, err := io.ReadFull(connection, make([]byte, len(http2.ClientPreface))); err != nil {
		return
	}
	frames := http2.NewFramer(connection, connection)
	err := frames.WriteSettings()
	for err == nil {
		var frame http2.Frame
		if frame, err = frames.ReadFrame(); err != nil {
			return
		}
		switch frame := frame.(type) {
		case *http2.SettingsFrame:
			if !frame.IsAck() {
				err = frames.WriteSettingsAck()
			}
		case *http2.HeadersFrame:
			var fields bytes.Buffer
			encoder := hpack.NewEncoder(&fields)
			for _, field := range [][2]string{
				{":status", "200"}, {"content-type", "application/grpc"},
				{"grpc-status", strconv.Itoa(int(codes.ResourceExhausted))}, {"grpc-message", why},
			} {
				_ = encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}) // cannot fail
			}
			err = frames.WriteHeaders(http2.HeadersFrameParam{
				StreamID: frame.StreamID, BlockFragment: fields.Bytes(), EndStream: true, EndHeaders: true,
			})
		}
	}
}
