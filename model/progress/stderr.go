package progress

import (
	"fmt"
	"io"
	"os"
	"slices"
	"sync"
	"syscall"
)

// Stderr returns where a line of progress is seen at once. go test holds back what a test prints until its package
// has ended, so there that is the go command's own standard error or, without /proc, the terminal.
var Stderr = sync.OnceValue(func() io.Writer {
	if !slices.Contains(os.Args, "-test.paniconexit0") { // go test always passes it
		return os.Stderr
	}
	path := fmt.Sprintf("/proc/%d/fd/2", os.Getppid())
	if info, err := os.Stat(path); err != nil || info.Mode().IsRegular() { // two writers would overwrite a file
		path = "/dev/tty"
	}
	if file, err := os.OpenFile(path, os.O_WRONLY|syscall.O_NONBLOCK, 0); err == nil {
		return file
	}
	return os.Stderr
})
