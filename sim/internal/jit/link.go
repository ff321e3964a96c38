package jit

import "encoding/binary"

// label names a position in the code that is being assembled.
type label int32

// position is a place in a section: after a number of bytes and fixups.
type position struct {
	cold          bool
	bytes, fixups int32
}

// fixup is a jump or a call. It takes no room in its section's code.
type fixup struct {
	at        int32
	kind      fixupKind
	condition condition
	size      uint8
	label     label
	// address is the target if it is outside the code that is being assembled.
	address uintptr
	// patched is true for a call whose target will change.
	patched bool
	// added is the size of the fixups before this one.
	added int32
}

type fixupKind uint8

const (
	jumpToLabel fixupKind = iota
	jumpToAddress
	callAddress
)

// The sizes of jumps and calls. A call that will be patched may need padding.
const (
	shortJump  = 2
	longJump   = 5
	longBranch = 6
	paddedCall = longJump + 3
)

func (a *assembler) newLabel() label {
	a.labels = append(a.labels, position{})
	return label(len(a.labels) - 1)
}

// mark puts a label at the current position.
func (a *assembler) mark(l label) {
	a.labels[l] = position{a.cold, int32(len(a.code)), int32(len(a.fixups))}
}

// here returns a new label at the current position.
func (a *assembler) here() label {
	l := a.newLabel()
	a.mark(l)
	return l
}

func (a *assembler) add(f fixup) {
	f.at, f.size = int32(len(a.code)), longJump
	if f.condition != always {
		f.size = longBranch
	} else if f.patched {
		f.size = paddedCall
	}
	a.fixups = append(a.fixups, f)
}

func (a *assembler) jump(c condition, to label) {
	a.add(fixup{kind: jumpToLabel, condition: c, label: to})
}

func (a *assembler) jumpTo(c condition, to uintptr) {
	a.add(fixup{kind: jumpToAddress, condition: c, address: to})
}

func (a *assembler) call(to uintptr) { a.add(fixup{kind: callAddress, condition: always, address: to}) }

// offset returns where a position is, given the current sizes of the fixups.
func (s *section) offset(p position) int32 {
	if p.fixups == 0 {
		return p.bytes
	}
	before := &s.fixups[p.fixups-1]
	return p.bytes + before.added + int32(before.size)
}

// sum computes where each fixup is for code that starts at an address, and returns the size of the code. With start 0,
// calls keep their largest size.
func (s *section) sum(start uintptr) int {
	added := int32(0)
	for i := range s.fixups {
		f := &s.fixups[i]
		f.added = added
		if start != 0 && f.patched {
			// Another thread may run the call while it is patched. That is atomic only within an aligned word.
			f.size = longJump
			if within := (start + uintptr(f.at+added) + 1) % 8; within > 4 {
				f.size += uint8(8 - within)
			}
		}
		added += int32(f.size)
	}
	return len(s.code) + int(added)
}

// shorten makes the near jumps of the current section short. Distances only shrink, so they stay in range.
func (a *assembler) shorten() {
	a.sum(0)
	for i := range a.fixups {
		f := &a.fixups[i]
		if f.kind != jumpToLabel || a.labels[f.label].cold != a.cold {
			continue
		}
		if fits8(a.offset(a.labels[f.label]) - (f.at + f.added + int32(f.size))) {
			f.size = shortJump
		}
	}
}

// placed is where the two sections of some code are.
type placed struct{ hot, cold []byte }

// link places the code in the areas, and encodes its jumps and calls.
func (a *assembler) link(hot, cold *area) (p placed, err error) {
	for _, isCold := range [...]bool{true, false} {
		a.use(isCold)
		a.shorten()
		a.shorten()
	}
	if p.hot, err = hot.take(a.sum(hot.next())); err != nil {
		return p, err
	}
	if p.cold, err = cold.take(a.other.sum(cold.next())); err != nil {
		return p, err
	}
	a.encode(&a.section, p.hot, p)
	a.encode(&a.other, p.cold, p)
	return p, nil
}

// address returns where link has placed a label.
func (a *assembler) address(l label, p placed) uintptr {
	if at := a.labels[l]; at.cold {
		return addressOf(p.cold) + uintptr(a.other.offset(at))
	}
	return addressOf(p.hot) + uintptr(a.offset(a.labels[l]))
}

func (a *assembler) encode(s *section, out []byte, p placed) {
	copied := int32(0)
	for i := range s.fixups {
		f := &s.fixups[i]
		copy(out[copied+f.added:], s.code[copied:f.at])
		copied = f.at
		code := out[f.at+f.added:][:f.size]
		target := f.address
		if f.kind == jumpToLabel {
			target = a.address(f.label, p)
		}
		distance := uint32(target - addressOf(code) - uintptr(len(code)))
		switch {
		case f.size == shortJump && f.condition == always:
			code[0], code[1] = 0xeb, byte(distance)
			continue
		case f.size == shortJump:
			code[0], code[1] = 0x70|byte(f.condition), byte(distance)
			continue
		case f.kind == callAddress:
			copy(code, "\x2e\x2e\x2e\xe8"[paddedCall-f.size:]) // the prefixes have no effect
		case f.condition == always:
			code[0] = 0xe9
		default:
			code[0], code[1] = 0x0f, 0x80|byte(f.condition)
		}
		binary.LittleEndian.PutUint32(code[len(code)-4:], distance)
	}
	copy(out[len(out)-len(s.code[copied:]):], s.code[copied:])
}
