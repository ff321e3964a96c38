package scenarios

import (
	"muster/model/run"
)

// Crash cuts the power of machines. Unsynced data is lost.
func Crash(roles ...Role) Fault { return Fault{Kind: run.KindCrash, On: roles} }

// TornCrash is like Crash, but it comes during a write, of which a part survives.
func TornCrash(roles ...Role) Fault { return Fault{Kind: run.KindTornCrash, On: roles} }

// Kill ends the program on machines, as SIGKILL does.
func Kill(roles ...Role) Fault { return Fault{Kind: run.KindKill, On: roles} }

// Terminate asks the program on machines to shut down, as SIGTERM does.
func Terminate(roles ...Role) Fault { return Fault{Kind: run.KindTerminate, On: roles} }

// WipeDisk kills the program on machines, if it runs, and deletes what it has written to its data folder.
func WipeDisk(roles ...Role) Fault { return Fault{Kind: run.KindWipeDisk, On: roles} }

// BackUpDisk copies the data folders of machines, for RestoreDisk.
func BackUpDisk(roles ...Role) Fault { return Fault{Kind: run.KindBackUpDisk, On: roles} }

// RestoreDisk kills the program on machines, if it runs, and replaces each data folder by its latest backup.
func RestoreDisk(roles ...Role) Fault { return Fault{Kind: run.KindRestoreDisk, On: roles} }

// Restart boots machines again.
func Restart(roles ...Role) Fault { return Fault{Kind: run.KindRestart, On: roles} }

// Move reboots machines with new addresses and their old disks.
func Move(roles ...Role) Fault { return Fault{Kind: run.KindMove, On: roles} }

// Upgrade boots machines again with the next build of the program.
func Upgrade(roles ...Role) Fault { return Fault{Kind: run.KindUpgrade, On: roles} }

// Pause suspends machines, as SIGSTOP does.
func Pause(roles ...Role) Fault { return Fault{Kind: run.KindPause, On: roles} }

// SlowCPU leaves a machine's program a share of the processor.
func SlowCPU(role Role, share float64) Fault {
	return Fault{Kind: run.KindSlowCPU, On: []Role{role}, Parameters: Parameters{Share: share}}
}

// Resume undoes Pause and SlowCPU.
func Resume(roles ...Role) Fault { return Fault{Kind: run.KindResume, On: roles} }
