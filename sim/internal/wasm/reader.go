package wasm

import "errors"

var (
	errTruncated = errors.New("unexpected end of data")
	errNumber    = errors.New("a number is too long")
)

// Reader reads values from Data, starting at offset At. After an error it returns zeros and keeps the first error.
type Reader struct {
	Data []byte
	At   int
	Err  error
}

// Fail records an error, and skips the remaining data.
func (r *Reader) Fail(err error) {
	if r.Err == nil {
		r.Err = err
	}
	r.At = len(r.Data)
}

// More reports whether there is data left.
func (r *Reader) More() bool { return r.At < len(r.Data) }

// Byte reads a byte.
func (r *Reader) Byte() byte {
	if r.At >= len(r.Data) {
		r.Fail(errTruncated)
		return 0
	}
	b := r.Data[r.At]
	r.At++
	return b
}

// Take returns the next n bytes.
func (r *Reader) Take(n uint32) []byte {
	if uint64(n) > uint64(len(r.Data)-r.At) {
		r.Fail(errTruncated)
		return nil
	}
	taken := r.Data[r.At : r.At+int(n) : r.At+int(n)]
	r.At += int(n)
	return taken
}

// Skip consumes the given bytes if they come next, and reports whether they did.
func (r *Reader) Skip(expected string) bool {
	end := r.At + len(expected)
	if end > len(r.Data) || string(r.Data[r.At:end]) != expected {
		return false
	}
	r.At = end
	return true
}

// U32 reads an unsigned number in LEB128.
func (r *Reader) U32() uint32 {
	if r.At < len(r.Data) && r.Data[r.At] < 0x80 {
		r.At++
		return uint32(r.Data[r.At-1])
	}
	var value uint64
	for shift := 0; shift < 35; shift += 7 {
		b := r.Byte()
		value |= uint64(b&0x7f) << shift
		if b < 0x80 {
			if value>>32 != 0 {
				break
			}
			return uint32(value)
		}
	}
	r.Fail(errNumber)
	return 0
}

// Signed reads a signed number of up to 64 bits in LEB128.
func (r *Reader) Signed() int64 {
	var value int64
	for shift := 0; shift < 70; shift += 7 {
		b := r.Byte()
		value |= int64(b&0x7f) << shift
		if b < 0x80 {
			if shift+7 < 64 && b&0x40 != 0 {
				value |= -1 << (shift + 7)
			}
			return value
		}
	}
	r.Fail(errNumber)
	return 0
}

// Sized reads a length and that many bytes.
func (r *Reader) Sized() []byte { return r.Take(r.U32()) }

// Vector reads a count, and calls element that many times or until there is an error. element must read something.
func (r *Reader) Vector(element func()) {
	for n := r.U32(); n > 0 && r.Err == nil; n-- {
		element()
	}
}
