#include "go_asm.h"
#include "textflag.h"

// The function has a frame so that the assembler saves BP. Its callers restore R14 and X15.
TEXT ·switchTo(SB), NOSPLIT, $8-16
	MOVQ memory+0(FP), R15
	MOVQ code+8(FP), AX
	CALL AX
	RET

// Offsets in the kernel's ucontext.
#define SAVED_R15 96
#define SAVED_RIP 168
#define SAVED_FLAGS 176

#define CONTEXT(field) (field-context__size)(CX)

// handler has C's convention: the signal is in DI, its information in SI, and the ucontext in DX.
TEXT handler<>(SB), NOSPLIT|NOFRAME, $0
	MOVL DI, DI
	MOVQ SAVED_RIP(DX), AX
	MOVQ AX, CX
	SUBQ ·codeBegin(SB), CX
	CMPQ CX, ·codeSize(SB)
	JAE  former

	// A stub or a signal that another process has sent is left to Go.
	MOVQ SAVED_R15(DX), CX
	CMPQ AX, CONTEXT(context_interruptible)
	JB   former
	CMPL 8(SI), $0 // si_code
	JLE  former

	MOVQ DI, CONTEXT(context_signal)
	MOVQ AX, CONTEXT(context_interrupted)
	MOVQ SAVED_FLAGS(DX), AX
	MOVQ AX, CONTEXT(context_flags)
	MOVQ CONTEXT(context_interrupt), AX
	MOVQ AX, SAVED_RIP(DX)
	RET

former:
	LEAQ ·formerHandlers(SB), AX
	MOVQ (AX)(DI*8), AX
	JMP  AX

TEXT ·handlerAddress(SB), NOSPLIT, $0-8
	LEAQ handler<>(SB), AX
	MOVQ AX, ret+0(FP)
	RET
