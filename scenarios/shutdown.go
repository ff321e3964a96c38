package scenarios

import "muster/checker"

// IsCleanShutdown reports whether a program that was asked to end has done so without crashing. reason is as for
// [Recorder.Exited].
func IsCleanShutdown(reason string) bool { return checker.Exit{Reason: reason}.Complies() }
