package main

import (
	"bytes"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"slices"
	"strings"
)

// intrinsics compares the library's functions with plain loops, on random parts of one buffer.
func intrinsics([]string) error {
	buffer := make([]byte, 1<<11)
	for range 2000 {
		rare := 1 << rand.N(12) // few different bytes make long matches
		for i := range buffer {
			if buffer[i] = 0; rand.N(rare) == 0 {
				buffer[i] = byte(rand.N(4) * 85)
			}
		}
		part := func() []byte { return buffer[rand.N(1<<10):][:rand.N(1<<rand.N(11))] }
		a, b := part(), part()
		c := byte(rand.N(4) * 85)
		index := -1
		for i := len(a) - len(b); i >= 0; i-- {
			if slices.Equal(a[i:i+len(b)], b) {
				index = i
			}
		}
		count := len(slices.DeleteFunc(slices.Clone(a), func(x byte) bool { return x != c }))
		polynomial := []uint32{crc32.IEEE, crc32.Castagnoli}[rand.N(2)]
		table := crc32.MakeTable(polynomial)
		unknown := *table // the library takes it for another polynomial
		crc := rand.Uint32()
		for name, agrees := range map[string]bool{
			"Index":     bytes.Index(a, b) == index && strings.Index(string(a), string(b)) == index,
			"IndexByte": bytes.IndexByte(a, c) == slices.Index(a, c),
			"Count":     bytes.Count(a, []byte{c}) == count,
			"Compare":   bytes.Compare(a, b) == slices.Compare(a, b),
			"<":         string(a) < string(b) == (slices.Compare(a, b) < 0),
			"crc32":     crc32.Update(crc, table, a) == crc32.Update(crc, &unknown, a),
		} {
			if !agrees {
				return fmt.Errorf("%s is wrong for %x, %x and %x", name, a, b, c)
			}
		}
	}
	fmt.Println("all agree")
	return nil
}
