package machine

import (
	"fmt"
	"hash/fnv"
	"path"
	"slices"
	"strings"
	"sync"

	"muster/sim/internal/functab"
)

// CallSite is a distinct stack from which a program changes its disk or sends to the network.
type CallSite struct {
	// Call is create, write, sync, rename, remove, truncate or send. A send to another machine continues with the kind
	// of its message: "send to port 8848 (POST nacos ns instance)". A write with O_SYNC has two sites with one stack,
	// a write and a sync. So has the sync of a mapped file, whose write stands for the stores since the last one.
	Call string
	// Function is the innermost function outside the standard library, or else the one that the goroutine runs, without
	// the folders of its package: "storage.(*Log).Append". An inlined function counts as part of its caller.
	Function string
	// Stack is a hash of the names and lines of all functions on the stack, in 8 hexadecimal digits.
	Stack string
}

// String returns a text such as "sync in storage.(*Log).Append@3fa2c1d0", without the fields that are empty.
func (s CallSite) String() string {
	text := s.Call
	if s.Function != "" {
		text += " in " + s.Function
	}
	if s.Stack != "" {
		text += "@" + s.Stack
	}
	return text
}

// classifier returns the CallSite.Call of a request, or "" if it changes neither the disk nor the network.
type classifier func(p *Process, r *request) string

// The calls of sites that have rules of their own, apart from sendCall.
const (
	writeCall = "write"
	syncCall  = "sync"
)

// classifierOf returns the classifier of a system call, or nil if it never has a site. It does not cover the sync that
// the call may order.
func classifierOf(name string) classifier {
	always := func(call string) classifier { return func(*Process, *request) string { return call } }
	switch name {
	case "write", "writev", "pwrite64", "pwritev", "pwritev2", "fallocate", "sendfile", "sendto", "sendmsg", "sendmmsg":
		return byDestination(0)
	case "splice", "copy_file_range":
		return byDestination(2)
	case "renameat", "renameat2":
		return always("rename")
	case "unlinkat":
		return always("remove")
	case "truncate", "ftruncate":
		return always("truncate")
	case "mkdirat", "mknodat", "linkat", "symlinkat":
		return always("create")
	case "openat":
		return byOpenFlags
	}
	return nil
}

// byDestination classifies a transfer by the descriptor in one of its arguments.
func byDestination(argument int) classifier {
	return func(p *Process, r *request) string {
		switch d := p.usable(r.int(argument)); {
		case d != nil && d.kind == file:
			return writeCall
		case d != nil && d.kind.networked():
			return sendCall
		}
		return ""
	}
}

// storeClassifierOf returns the classifier of a system call that passes the stores in mappings on to their files, or
// nil for any other call.
func storeClassifierOf(name string) classifier {
	var covers func(p *Process, r *request, m mapping) bool
	switch name {
	case "sync", "syncfs":
		covers = func(*Process, *request, mapping) bool { return true }
	case "fsync", "fdatasync":
		covers = func(p *Process, r *request, m mapping) bool {
			d := p.usable(r.int(0))
			return d != nil && d.inode == m.inode
		}
	case "msync", "munmap", "mremap":
		covers = func(p *Process, r *request, m mapping) bool {
			begin, end, _ := p.pagesOf(r) // the range is empty after an error
			return m.part(begin, end).size > 0
		}
	default:
		return nil
	}
	return func(p *Process, r *request) string {
		if slices.ContainsFunc(p.mappings, func(m mapping) bool { return m.changesFile() && covers(p, r, m) }) {
			return writeCall
		}
		return ""
	}
}

func byOpenFlags(_ *Process, r *request) string {
	switch flags := r.int(2); {
	case flags&openCreate != 0:
		return "create"
	case flags&openTruncate != 0:
		return "truncate"
	}
	return ""
}

// callStack is the stack of a system call. It is never modified.
type callStack struct {
	function, hash string   // as in CallSite
	functions      []string // with whole import paths
	frames         []Frame  // outside the libraries that wrap system calls
}

