//go:build wasip1

package runtime

import (
	"internal/runtime/sys"
	"unsafe"
)

// Go's select shuffles its cases, sorts its channels by address, and locks them all twice. With one thread it needs no
// locks, and an order only if several cases are ready.

// selectgo runs a select. The compiler passes its sends and then its receives, and room for an order of them.
func selectgo(first *scase, room *uint16, _ *uintptr, sends, receives int, block bool) (chosen int, received bool) {
	machinePoll()
	cases := (*[1 << 16]scase)(unsafe.Pointer(first))[:sends+receives]
	bubble := getg().bubble
	// The subject is the types of the channels, which stay the same if the select moves to another function.
	subject, ready, onlyInBubble := uint64(subjectSelect), 0, bubble != nil
	for i := range cases {
		c := cases[i].c
		if c == nil {
			cases[i].elem = nil // nothing will be sent, so it need not stay alive
			continue
		}
		if c.bubble != bubble {
			if c.bubble != nil {
				fatal("select on synctest channel from outside bubble")
			}
			onlyInBubble = false
		}
		if c.timer != nil {
			c.timer.maybeRunChan(c)
		}
		subject += uint64(c.elemtype.Hash)
		if c.mayProceed(i < sends) {
			ready++
			chosen = i
		}
	}
	if random := machineDraw(subject); ready > 0 {
		order := (*[1 << 16]uint16)(unsafe.Pointer(room))[:1]
		if order[0] = uint16(chosen); ready > 1 {
			order = machineOrderCases(cases, order[:0], random)
		}
		for _, i := range order {
			switch k, isSend := &cases[i], int(i) < sends; {
			case !k.c.mayProceed(isSend):
			case isSend:
				if chansend(k.c, k.elem, false, sys.GetCallerPC()) {
					return int(i), false
				}
			default:
				if selected, received := chanrecv(k.c, k.elem, false); selected {
					return int(i), received
				}
			}
		}
	}
	if !block {
		return -1, false
	}

	reason := waitReasonSelect
	if onlyInBubble {
		reason = waitReasonSynctestSelect
	}
	began := machineJoinQueues(cases, sends)
	gopark(nil, nil, reason, traceBlockSelect, 1)
	KeepAlive(first) // the collector does not follow the sudogs' pointers into the stack
	chosen, succeeded, wokenAt := machineLeaveQueues(sends)
	if chosen < sends && !succeeded {
		panic(plainError("send on closed channel"))
	}
	if wokenAt > 0 {
		blockevent(wokenAt-began, 1)
	}
	return chosen, chosen >= sends && succeeded
}

// mayProceed reports whether a send or a receive may not have to wait. It still has to if the only goroutines on the
// other side are selects that have already been woken.
func (c *hchan) mayProceed(isSend bool) bool {
	if isSend {
		return c.recvq.first != nil || c.qcount < c.dataqsiz || c.closed != 0
	}
	return c.sendq.first != nil || c.qcount > 0 || c.closed != 0
}

// machineOrderCases appends the indices of the cases that have a channel, in a random order.
func machineOrderCases(cases []scase, order []uint16, random uint64) []uint16 {
	for i := range cases {
		if cases[i].c != nil {
			order = order[:len(order)+1]
			place := machineBelow(machineMix(random, uint64(len(order))), uint32(len(order)))
			order[len(order)-1] = order[place]
			order[place] = uint16(i)
		}
	}
	return order
}

// machineJoinQueues adds the goroutine to the queue of each case. A sudog's ticket is the index of its case. The result
// is the time for the profile of blocking, or 0 if that is off.
func machineJoinQueues(cases []scase, sends int) (now int64) {
	var timed int64
	if blockprofilerate > 0 {
		now, timed = cputicks(), -1
	}
	gp := getg()
	gp.param = nil
	for i := range cases {
		c := cases[i].c
		if c == nil {
			continue
		}
		queue := c.queueOf(i < sends)
		if s := queue.last; s != nil && s.g == gp {
			// Cases that repeat an operation share a place in its queue, and each has the same chance of it.
			if s.waiters++; machineBelow(machineDraw(subjectRepeatedCase), uint32(s.waiters)) == 0 {
				s.ticket = uint32(i)
				s.elem.set(cases[i].elem)
			}
			continue
		}
		s := acquireSudog()
		s.g, s.isSelect, s.ticket, s.waiters, s.releasetime = gp, true, uint32(i), 1, timed
		s.c.set(c)
		// No call may come between these two, because a stack that moves adjusts only the sudogs in that list.
		s.waitlink, gp.waiting = gp.waiting, s
		s.elem.set(cases[i].elem)
		queue.enqueue(s)
		if c.timer != nil {
			blockTimerChan(c)
		}
	}
	return now
}

// machineLeaveQueues undoes machineJoinQueues, and returns the case that has woken the goroutine. succeeded is false if
// its channel was closed.
func machineLeaveQueues(sends int) (chosen int, succeeded bool, wokenAt int64) {
	gp := getg()
	woken := (*sudog)(gp.param)
	chosen, succeeded, wokenAt = int(woken.ticket), woken.success, woken.releasetime
	gp.param = nil
	gp.selectDone.Store(0)
	for s := gp.waiting; s != nil; s = gp.waiting {
		c := s.c.get()
		if c.timer != nil {
			unblockTimerChan(c)
		}
		if s != woken {
			c.queueOf(int(s.ticket) < sends).dequeueSudoG(s)
		}
		gp.waiting, s.waitlink, s.isSelect = s.waitlink, nil, false
		s.elem.set(nil)
		s.c.set(nil)
		releaseSudog(s)
	}
	return chosen, succeeded, wokenAt
}

func (c *hchan) queueOf(isSend bool) *waitq {
	if isSend {
		return &c.sendq
	}
	return &c.recvq
}

// freeSudogs is a list by next.
var freeSudogs *sudog

//graft:begin machineTrimSudogs clearpools

// machineTrimSudogs leaves a collection all free sudogs but as many as Go keeps for a processor.
func machineTrimSudogs() {
	link := &freeSudogs
	for kept := 0; *link != nil && kept < len(p{}.sudogbuf); kept++ {
		link = &(*link).next
	}
	*link = nil
}

func acquireSudog() *sudog {
	s := freeSudogs
	if s == nil {
		m0.locks++ // a collection would acquire semaphores, and so sudogs
		s = new(sudog)
		m0.locks--
	}
	freeSudogs, s.next = s.next, nil
	return s
}

func releaseSudog(s *sudog) { s.next, freeSudogs = freeSudogs, s }
