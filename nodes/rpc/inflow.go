package rpc

import "encoding/binary"

// HTTP/2 framing (RFC 9113, sections 3.4, 4.1, 6.1, 6.2 and 6.4). A gRPC message starts with a compression flag and a
// four-byte length.
const (
	prefaceSize      = 24
	frameHeaderSize  = 9
	dataFrame        = 0
	headersFrame     = 1
	resetFrame       = 3
	endStreamFlag    = 1
	paddedFlag       = 8
	messageStartSize = 5
	// streamSize is the estimated overhead of an incomplete message, in bytes.
	streamSize = 128
)

// inflow parses a connection's incoming frames to count the bytes of incomplete messages.
type inflow struct {
	// preface counts the bytes read of the client preface.
	preface int
	// header is the current frame's header, of which headerRead bytes have arrived.
	header     [frameHeaderSize]byte
	headerRead int
	// padded is true if the next byte is the pad length. left and padding count the frame's remaining bytes.
	padded        bool
	left, padding int

	streams map[uint32]*arriving
	held    int64
}

// arriving is a message that is coming in over a stream.
type arriving struct {
	start     [messageStartSize]byte
	startRead int
	// left counts the message's remaining bytes.
	left int64
	held int64
	// refused is true if the message is too long, so that gRPC discards the stream.
	refused bool
}

// read consumes the next bytes of the connection.
func (i *inflow) read(text []byte) {
	for len(text) > 0 {
		n := 1
		switch {
		case i.preface < prefaceSize:
			n = min(prefaceSize-i.preface, len(text))
			i.preface += n
		case i.headerRead < frameHeaderSize:
			if n = copy(i.header[i.headerRead:], text); i.headerRead+n == frameHeaderSize {
				i.begin()
			}
			i.headerRead += n
		case i.padded:
			i.padded = false
			i.padding = min(int(text[0]), i.left-1)
			i.left -= 1 + i.padding
		case i.left > 0:
			if n = min(i.left, len(text)); i.kind() == dataFrame {
				i.take(text[:n])
			}
			i.left -= n
		default:
			n = min(i.padding, len(text))
			i.padding -= n
		}
		text = text[n:]
		if i.headerRead == frameHeaderSize && !i.padded && i.left == 0 && i.padding == 0 {
			i.end()
			i.headerRead = 0
		}
	}
}

func (i *inflow) kind() byte { return i.header[3] }

func (i *inflow) flag(flag byte) bool { return i.header[4]&flag != 0 }

// stream is the number of the frame's stream.
func (i *inflow) stream() uint32 { return binary.BigEndian.Uint32(i.header[5:]) &^ (1 << 31) }

// begin starts a frame, whose header is complete.
func (i *inflow) begin() {
	i.left = int(i.header[0])<<16 | int(i.header[1])<<8 | int(i.header[2])
	i.padded = i.kind() == dataFrame && i.flag(paddedFlag) && i.left > 0
}

// end ends a frame.
func (i *inflow) end() {
	if kind := i.kind(); kind == resetFrame || (kind == dataFrame || kind == headersFrame) && i.flag(endStreamFlag) {
		i.forget(i.stream())
	}
}

// take consumes data of the current frame.
func (i *inflow) take(text []byte) {
	stream := i.stream()
	m := i.streams[stream]
	if m == nil {
		m = new(arriving)
		if i.streams == nil {
			i.streams = map[uint32]*arriving{}
		}
		i.streams[stream] = m
		m.held += streamSize
		i.held += streamSize
	}
	for len(text) > 0 && !m.refused {
		if m.startRead < messageStartSize {
			n := copy(m.start[m.startRead:], text)
			text = text[n:]
			if m.startRead += n; m.startRead == messageStartSize {
				m.left = int64(binary.BigEndian.Uint32(m.start[1:]))
				m.refused = m.left > MaxMessage
			}
		} else {
			n := min(m.left, int64(len(text)))
			text = text[n:]
			m.left -= n
			m.held += n
			i.held += n
		}
		if m.startRead == messageStartSize && m.left == 0 {
			m.startRead = 0
			i.held -= m.held - streamSize
			m.held = streamSize
		}
	}
	if m.startRead == 0 {
		i.forget(stream)
	}
}

// forget stops counting a stream's message, which is complete or canceled.
func (i *inflow) forget(stream uint32) {
	if m := i.streams[stream]; m != nil {
		i.held -= m.held
		delete(i.streams, stream)
	}
}
