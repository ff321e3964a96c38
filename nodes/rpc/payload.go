package rpc

import (
	"sync"

	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/encoding/protowire"
	gproto "google.golang.org/protobuf/proto"
)

// codec encodes payloads like gRPC's codec, but without copying the body. gRPC's clears a megabyte for every message
// over 32 kB, such as a list of a hundred instances.
type codec struct{ encoding.CodecV2 }

// NewCodec returns a codec that reuses a body's memory after sending it. Each payload can be sent only once.
func NewCodec() encoding.CodecV2 { return codec{encoding.GetCodecV2(proto.Name)} }

// bodies pools the buffers of long bodies. An unsent body is left to the garbage collector.
var bodies bodyPool

// bodyPool is a mem.BufferPool for bodies of ordinary size.
type bodyPool struct{ pool sync.Pool }

// Only bodies within these sizes are pooled. Longer ones are rare and would pin memory.
const shortBody, longBody = 4 << 10, 256 << 10

// Get returns a buffer of the given length.
func (p *bodyPool) Get(size int) *[]byte {
	if size >= shortBody && size <= longBody {
		if b, ok := p.pool.Get().(*[]byte); ok && cap(*b) >= size {
			*b = (*b)[:size]
			return b
		}
	}
	b := make([]byte, size)
	return &b
}

// Put returns a buffer to the pool.
func (p *bodyPool) Put(b *[]byte) {
	if cap(*b) >= shortBody && cap(*b) <= longBody {
		p.pool.Put(b)
	}
}

// The field numbers of Payload.body and Any.value.
const (
	bodyField  protowire.Number = 3
	valueField protowire.Number = 2
)

// closing ends a body whose last field is shared.
var closing = mem.SliceBuffer("}")

// Marshal encodes a message. It takes ownership of a payload's body.
func (c codec) Marshal(message any) (mem.BufferSlice, error) {
	payload, ok := message.(*Payload)
	var rest mem.BufferSlice
	if long, is := message.(outgoing); is {
		payload, ok = long.Payload, true
		if len(long.rest) > 0 {
			rest = mem.BufferSlice{mem.SliceBuffer(long.rest), closing}
		}
	}
	value := payload.GetBody().GetValue()
	if !ok || len(value) == 0 || payload.Body.TypeUrl != "" || len(payload.ProtoReflect().GetUnknown()) > 0 {
		return c.CodecV2.Marshal(message)
	}
	head, err := gproto.Marshal(&Payload{Metadata: payload.Metadata})
	if err != nil {
		return nil, err
	}
	size := len(value) + rest.Len()
	body := protowire.SizeTag(valueField) + protowire.SizeBytes(size)
	head = protowire.AppendVarint(protowire.AppendTag(head, bodyField, protowire.BytesType), uint64(body))
	head = protowire.AppendVarint(protowire.AppendTag(head, valueField, protowire.BytesType), uint64(size))
	if len(value) < shortBody {
		return append(mem.BufferSlice{mem.SliceBuffer(head), mem.SliceBuffer(value)}, rest...), nil
	}
	return append(mem.BufferSlice{mem.SliceBuffer(head), mem.NewBuffer(&value, &bodies)}, rest...), nil
}

// Unmarshal decodes a message without gRPC's oversized buffers.
func (c codec) Unmarshal(data mem.BufferSlice, into any) error {
	message, ok := into.(*Payload)
	if !ok || data.Len() < shortBody {
		return c.CodecV2.Unmarshal(data, into)
	}
	return gproto.Unmarshal(data.Materialize(), message)
}
