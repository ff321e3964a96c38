package main

import (
	"bytes"
	"fmt"
	"os"
	"syscall"
	"time"
	"unsafe"
)

// maps reads a file through memory that it is mapped to, while it changes.
func maps() {
	enter()
	page := os.Getpagesize()
	f := must(os.Create("mapped"))
	must(f.WriteString("first"))
	mustDo(f.Truncate(int64(3 * page)))
	m, err := syscall.Mmap(int(f.Fd()), 0, 3*page, syscall.PROT_READ, syscall.MAP_SHARED)
	say("map", len(m), cap(m), uintptr(unsafe.Pointer(&m[0]))%uintptr(page), err)
	second, err := syscall.Mmap(int(f.Fd()), int64(page), page, syscall.PROT_READ, syscall.MAP_SHARED)
	say("map its second page", len(second), err)
	see := func(what string) {
		say(what, fmt.Sprintf("%q %q", m[:8], m[page-2:page+4]), fmt.Sprintf("%q", second[:4]))
	}
	see("as mapped")
	must(f.WriteAt([]byte("FI"), 0))
	must(f.WriteAt([]byte("over"), int64(page-2)))
	see("written to")
	other := must(os.OpenFile("mapped", os.O_WRONLY|os.O_APPEND, 0))
	must(other.WriteString("at the end"))
	see("appended to")
	other.Close()
	mustDo(f.Truncate(int64(page + 1)))
	see("shorter")
	mustDo(f.Truncate(int64(3 * page)))
	see("longer again")
	f.Close()
	f = must(os.OpenFile("mapped", os.O_RDWR, 0))
	must(f.WriteString("reopened"))
	see("opened again")
	say("unmap", syscall.Munmap(m), syscall.Munmap(second))
	say("unmap twice", syscall.Munmap(m))

	private, err := syscall.Mmap(int(f.Fd()), 0, page, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE)
	say("map for oneself", err)
	copy(private, "mine")
	say("written there", fmt.Sprintf("%q", private[:8]),
		bytes.HasPrefix(must(os.ReadFile("mapped")), []byte("reopened")))
	say("unmap", syscall.Munmap(private))
	memory, err := syscall.Mmap(-1, 0, 100, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_ANON|syscall.MAP_PRIVATE)
	say("map no file", len(memory), err)
	say("unmap", syscall.Munmap(memory))
	f.Close()
	say("map nothing", errorOf(syscall.Mmap(0, 0, 0, syscall.PROT_READ, syscall.MAP_SHARED)))
	say("map a closed file", errorOf(syscall.Mmap(999, 0, page, syscall.PROT_READ, syscall.MAP_SHARED)))
	say("map from the middle of a page", errorOf(syscall.Mmap(0, 7, page, syscall.PROT_READ, syscall.MAP_SHARED)))
}

// locks has two that opened the same file wait for each other.
func locks() {
	enter()
	one, two := must(os.Create("locked")), must(os.Open("locked"))
	lock := func(who string, f *os.File, how int) { say(who, syscall.Flock(int(f.Fd()), how|syscall.LOCK_NB)) }
	lock("one locks", one, syscall.LOCK_EX)
	lock("one locks again", one, syscall.LOCK_EX)
	lock("two reads", two, syscall.LOCK_SH)
	lock("one reads", one, syscall.LOCK_SH)
	lock("two reads", two, syscall.LOCK_SH)
	lock("two locks", two, syscall.LOCK_EX)
	lock("one unlocks", one, syscall.LOCK_UN)
	lock("two locks", two, syscall.LOCK_EX)
	lock("two does nonsense", two, 64)
	go func() {
		time.Sleep(50 * time.Millisecond)
		two.Close()
	}()
	begin := time.Now()
	say("one waits", syscall.Flock(int(one.Fd()), syscall.LOCK_EX), time.Since(begin) > 40*time.Millisecond)
	say("lock a closed file", syscall.Flock(999, syscall.LOCK_EX))
}