// matches reports whether the stack has what a pattern asks for. Its Function may be anywhere on the stack.
func (s *callStack) matches(pattern CallSite) bool {
	return (pattern.Stack == "" || pattern.Stack == s.hash) &&
		(pattern.Function == "" || slices.ContainsFunc(s.functions, func(name string) bool {
			before, found := strings.CutSuffix(name, pattern.Function)
			return found && (before == "" || strings.HasSuffix(before, "/") || strings.HasSuffix(before, "."))
		}))
}

// stackCache holds what all processes of a program have learned about its stacks.
type stackCache struct {
	frames sync.Map // *functab.Frame by return address
	stacks sync.Map // *callStack by a hash of its return addresses
}

// frame returns the frame of a return address, or nil if the number is none.
func (c *Code) frame(address uint64) *functab.Frame {
	if known, found := c.known.frames.Load(address); found {
		return known.(*functab.Frame)
	}
	table, _ := c.functions() // an empty table has no frames
	frame, found := table.Frame(address)
	if !found {
		return nil
	}
	c.known.frames.Store(address, &frame)
	return &frame
}

// Stack returns the frames of a site that the program has reached, from the innermost, without the standard library.
func (c *Code) Stack(site CallSite) (frames []Frame) {
	for _, known := range c.known.stacks.Range {
		if stack := known.(*callStack); stack.hash == site.Stack {
			return stack.frames
		}
	}
	return nil
}

// deepestCall limits the frames that tell call sites apart.
const deepestCall = 64

// stackOfRequest returns the stack of a system call, or nil if it cannot be read. It runs no code of the program, which
// would count as work and so change the run.
func (p *Process) stackOfRequest(r *request) *callStack {
	frames, key := make([]*functab.Frame, 0, deepestCall), uint64(0)
	for at := p.returnSlot(r); at != 0 && at+8 <= uint64(len(p.memory.data)) && len(frames) < deepestCall; {
		address := uint64(p.int64(at))
		frame := p.code.frame(address)
		if frame == nil || frame.Size == 0 {
			break
		}
		if len(frames) > 0 { // the first frame differs between a new call and a resumed one
			key = mix(key, address)
		}
		frames, at = append(frames, frame), at+frame.Size
	}
	if len(frames) < 2 {
		return nil
	}
	stack, found := p.code.known.stacks.Load(key)
	if !found {
		stack = newCallStack(frames[1:])
		p.code.known.stacks.Store(key, stack)
	}
	return stack.(*callStack)
}

// returnSlot returns where a system call's return address is, or 0. The request is a local variable of machineSyscall,
// whose frame begins with the import's argument: the request's address.
func (p *Process) returnSlot(r *request) uint64 {
	const largestFrame = 256
	for sp := r.address - 8; sp >= 8 && sp < r.address && r.address-sp < largestFrame; sp -= 8 {
		if uint64(p.int64(sp)) != r.address {
			continue
		}
		if f := p.code.frame(uint64(p.int64(sp - 8))); f != nil && strings.HasSuffix(f.Function, ".machineSyscall") {
			return sp - 8
		}
	}
	return 0
}

func newCallStack(frames []*functab.Frame) *callStack {
	s := &callStack{}
	hash := fnv.New32a()
	for _, f := range frames {
		fmt.Fprintln(hash, f.Function, f.Line, f.InlinedLine)
		name := withoutTypeArguments(f.Function)
		s.functions = append(s.functions, name)
		if strings.Contains(name, ".gowrap") { // the compiler's wrapper of a go statement
			continue
		}
		if len(s.frames) == 0 {
			s.function = path.Base(name)
		}
		if frame := (Frame{name, f.File, f.Line}); !frame.wrapsCalls() {
			s.frames = append(s.frames, frame)
		}
	}
	s.hash = fmt.Sprintf("%08x", hash.Sum32())
	return s
}
