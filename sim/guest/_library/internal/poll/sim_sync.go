//go:build wasip1

package poll

// machine_sync_time asks the simulator how long the next sync of fd takes, in nanoseconds.
//
//go:wasmimport sim sync_time
func machine_sync_time(fd int32) int64

// machineSleep is implemented in package runtime.
func machineSleep(ns int64)

// Fsync blocks the calling goroutine for as long as the disk takes to sync.
//
//graft:keep fsyncAtOnce
func (fd *FD) Fsync() error {
	if err := fd.incref(); err != nil {
		return err
	}
	defer fd.decref()
	if ns := machine_sync_time(int32(fd.Sysfd)); ns > 0 {
		machineSleep(ns)
	}
	return fd.fsyncAtOnce()
}
