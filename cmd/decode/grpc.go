package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"

	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/proto"

	"muster/nodes/rpc"
)

const (
	// grpcPrefix is the size of what precedes each message: a flag for compression, and the length.
	grpcPrefix = 5
	// headerTable is the initial size of the HPACK table.
	headerTable = 4096
	// nacosStream is the method of the stream on which a Nacos server sends requests to a client.
	nacosStream = "/BiRequestStream/requestBiStream"
)

// readGRPC reads the messages of gRPC calls, and how calls failed. Frames that only keep the connection going yield
// pieces without a summary.
func readGRPC(out, back []byte) (requests, answers []piece) {
	if !bytes.HasPrefix(out, []byte(http2.ClientPreface)) {
		return nil, nil
	}
	methods, pushes := map[int]string{}, map[string]int{}
	requests = grpcPieces(out, len(http2.ClientPreface), methods, pushes)
	return requests, grpcPieces(back, 0, methods, pushes)
}

// grpcPieces reads one direction, starting at an offset. It records each stream's method in methods, and the exchange
// of each request ID on Nacos's stream in pushes.
func grpcPieces(flow []byte, end int, methods map[int]string, pushes map[string]int) (pieces []piece) {
	left := bytes.NewReader(flow[end:])
	framer := http2.NewFramer(nil, left)
	framer.ReadMetaHeaders = hpack.NewDecoder(headerTable, nil)
	unfinished, count := map[int][]byte{}, map[int]int{}
	for {
		frame, err := framer.ReadFrame()
		if err != nil {
			return append(pieces, piece{end: end})
		}
		end = len(flow) - left.Len()
		stream := int(frame.Header().StreamID)
		switch f := frame.(type) {
		case *http2.MetaHeadersFrame:
			fields := map[string]string{}
			for _, field := range f.Fields {
				fields[field.Name] = field.Value
			}
			if method := fields[":path"]; method != "" {
				methods[stream] = method
			}
			if status := fields["grpc-status"]; status != "" && status != "0" {
				pieces = append(pieces, piece{end, stream, "gRPC", "status " + status, fields["grpc-message"]})
			}
		case *http2.RSTStreamFrame:
			pieces = append(pieces, piece{end, stream, "gRPC", "stream reset: " + f.ErrCode.String(), ""})
		case *http2.DataFrame:
			data := append(unfinished[stream], f.Data()...)
			for len(data) >= grpcPrefix {
				size := grpcPrefix + int(binary.BigEndian.Uint32(data[1:]))
				if size > len(data) {
					break
				}
				p := grpcMessage(methods[stream], unpacked(data[grpcPrefix:size]))
				p.end, p.exchange = end, stream
				count[stream]++
				if methods[stream] == nacosStream {
					p.exchange = exchangeOfPush(p, pushes)
				} else if count[stream] > 1 { // messages of a long-lived stream cannot be paired
					p.exchange = alone
				}
				pieces, data = append(pieces, p), data[size:]
			}
			unfinished[stream] = data
		}
	}
}

// exchangeOfPush pairs the messages on Nacos's stream, where the server asks and the client repeats the request's ID.
// Its numbers are below alone, so that they differ from those of streams.
func exchangeOfPush(p piece, pushes map[string]int) int {
	id := objectOf(p.body).text("requestId")
	if id == "" {
		return alone
	}
	if pushes[id] == 0 {
		pushes[id] = alone - 1 - len(pushes)
	}
	return pushes[id]
}

// grpcMessage reads Nacos's payload: the name of a type, and JSON. Other services' messages stay as they are.
func grpcMessage(method, content string) piece {
	var payload rpc.Payload
	nacos := method == "/Request/request" || method == nacosStream
	if !nacos || proto.Unmarshal([]byte(content), &payload) != nil {
		return piece{protocol: "gRPC", summary: fmt.Sprintf("%s, %d bytes", method, len(content)), body: content}
	}
	p := piece{protocol: "gRPC", summary: payload.GetMetadata().GetType(), body: string(payload.GetBody().GetValue())}
	body := objectOf(p.body)
	p.summary = strings.TrimSpace(p.summary + " " + body.text("dataOperation", "type"))
	if strings.HasPrefix(p.summary, "Distro") {
		p.protocol = "Distro"
		for _, name := range []string{"changed", "removed", "verified", "lists", "unknown", "clients"} {
			if n := len(body.list(name)); n > 0 {
				p.summary += fmt.Sprintf(", %d %s", n, name)
			}
		}
	}
	return p
}
