package wasm

// maxU32 is the most bytes that AppendU32 appends.
const maxU32 = 5

// AppendU32 appends an unsigned number in LEB128.
func AppendU32[number int | uint32](out []byte, n number) []byte {
	value := uint32(n)
	for value >= 0x80 {
		out = append(out, byte(value)|0x80)
		value >>= 7
	}
	return append(out, byte(value))
}

// AppendSized appends a length and the bytes.
func AppendSized(out, data []byte) []byte {
	return append(AppendU32(out, len(data)), data...)
}

// AppendSigned appends a signed number in LEB128.
func AppendSigned(out []byte, value int64) []byte {
	for {
		b := byte(value & 0x7f)
		value >>= 7
		if value == 0 && b&0x40 == 0 || value == -1 && b&0x40 != 0 {
			return append(out, b)
		}
		out = append(out, b|0x80)
	}
}
