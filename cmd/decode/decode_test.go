package main

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/anypb"

	"muster/nodes/rpc"
	"muster/sim/trace"
)

// captureOf returns a connection on which each side wrote once.
func captureOf(out, back string) *trace.Capture {
	return &trace.Capture{Connections: []*trace.Connection{{
		Out:  trace.Flow{Bytes: []byte(out), Sent: []trace.Progress{{At: 1, Bytes: len(out)}}},
		Back: trace.Flow{Bytes: []byte(back), Sent: []trace.Progress{{At: 2, Bytes: len(back)}}},
	}}}
}

func withLength(text string) string {
	return string(binary.BigEndian.AppendUint32(nil, uint32(len(text)))) + text
}

// distroCalls returns what a gRPC client sends for some requests, each split over two frames.
func distroCalls(t testing.TB, bodies ...string) string {
	return http2.ClientPreface + grpcFrames(t, "/Request/request", "DistroDataRequest", bodies...)
}

// grpcFrames returns one direction of some calls of a method. Nacos's stream is one call with all bodies.
func grpcFrames(t testing.TB, method, kind string, bodies ...string) string {
	out, block := new(bytes.Buffer), new(bytes.Buffer)
	framer, headers := http2.NewFramer(out, nil), hpack.NewEncoder(block)
	for i, body := range bodies {
		stream := uint32(2*i + 1)
		if method == nacosStream {
			stream = 1
		}
		require.NoError(t, headers.WriteField(hpack.HeaderField{Name: ":path", Value: method}))
		require.NoError(t, framer.WriteHeaders(http2.HeadersFrameParam{
			StreamID: stream, BlockFragment: block.Next(block.Len()), EndHeaders: true,
		}))
		payload, err := proto.Marshal(&rpc.Payload{
			Metadata: &rpc.Metadata{Type: kind}, Body: &anypb.Any{Value: []byte(body)},
		})
		require.NoError(t, err)
		message := []byte("\x00" + withLength(string(payload)))
		require.NoError(t, framer.WriteData(stream, false, message[:9]))
		require.NoError(t, framer.WriteData(stream, true, message[9:]))
	}
	return out.String()
}

type conversation struct {
	name, out, back string
	want            []string
}

func conversations(t testing.TB) []conversation {
	const greeting, header = "muster raft 2\n", "\x03\x00\x00"
	const command = `{"kind":"register","service":"public/G/orders","instance":{"ip":"10.1.0.7","port":80}}`
	entry := "\x09\x02\x00" + string(rune(len(command))) + command + "\x00\x00"
	return []conversation{
		{
			"a Raft entry", greeting + withLength("\x01"+header+"\x02\x08\x02\x07\x01"+entry),
			greeting + withLength("\x00"+header+"\x03\x08\x00\x00"), []string{
				"1 Raft AppendEntries, term 2, committed 7, entry 9: register [orders 10.1.0.7:80]",
				"1 Raft refused, term 3, had up to index 8 []",
			},
		},
		{
			"a vote, after members proved their secret",
			strings.Repeat("?", 64) + greeting + withLength("\x02"+header+"\x05\x08\x02\x00"),
			greeting + withLength("\x01not yet"),
			[]string{"1 Raft RequestVote, term 5, last index 8 of term 2 []", "1 Raft error: not yet []"},
		},
		{
			"Distro removes a client by its id", distroCalls(t,
				`{"dataOperation":"CHANGE","changed":[{"clientId":"c","serviceNames":["orders"],`+
					`"instancePublishInfos":[{"ip":"10.1.0.7","port":80}]}]}`,
				`{"dataOperation":"CHANGE","removed":[{"clientId":"c"}]}`), "", []string{
				"1 Distro DistroDataRequest CHANGE, 1 changed [orders 10.1.0.7:80]",
				"2 Distro DistroDataRequest CHANGE, 1 removed [orders 10.1.0.7:80]",
			},
		},
		{
			"pushes, and answers in another order",
			http2.ClientPreface + grpcFrames(t, nacosStream, "Out", `{}`, `{"requestId":"8"}`, `{"requestId":"7"}`),
			grpcFrames(t, nacosStream, "Back", `{"requestId":"7"}`, `{"requestId":"8"}`, `{"requestId":"9"}`),
			[]string{
				"1 gRPC Out []", "2 gRPC Out []", "3 gRPC Out []", "3 gRPC Back []", "2 gRPC Back []", "6 gRPC Back []",
			},
		},
		{
			"a form, and a request that is cut short",
			"POST /instance?serviceName=G%40%40orders HTTP/1.1\r\nContent-Length: 19\r\n" +
				"Content-Type: application/x-www-form-urlencoded\r\n\r\nip=10.1.0.7&port=80GET /li",
			"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n",
			[]string{"1 HTTP POST /instance [orders 10.1.0.7:80]", "2 TCP 7 bytes: GET /li []", "1 HTTP 200 OK []"},
		},
		{"another protocol", "PUB a 1\r\nx\r\n", "\x00\xff",
			[]string{"1 TCP 12 bytes: PUB a 1 []", "2 TCP 2 bytes: ·· []"}},
	}
}

func TestDecode(t *testing.T) {
	for _, c := range conversations(t) {
		var got []string
		for _, m := range decode(captureOf(c.out, c.back)) {
			got = append(got, fmt.Sprintf("%d %s %s %v", m.Exchange, m.Protocol, m.Summary, m.About))
		}
		require.Equal(t, c.want, got, c.name)
	}
}

func FuzzDecode(f *testing.F) {
	for _, c := range conversations(f) {
		f.Add(c.out, c.back)
	}
	f.Fuzz(func(t *testing.T, out, back string) {
		for _, m := range decode(captureOf(out, back)) {
			require.NotZero(t, m.Sent, "a message ends within what was sent")
			require.True(t, utf8.ValidString(m.Summary+m.Body))
		}
	})
}
