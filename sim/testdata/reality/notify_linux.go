package main

import (
	"encoding/binary"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

func init() {
	programs["notify"] = notify
	programs["watch-config"] = watchConfig
	programs["watch-open-file"] = watchOpenFile
}

// notices decodes inotify's events. Cookies are numbered from 1.
func notices(b []byte) (all []string) {
	cookies := []uint32{0}
	for len(b) > 0 {
		var e unix.InotifyEvent
		must(binary.Decode(b, binary.LittleEndian, &e))
		if !slices.Contains(cookies, e.Cookie) {
			cookies = append(cookies, e.Cookie)
		}
		name := strings.TrimRight(string(b[unix.SizeofInotifyEvent:][:e.Len]), "\x00")
		all = append(all, fmt.Sprintf("%d:%#x:%s:%d:%d", e.Wd, e.Mask, name, e.Len, slices.Index(cookies, e.Cookie)))
		b = b[unix.SizeofInotifyEvent+e.Len:]
	}
	return all
}

// notify prints the events that each change causes.
func notify() {
	enter()
	fd := must(unix.InotifyInit1(unix.IN_NONBLOCK | unix.IN_CLOEXEC))
	watch := func(path string, mask uint32) string { return result(unix.InotifyAddWatch(fd, path, mask)) }
	buffer := make([]byte, 1<<20)
	read := func() []string {
		n, _ := unix.Read(fd, buffer)
		return notices(buffer[:max(n, 0)])
	}
	step := func(what string, results ...any) { say(what, results, read()) }
	// The order between the events of a removed file and of its directory depends on the kernel's version.
	removal := func(what string, err error) {
		all := read()
		slices.SortStableFunc(all, func(a, b string) int { return int(a[0]) - int(b[0]) })
		say(what, err, all)
	}
	const all = unix.IN_ALL_EVENTS
	step("watch", watch(".", all), watch(".", all), watch("nothing", all), watch(".", 0))
	step("create", os.WriteFile("file", []byte("x"), 0o644))
	step("watch a file", watch("file", all), watch("file", all|unix.IN_ONLYDIR), watch("file", all|unix.IN_MASK_CREATE))
	step("read", errorOf(os.ReadFile("file")))
	step("overwrite", os.WriteFile("file", []byte("y"), 0o644))
	step("truncate", os.Truncate("file", 5))
	step("mode", os.Chmod("file", 0o600))
	step("times", os.Chtimes("file", time.Now(), time.Now()))
	step("one time", os.Chtimes("file", time.Time{}, time.Now()))
	step("link", os.Link("file", "sixteen-letters."))
	removal("remove one name", os.Remove("sixteen-letters."))
	step("symbolic link", os.Symlink("file", "soft"), watch("soft", all))
	step("rename", os.Rename("file", "other"), os.Rename("other", "file"))
	step("folder", os.Mkdir("folder", 0o755), watch("folder", all))
	step("list", errorOf(os.ReadDir("folder")))
	step("move", os.Rename("file", "folder/file"), os.Rename("folder", "moved"))
	step("new version", os.WriteFile("new", nil, 0o644))
	step("replace", os.Rename("new", "moved/file"))
	step("watch again", watch("moved/file", unix.IN_ATTRIB), watch("moved/file", unix.IN_DELETE_SELF|unix.IN_MASK_ADD))
	const changes = unix.IN_CREATE | unix.IN_MODIFY | unix.IN_DELETE | unix.IN_DELETE_SELF
	step("fewer events", watch("moved", changes), watch(".", changes))
	f := must(os.OpenFile("moved/file", os.O_WRONLY, 0))
	step("repeated writes", errorOf(f.WriteString("a")), errorOf(f.WriteString("b")), f.Sync())
	removal("remove an open file", os.Remove("moved/file"))
	step("close it", f.Close())
	removal("remove a folder", os.Remove("moved"))
	step("once", watch(".", changes|unix.IN_ONESHOT), os.Mkdir("a", 0o755), os.Mkdir("b", 0o755))
	wd := uint32(must(unix.InotifyAddWatch(fd, ".", changes)))
	mustDo(os.Remove("a"))
	step("small buffer", must(unix.IoctlGetInt(fd, unix.TIOCINQ)), errorOf(unix.Read(fd, buffer[:20])))

	limit := must(strconv.Atoi(strings.TrimSpace(string(must(os.ReadFile("/proc/sys/fs/inotify/max_queued_events"))))))
	files := []*os.File{must(os.Create("x")), must(os.Create("y"))}
	buffer = make([]byte, (limit+10)*32)
	for i := range limit + 10 {
		must(files[i%2].WriteString("x"))
	}
	many := read()
	say("overflow", len(many)-limit, many[limit:])
	step("stop", result(unix.InotifyRmWatch(fd, wd)), result(unix.InotifyRmWatch(fd, wd)), os.Remove("b"))

	// fsnotify reads through the runtime's poller.
	watch(".", changes)
	polled := os.NewFile(uintptr(fd), "")
	time.AfterFunc(10*time.Millisecond, func() { os.Mkdir("late", 0o755) })
	say("wait", notices(buffer[:must(polled.Read(buffer))]))
	time.AfterFunc(10*time.Millisecond, func() { polled.Close() })
	say("closed meanwhile", errorOf(polled.Read(buffer)))
}

// watchConfig prints the events of /config, and after each batch the content of /config/file.
func watchConfig() {
	fd := must(unix.InotifyInit1(unix.IN_NONBLOCK))
	must(unix.InotifyAddWatch(fd, "/config", unix.IN_CREATE|unix.IN_MODIFY|unix.IN_MOVE|unix.IN_DELETE))
	polled, buffer := os.NewFile(uintptr(fd), ""), make([]byte, 4096)
	for {
		fmt.Println(notices(buffer[:must(polled.Read(buffer))]), quoted("/config/file"))
	}
}

// watchOpenFile watches a file that it keeps open. At each change it prints what the name and the descriptor lead to.
func watchOpenFile() {
	file, fd := must(os.Open("/config/file")), must(unix.InotifyInit1(unix.IN_NONBLOCK))
	must(unix.InotifyAddWatch(fd, "/config/file", unix.IN_MODIFY))
	polled, buffer := os.NewFile(uintptr(fd), ""), make([]byte, 4096)
	for {
		must(polled.Read(buffer))
		n, _ := file.ReadAt(buffer, 0)
		fmt.Println(quoted("/config/file"), string(buffer[:n]))
	}
}
