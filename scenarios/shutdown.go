package scenarios

import "muster/checker/history"

// IsCleanShutdown reports whether a program that was asked to end has done so without crashing. reason is as for
// [Recorder.Exited].
func IsCleanShutdown(reason string) bool { return history.Exit{Reason: reason}.Complies() }
