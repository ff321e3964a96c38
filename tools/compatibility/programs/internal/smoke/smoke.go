// Package smoke has what all smoke tests share.
//
// A smoke test is an ordinary program. It prints to standard output what it observes, without anything that differs
// between computers or runs, such as ports, times and absolute paths. It exits with 1 at an unexpected error.
package smoke

import (
	"fmt"
	"hash/crc32"
	"log"
	"math/rand/v2"
	"os"
	"time"
)

// Patience bounds each wait. It is generous, because a native run may share its computer.
const Patience = time.Minute

// Run runs a test in a new temporary folder, which it leaves to the caller of the program to remove.
func Run(test func()) {
	Check(os.Chdir(Must(os.MkdirTemp("", "smoke"))))
	test()
}

// Check ends the program if err is not nil.
func Check(err error) { exitOn(err) }

// Must returns value, or ends the program if err is not nil.
func Must[T any](value T, err error) T {
	exitOn(err)
	return value
}

// exitOn reports an error with the position of the call of this package.
func exitOn(err error) {
	if err != nil {
		_ = log.New(os.Stderr, "", log.Lshortfile).Output(3, err.Error())
		os.Exit(1)
	}
}

// Receive returns the next value of a channel, or ends the program if none comes.
func Receive[T any](c <-chan T) (value T) {
	select {
	case value = <-c:
	case <-time.After(Patience):
		exitOn(fmt.Errorf("received nothing within %v", Patience))
	}
	return value
}

// Await polls until a condition holds, or ends the program if it never does.
func Await(holds func() bool) {
	for start := time.Now(); !holds(); time.Sleep(10 * time.Millisecond) {
		if time.Since(start) > Patience {
			exitOn(fmt.Errorf("the condition did not hold within %v", Patience))
		}
	}
}

// Bytes returns incompressible data that depends only on its arguments.
func Bytes(seed, size int) []byte {
	random := rand.NewPCG(uint64(seed), 0)
	data := make([]byte, size)
	for i := range data {
		data[i] = byte(random.Uint64())
	}
	return data
}

// Digest describes data by its size and checksum.
func Digest(data []byte) string {
	return fmt.Sprintf("%d bytes, CRC %08x", len(data), crc32.ChecksumIEEE(data))
}

// Mode returns a file's type and permissions.
func Mode(name string) os.FileMode {
	info, err := os.Stat(name)
	exitOn(err)
	return info.Mode()
}
