package live

import (
	"os/exec"
	"strconv"
	"syscall"
)

// guard starts a process that kills a process group when release is called, or when muster ends in any way. A
// program that prints nothing would not notice that muster has been killed.
func guard(group int) (release func(), _ error) {
	command := exec.Command("/bin/sh", "-c", `read -r line; kill -s KILL -- "-$0"`, strconv.Itoa(group))
	command.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	input, err := command.StdinPipe()
	if err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	return func() {
		input.Close()
		_ = command.Wait() // kill fails if the group is gone
	}, nil
}
