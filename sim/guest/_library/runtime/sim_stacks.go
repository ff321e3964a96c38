//go:build wasip1

package runtime

// machine_frame passes the next frame of a stack to the simulator, from the innermost on.
//
//go:wasmimport schedule frame
//go:noescape
func machine_frame(function, file string, line int32)

// machine_blocked reports the goroutine whose frames were just passed. still is true if it has not run since the last
// report.
//
//go:wasmimport schedule blocked
//go:noescape
func machine_blocked(goroutine uint64, reason string, leaked, still bool)

// machine_inspected reports that machineInspect has finished.
//
//go:wasmimport schedule inspected
func machine_inspected()

// stackPCs is static, because an allocation would change when the program collects garbage.
var stackPCs [64]uintptr

// machineStack passes a goroutine's stack to the simulator. The caller must not be preemptible.
func machineStack(gp *g) {
	var n int
	if gp == getg() {
		n = callers(1, stackPCs[:])
	} else {
		n = gcallers(gp, 0, stackPCs[:])
	}
	for _, pc := range stackPCs[:n] {
		if f := findfunc(pc); f.valid() {
			inlined, frame := newInlineUnwinder(f, max(pc-1, f.entry()))
			file, line := inlined.fileLine(frame)
			machine_frame(inlined.srcFunc(frame).name(), file, int32(line))
		}
	}
}

// reported marks the waitsince of a goroutine. The scheduler clears that field when the goroutine runs.
const reported = -1

// machineInspect reports the goroutines that have leaked or wait for a lock.
func machineInspect() {
	goroutineLeakGC()
	mp := acquirem()
	forEachGRace(func(gp *g) {
		status := readgstatus(gp)
		leaked := status == _Gleaked
		if (leaked || status == _Gwaiting && gp.waitreason.isMutexWait()) && !isSystemGoroutine(gp, false) {
			machineStack(gp)
			machine_blocked(gp.goid, gp.waitreason.String(), leaked, gp.waitsince == reported)
			gp.waitsince = reported
		}
	})
	releasem(mp)
	machine_inspected()
}
