//go:build wasip1

package net

import (
	"os"
	"runtime"
	"syscall"
	"time"
)

// sim_sock_option sets one of the options below.
//
//go:wasmimport sim sock_option
func sim_sock_option(fd int32, option uint32, value int64) uint32

const (
	simKeepAliveOn = iota
	simKeepAliveIdle
	simKeepAliveInterval
	simKeepAliveCount
	simLinger // in seconds; negative: off
	simReadBuffer
	simWriteBuffer
	simNoDelay // nothing is ever delayed
)

func simSetOption(fd *netFD, option uint32, value int64) (err error) {
	closed := fd.pfd.RawControl(func(sysfd uintptr) {
		err = simError("setsockopt", sim_sock_option(int32(sysfd), option, value))
	})
	runtime.KeepAlive(fd)
	if closed != nil {
		return closed
	}
	return err
}

func setReadBuffer(fd *netFD, bytes int) error {
	return simSetOption(fd, simReadBuffer, int64(bytes))
}

func setWriteBuffer(fd *netFD, bytes int) error {
	return simSetOption(fd, simWriteBuffer, int64(bytes))
}

func setKeepAlive(fd *netFD, keepalive bool) error {
	return simSetOption(fd, simKeepAliveOn, simBool(keepalive))
}

func setLinger(fd *netFD, sec int) error {
	return simSetOption(fd, simLinger, int64(sec))
}

func simBool(b bool) int64 {
	if b {
		return 1
	}
	return 0
}

func setNoDelay(fd *netFD, noDelay bool) error {
	return simSetOption(fd, simNoDelay, simBool(noDelay))
}

// For keep-alive settings, 0 means the default and a negative value means no change, as on other systems.

func setKeepAliveIdle(fd *netFD, d time.Duration) error {
	if d == 0 {
		d = defaultTCPKeepAliveIdle
	} else if d < 0 {
		return nil
	}
	return simSetOption(fd, simKeepAliveIdle, int64(d))
}

func setKeepAliveInterval(fd *netFD, d time.Duration) error {
	if d == 0 {
		d = defaultTCPKeepAliveInterval
	} else if d < 0 {
		return nil
	}
	return simSetOption(fd, simKeepAliveInterval, int64(d))
}

func setKeepAliveCount(fd *netFD, n int) error {
	if n == 0 {
		n = defaultTCPKeepAliveCount
	} else if n < 0 {
		return nil
	}
	if n > 127 {
		return os.NewSyscallError("setsockopt", syscall.EINVAL)
	}
	return simSetOption(fd, simKeepAliveCount, int64(n))
}
