//go:build wasip1

package runtime

import "unsafe"

// machineSleep sleeps by the machine's clock, for a delay or a slow system call. A bubble of testing/synctest still
// counts the goroutine as running, so its clock does not advance and synctest.Wait waits.
func machineSleep(ns int64) {
	if ns <= 0 {
		return
	}
	gp := getg()
	if gp.pause == nil {
		gp.pause = new(timer)
		gp.pause.init(goroutineReady, gp)
		machineOwns(unsafe.Pointer(gp.pause))
	}
	bubble, timer := gp.bubble, gp.timer
	gp.bubble, gp.timer = nil, gp.pause
	timeSleep(ns)
	gp.bubble, gp.timer = bubble, timer
}
