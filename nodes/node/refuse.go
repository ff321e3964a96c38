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

// refuser returns what tells a connection at one of the ports that there are too many from its address.
func refuser(offset, most int) func(net.Conn) {
	why := fmt.Sprintf("this node takes %d connections from one address at a port (--connections-per-address), and has them", most)
	switch offset {
	case 0:
		return func(connection net.Conn) { refuseHTTP(connection, why) }
	case rpc.RaftOffset: // whose peers know no such answer, and log that the connection ended
		return func(net.Conn) {}
	}
	return func(connection net.Conn) { refuseRPC(connection, why) }
}

// refuseHTTP answers one request, whatever it is. Errors do not matter: the connection is not wanted anyway.
func refuseHTTP(connection net.Conn, why string) {
	if _, err := connection.Read(make([]byte, 1)); err != nil { // an answer before the question would not be taken for one
		return
	}
	_, _ = fmt.Fprintf(connection, "HTTP/1.1 503 Service Unavailable\r\nContent-Type: text/plain;charset=UTF-8\r\n"+
		"Connection: close\r\nContent-Length: %d\r\n\r\n%s", len(why), why)
	if half, ok := connection.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite()
	}
	_, _ = io.Copy(io.Discard, connection) // to close before the rest is read could take the answer away again
}

// refuseRPC answers each call with RESOURCE_EXHAUSTED until the other end gives up. A connection that ends without such
// an answer is made again at once by gRPC.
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
				_ = encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]}) // a buffer takes all
			}
			err = frames.WriteHeaders(http2.HeadersFrameParam{
				StreamID: frame.StreamID, BlockFragment: fields.Bytes(), EndStream: true, EndHeaders: true,
			})
		}
	}
}
