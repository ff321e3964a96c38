//go:build linux

package os

//graft:keep writeOriginal
func (f *File) write(b []byte) (n int, err error) {
	if f.stdoutOrErr {
		return f.writeOutput(b)
	}
	return f.writeOriginal(b)
}

// writeOutput shows the simulator, by its frame on the stack, that the goroutine is logging (sim/machine/frames.go).
//
//go:noinline
func (f *File) writeOutput(b []byte) (n int, err error) { return f.writeOriginal(b) }
