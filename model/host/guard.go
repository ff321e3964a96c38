package host

import (
	"errors"
	"os/exec"
	"strconv"
	"syscall"
)

// This file starts programs that cannot outlive this process, even if it is killed.

// StartGuarded starts a program, and a shell that kills the program's process group when release is called, or when
// this process ends in any way. The program must lead its group, by Setpgid or Setsid. After an error it does not run.
func StartGuarded(program *exec.Cmd) (release func(), _ error) {
	if err := program.Start(); err != nil {
		return nil, err
	}
	group := program.Process.Pid
	shell := exec.Command("/bin/sh", "-c", `read -r line; kill -s KILL -- "-$0"`, strconv.Itoa(group))
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true} // a signal to this process's group must not reach it
	input, err := shell.StdinPipe()
	if err == nil {
		err = shell.Start()
	}
	if err != nil {
		return nil, errors.Join(err, syscall.Kill(-group, syscall.SIGKILL), program.Wait())
	}
	return func() {
		input.Close()
		_ = shell.Wait() // kill fails if the group is gone
	}, nil
}
