package jit

// stubs holds the addresses of the code that a translation's functions share.
type stubs struct {
	// resume is called by the host. It restores the registers, and returns on the guest's stack. exit does the reverse.
	resume, exit uintptr
	// interrupt is an exit that also saves what an instruction may depend on. After the host has pushed the flags and
	// the interrupted address, restore undoes it.
	interrupt, restore uintptr
	// unwind returns 1 from the innermost call that catches.
	unwind  uintptr
	done    uintptr
	traps   [trapKinds]uintptr
	element [entries]uintptr // the table's entries until their functions have been translated
	// bulk copies and fills memory. All code from there on can be interrupted.
	bulk [2]uintptr
}

// makeStubs generates the stubs at the start of a translation's code.
func (t *translation) makeStubs() error {
	a, s := &t.module.generator.assembler, &t.stubs
	a.reset(0)
	type stub struct {
		address *uintptr
		label   label
	}
	var all []stub
	begin := func(address *uintptr) label {
		all = append(all, stub{address, a.here()})
		return all[len(all)-1].label
	}
	saved := func(r register) operand { return inContext(registersAt + 8*int32(r)) }
	vectors := func(opcode uint32) {
		for r := range register(len(context{}.vectors)) {
			a.op(4, opcode, r, inContext(vectorsAt+16*int32(r)))
		}
	}

	begin(&s.resume)
	a.move(8, inContext(hostSPAt), in(rsp))
	for r := range memoryBase {
		a.move(8, in(r), saved(r))
	}
	a.op(4, vectorXor, zeroVector, in(zeroVector))
	a.bytes(ret)

	begin(&s.restore)
	vectors(vectorLoad)
	a.bytes(popFlags, ret)

	begin(&s.interrupt)
	vectors(vectorStore)
	exit := begin(&s.exit)
	for r := range memoryBase {
		a.move(8, saved(r), in(r))
	}
	a.move(8, in(rsp), inContext(hostSPAt))
	a.bytes(ret)

	leave := func(kind reason, index int) {
		a.constant(rax, kind.with(index))
		a.jump(always, exit)
	}
	begin(&s.done)
	leave(doneExit, 0)
	var traps [trapKinds]label
	for kind := range s.traps {
		traps[kind] = begin(&s.traps[kind])
		leave(trappedExit, kind)
	}
	for e := range s.element {
		begin(&s.element[e])
		a.move(4, in(rdx), in(rax))
		leave(elementExit, e)
	}

	// It jumps, because the processor would predict a return to the innermost caller.
	begin(&s.unwind)
	a.move(8, in(rsp), inContext(handlerAt))
	a.move(8, in(rcx), at(rsp, -8))
	a.apply(8, add, in(rcx), number(normalReturn))
	a.constant(rax, 1)
	a.op(4, indirect, extJump, in(rcx))

	for i := range s.bulk {
		begin(&s.bulk[i])
		bulk{a, i == 0}.generate(traps[outOfBounds])
	}

	p, err := a.link(&t.code.hot, &t.code.cold)
	if err != nil {
		return err
	}
	for _, stub := range all {
		*stub.address = a.address(stub.label, p)
	}
	nameCode(p.hot, []byte("stubs"))
	return nil
}
