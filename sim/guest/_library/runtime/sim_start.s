#include "go_asm.h"
#include "textflag.h"

// _start starts the program, or resumes it if it has paused.
TEXT _rt0_wasm_wasip1(SB),NOSPLIT,$0
	MOVD $runtime·machine(SB), g
	I64Load machineWords_sp(g)
	I64Eqz
	If
		MOVD $runtime·wasmStack+(m0Stack__size-16)(SB), SP
		I32Const $0 // from the beginning of rt0_go
		Call runtime·rt0_go(SB)
		Drop
	Else
		MOVD machineWords_sp(g), SP
		MOVD machineWords_g(g), g
	End
	Call wasm_pc_f_loop(SB)
	Return

// func machinePause()
//
// machinePause unwinds the WebAssembly stack up to _start, which returns to the simulator. All state needed to resume
// is in linear memory: the Go stack, whose top word is our caller's resume address, and SP and g in machineWords.
TEXT runtime·machinePause(SB), NOSPLIT, $0-0
	MOVD $runtime·machine(SB), R0

	// SP as it will be when the epilogue has dropped our return address
	Get R0
	I32WrapI64
	Get SP
	I32Const $8
	I32Add
	I64ExtendI32U
	I64Store $machineWords_sp

	MOVD g, machineWords_g(R0)

	I32Const $1
	Set PAUSE
	RETUNWIND
