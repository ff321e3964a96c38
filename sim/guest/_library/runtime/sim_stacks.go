//go:build wasip1

package runtime

// machine_frame passes the next frame of a stack to the simulator, from the innermost on.
//
//go:wasmimport schedule frame
//go:noescape
func machine_frame(function, file string, line int32)

// machine_goroutine reports the goroutine whose frames were just passed, followed by the frame that started it. still
// is true if it has not run since the last report.
//
//go:wasmimport schedule goroutine
//go:noescape
func machine_goroutine(goroutine uint64, state string, waited int64, leaked, still bool)

// machine_inspected reports that an inspection has finished.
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
		machinePassFrame(pc)
	}
}

// machinePassFrame passes the frame of a return address to the simulator, and reports whether there is one.
func machinePassFrame(pc uintptr) bool {
	f := findfunc(pc)
	if f.valid() {
		inlined, frame := newInlineUnwinder(f, max(pc-1, f.entry()))
		file, line := inlined.fileLine(frame)
		machine_frame(inlined.srcFunc(frame).name(), file, int32(line))
	}
	return f.valid()
}

// reported marks the waitsince of a goroutine. The scheduler clears that field when the goroutine runs.
const reported = -1

// The values of machineWords.inspect.
const (
	inspectStuck = iota + 1
	inspectAll
)

// machineInspectStuck reports the goroutines that have leaked or wait for a lock.
func machineInspectStuck() {
	goroutineLeakGC()
	machineInspect(inspectStuck)
}

func machineInspect(selected int64) {
	mp := acquirem()
	forEachGRace(func(gp *g) {
		status := readgstatus(gp)
		isLeaked, isWaiting := status == _Gleaked, status == _Gwaiting
		isSelected := selected == inspectAll || gp.waitreason.isMutexWait()
		isWanted := isWaiting && isSelected
		if !isLeaked && !isWanted {
			return
		}
		if isSystemGoroutine(gp, false) {
			return
		}
		if machineStack(gp); !machinePassFrame(gp.gopc) {
			machine_frame("", "", 0)
		}
		state := gp.waitreason.String()
		if state == "" {
			state = gStatusStrings[status]
		}
		machine_goroutine(gp.goid, state, machine.mono-gp.waitsince, isLeaked, gp.waitsince == reported)
		gp.waitsince = reported
	})
	releasem(mp)
	machine_inspected()
}
