package jit

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"unsafe"
)

// All machine code of a process lies in one range of addresses, by which the signal handler recognizes it. Each
// translation has a part of it, within which any jump is in reach.
const (
	spaceSize  = 512 << 20
	spaceCount = 512
	// commitStep is the size of a huge page. A program runs only a little of each small page of its code.
	commitStep = 2 << 20
)

// ExplainShortage returns an error that names the limit on the address space, if there is one, and otherwise err.
func ExplainShortage(err error) error {
	limit, isLimited := AddressLimit()
	if !isLimited {
		return err
	}
	return fmt.Errorf("ulimit -v is %d (%.1f GiB), but muster's compiler needs %d GiB of addresses and %d GiB more "+
		"for each machine; ulimit -v unlimited is enough", limit>>10, float64(limit)/(1<<30),
		int64(spaceCount*spaceSize)>>30, int64(Reach)>>30)
}

// spaces holds the parts that are not in use.
var spaces struct {
	sync.Mutex
	free [][]byte
}

// codeSpace is a translation's part. Its first half is for hot code.
type codeSpace struct {
	whole     []byte
	hot, cold area
}

func newCodeSpace() (*codeSpace, error) {
	spaces.Lock()
	defer spaces.Unlock()
	if len(spaces.free) == 0 {
		return nil, fmt.Errorf("%d translations of programs are loaded already", spaceCount)
	}
	whole := spaces.free[0]
	spaces.free = spaces.free[1:]
	return &codeSpace{whole, area{all: whole[:spaceSize/2]}, area{all: whole[spaceSize/2:]}}, nil
}

func (s *codeSpace) free() {
	if discard(s.whole) == nil {
		spaces.Lock()
		defer spaces.Unlock()
		spaces.free = append(spaces.free, s.whole)
	}
}

func (s *codeSpace) address(offset uint32) uintptr { return addressOf(s.whole) + uintptr(offset) }

func (s *codeSpace) offset(address uintptr) uint32 { return uint32(address - addressOf(s.whole)) }

// area is filled with code from its start on.
type area struct {
	all             []byte
	used, committed int
}

func addressOf(code []byte) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(code))) }

// next returns the address of the code that take returns next.
func (a *area) next() uintptr { return addressOf(a.all) + uintptr(a.used) }

// align skips to where a function should begin.
func (a *area) align() { a.used = (a.used + 15) &^ 15 }

func (a *area) full() bool { return a.used >= len(a.all) }

// take returns room for code. Once it has failed, it always fails.
func (a *area) take(size int) ([]byte, error) {
	begin := a.used
	if a.used += size; a.full() {
		return nil, errors.New("there is no room for more machine code")
	}
	if a.used > a.committed {
		end := (a.used/commitStep + 1) * commitStep
		if err := allowCode(a.all[a.committed:end]); err != nil {
			a.used = len(a.all)
			return nil, err
		}
		a.committed = end
	}
	return a.all[begin:a.used], nil
}

// patch changes four bytes within an aligned word of code, which other threads may be running.
func (s *codeSpace) patch(offset, value uint32) {
	word := (*[8]byte)(s.whole[offset&^7:])
	changed := *word
	binary.LittleEndian.PutUint32(changed[offset&7:], value)
	atomic.StoreUint64((*uint64)(unsafe.Pointer(word)), binary.LittleEndian.Uint64(changed[:]))
}
