// Mapper does what its arguments say, in order, with a file that it has mapped for writing. With "record=STEPS" it
// writes to another file instead; see record.go.
package main

import (
	"bytes"
	"fmt"
	"log"
	"os"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// The file has two slots that are far apart.
const size, second = 1 << 30, 1 << 29

func main() {
	if steps, found := strings.CutPrefix(os.Args[1], "record="); found {
		fmt.Println(record(strings.Split(steps, ",")))
		time.Sleep(time.Hour)
	}
	f := must(os.OpenFile("/mapped", os.O_RDWR|os.O_CREATE, 0o644))
	must(0, f.Truncate(size))
	must(0, f.Sync())
	m := must(unix.Mmap(int(f.Fd()), 0, size, unix.PROT_READ|unix.PROT_WRITE, unix.MAP_SHARED))
	for _, step := range os.Args[1:] {
		switch verb, text, _ := strings.Cut(step, "="); verb {
		case "first":
			copy(m, text)
		case "second":
			copy(m[second:], text)
		case "erase":
			clear(m[:8])
		case "msync":
			fmt.Println("msync:", unix.Msync(m, unix.MS_SYNC))
		case "msync-first":
			must(0, unix.Msync(m[:4096], unix.MS_SYNC))
		case "async":
			must(0, unix.Msync(m, unix.MS_ASYNC))
		case "fsync":
			must(0, f.Sync())
		case "unmap":
			must(0, unix.Munmap(m))
		case "exit":
			os.Exit(0)
		case "wait":
			time.Sleep(time.Second)
		case "show":
			fmt.Printf("%s,%s\n", bytes.Trim(m[:8], "\x00"), bytes.Trim(m[second:][:8], "\x00"))
		case "outgrow":
			small := must(os.Create("/small"))
			sharing, how, _ := strings.Cut(text, ",")
			flags := map[string]int{"shared": unix.MAP_SHARED, "private": unix.MAP_PRIVATE}[sharing]
			must(unix.Mmap(int(small.Fd()), 0, 10<<30, unix.PROT_READ, flags))
			switch how {
			case "truncate":
				must(0, small.Truncate(1<<30))
			case "write":
				must(small.WriteAt([]byte{1}, 1<<30))
			case "allocate":
				must(0, unix.Fallocate(int(small.Fd()), 0, 1<<30, 1))
			}
		case "huge":
			fmt.Println(errorOf(unix.Mmap(-1, 0, 3<<30, unix.PROT_READ, unix.MAP_PRIVATE|unix.MAP_ANON)))
		case "ptrace":
			fmt.Println(syscall.PtraceAttach(1))
		case "goroutine": // it runs only the standard library
			go syscall.PtraceAttach(1)
		case "pid":
			fmt.Println(os.Getpid())
		case "zone":
			fmt.Println(time.Unix(0, 0))
		case "signal":
			must(0, syscall.Kill(os.Getpid(), unix.SignalNum(text)))
		}
	}
	time.Sleep(time.Hour)
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func errorOf[T any](_ T, err error) error { return err }
