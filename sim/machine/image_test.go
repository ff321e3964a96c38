package machine

import (
	"bytes"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/internal/wasm"
	"muster/sim/random"
)

// begun returns a memory from a pool, with a program's initial content.
func begun(t *testing.T, pool *memoryPool, initial *initialImage, size uint64) *linearMemory {
	m := pool.get(100*pageSize, initial, size)
	t.Cleanup(m.Free)
	require.NotNil(t, m.Reallocate(initial.size()))
	m.begin(initial)
	return m
}

func fill(t *testing.T, m *linearMemory, i *image) {
	grow := func(pages uint32) bool { return m.Reallocate(uint64(len(m.data))+uint64(pages)*pageSize) != nil }
	require.True(t, i.fill(m, grow))
}

// TestImages freezes a memory over and over while it changes and grows, and thaws each image into a used memory.
func TestImages(t *testing.T) {
	draw, content := random.New(1).Stream("bytes"), make([]byte, 4*pageSize)
	draw.Fill(content[pageSize : 2*pageSize])
	for name, initial := range map[string]*initialImage{"mapped": newInitialImage(content), "copied": {content, nil}} {
		t.Run(name, func(t *testing.T) {
			var pool memoryPool
			m := begun(t, &pool, initial, initial.size())
			require.Empty(t, m.freeze().pages, "nothing has changed")
			clear(m.data[pageSize:][:imagePage])
			images := map[*image][]byte{}
			for _, pages := range []uint64{4, 5, 5, 12, 90, 90} {
				require.NotNil(t, m.Reallocate(pages*pageSize))
				for range 10 {
					m.data[draw.IntN(len(m.data))]++
				}
				i := m.freeze()
				images[i] = bytes.Clone(m.data)
				require.Same(t, i.pages[0].content, m.freeze().pages[0].content, "equal pages are shared")
			}
			for i, want := range images {
				draw.Fill(m.data)
				pool.put(m)
				m = begun(t, &pool, initial, i.size)
				onHeap := &linearMemory{limit: i.size}
				onHeap.Reallocate(initial.size())
				onHeap.begin(initial)
				for _, thawed := range []*linearMemory{m, onHeap} {
					fill(t, thawed, i)
					require.True(t, bytes.Equal(want, thawed.data), "of size %d", i.size)
				}
				require.NotNil(t, m.Reallocate(95*pageSize))
				require.Empty(t, bytes.Trim(m.data[i.size:], "\x00"), "it grows by zeros")
			}
		})
	}
}

// Pieces of modules.
const (
	header    = "\x00asm\x01\x00\x00\x00"
	oneType   = "\x01\x04\x01\x60\x00\x00"
	twoPages  = "\x05\x03\x01\x00\x02"
	bounded   = "\x05\x04\x01\x01\x02\x08"
	custom    = "\x00\x05\x04name"
	helloAt3  = "\x00\x41\x03\x0b\x05hello"
	worldAt   = "\x00\x41\x80\x80\x04\x0b\x05world" // 64 KiB
	announced = "\x0c\x01\x01"
)

func data(segments ...string) string {
	content := string(rune(len(segments)))
	for _, s := range segments {
		content += s
	}
	return "\x0b" + string(rune(len(content))) + content
}

// splitData returns what wazero gets of a module, and the initial memory.
func splitData(module []byte) (rest, memory []byte) {
	code := &Code{wasm: module}
	if parsed, err := wasm.Parse(module); err == nil {
		if code.parsed, memory = parsed, initialMemory(parsed); memory != nil {
			code.initial = &initialImage{}
		}
	}
	return code.withoutData(), memory
}

func TestSplitData(t *testing.T) {
	for _, test := range []struct {
		name, module, rest string
		data               map[int]string
	}{
		{"two segments", header + oneType + twoPages + data(helloAt3, worldAt) + custom,
			header + oneType + twoPages + custom, map[int]string{3: "hello", pageSize: "world"}},
		{"a bounded memory", header + bounded + data(helloAt3), header + bounded, map[int]string{3: "hello"}},
		{"no data", header + twoPages, header + twoPages, map[int]string{}},
		{"no memory", header + oneType, "", nil},
		{"data without a memory", header + data(helloAt3), "", nil},
		{"instructions may refer to segments", header + twoPages + announced + data(helloAt3), "", nil},
		{"a passive segment", header + twoPages + data("\x01\x05hello"), "", nil},
		{"an offset that is a global", header + twoPages + data("\x00\x23\x00\x0b\x05hello"), "", nil},
		{"beyond the memory", header + twoPages + data("\x00\x41\xff\xff\x07\x0b\x02ab"), "", nil},
		{"below the memory", header + twoPages + data("\x00\x41\x7f\x0b\x02ab"), "", nil},
		{"a segment that breaks off", header + twoPages + data("\x00\x41\x03\x0b\x09hello"), "", nil},
		{"a section that breaks off", header + twoPages + "\x0b\x50\x00", "", nil},
		{"more memory than there is", header + "\x05\x06\x01\x00\xff\xff\xff\x7f" + data(helloAt3), "", nil},
		{"nothing", "", "", nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			rest, memory := splitData([]byte(test.module))
			if test.data == nil {
				require.Nil(t, memory)
				require.Equal(t, test.module, string(rest), "it stays as it is")
				return
			}
			require.Equal(t, test.rest, string(rest))
			want := make([]byte, 2*pageSize)
			for at, s := range test.data {
				copy(want[at:], s)
			}
			require.Equal(t, want, memory)
		})
	}
}

func FuzzSplitData(f *testing.F) {
	f.Add([]byte(header + oneType + twoPages + data(helloAt3, worldAt) + custom))
	f.Fuzz(func(t *testing.T, module []byte) {
		rest, memory := splitData(module)
		if memory == nil {
			require.Equal(t, module, rest)
		}
	})
}
