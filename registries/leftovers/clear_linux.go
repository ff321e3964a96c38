package leftovers

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// clear kills the marked processes, and removes the mark's networks and mounts. It returns what it found, and
// whether it has spared a daemon.
func (m *Mark) clear() (found []string, spared bool, err error) {
	processes, spared, err := m.kill()
	if processes > 0 {
		found = append(found, fmt.Sprintf("processes (%d)", processes))
	}
	if err != nil {
		return found, spared, err
	}
	if spaces := RemoveNetwork(m.Name); spaces > 0 {
		found = append(found, fmt.Sprintf("network namespaces (%d)", spaces))
	}
	return found, spared, m.unmount()
}

// killTimeout is how long a killed process may take to exit.
const killTimeout = 10 * time.Second

// kill kills all marked processes but shared daemons, waits until they are gone, and returns their number.
func (m *Mark) kill() (_ int, spared bool, _ error) {
	killed := map[string]bool{}
	for limit := time.Now().Add(killTimeout); ; time.Sleep(killTimeout / 1000) {
		paths, err := filepath.Glob("/proc/[0-9]*")
		if err != nil {
			return len(killed), spared, err
		}
		left := 0
		for _, path := range paths {
			signalled, daemon := m.killOne(filepath.Base(path))
			spared = spared || daemon
			if signalled {
				killed[path] = true
				left++
			}
		}
		if left == 0 {
			return len(killed), spared, nil
		}
		if time.Now().After(limit) {
			return len(killed), spared, fmt.Errorf("%d processes did not exit after SIGKILL", left)
		}
	}
}

// killOne kills a process if it has the mark, unless it is a shared daemon. It takes a handle first, so that the pid
// cannot be reused in between.
func (m *Mark) killOne(number string) (signalled, daemon bool) {
	id, err := strconv.Atoi(number)
	if err != nil {
		return false, false
	}
	process, err := os.FindProcess(id)
	if err != nil {
		return false, false
	}
	defer process.Release()
	environment := environmentOf(id)
	if !slices.Contains(environment, m.Environment()) {
		return false, false
	}
	if m.isSharedDaemon(id, environment) {
		return false, true
	}
	return process.Signal(syscall.SIGKILL) == nil, false
}

// environmentOf returns a process's environment. That reads as empty while the process is in execve, so it waits for
// the end of that call.
func environmentOf(id int) []string {
	for limit := time.Now().Add(time.Second); ; time.Sleep(time.Millisecond) {
		loading := isLoading(id)
		if environment := listOf(id, "environ"); environment[0] != "" || time.Now().After(limit) {
			return environment
		}
		// The call may also have begun and ended during the read.
		if !loading && !isLoading(id) {
			return listOf(id, "environ")
		}
	}
}

// isLoading reports whether a process of this user has a program, but no place for its environment yet.
func isLoading(id int) bool {
	if _, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", id)); err != nil {
		return false
	}
	const environmentEnd = 51 // the field of proc_pid_stat(5); the second is the name, in parentheses
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", id))
	fields := strings.Fields(string(stat[bytes.LastIndexByte(stat, ')')+1:]))
	return len(fields) > environmentEnd-3 && fields[environmentEnd-3] == "0"
}

// listOf returns a process's arguments or environment. It is empty if the process has exited or is another user's.
func listOf(id int, file string) []string {
	content, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", id, file))
	return strings.Split(string(content), "\x00")
}

// RemoveNetwork removes the network namespaces and interfaces of a mark, and returns the number of namespaces. It
// removes interfaces by name, since the kernel frees a deleted namespace's interfaces only later.
func RemoveNetwork(mark string) int {
	if len(mark) != nameLength { // a shorter prefix could match unrelated networks
		return 0
	}
	interfaces, _ := os.ReadFile("/proc/thread-self/net/dev") // sysfs may show another network namespace
	for line := range strings.Lines(string(interfaces)) {
		if name, _, _ := strings.Cut(strings.TrimSpace(line), ":"); strings.HasPrefix(name, mark) {
			_ = ip("link", "del", name) // it may have been removed with its veth peer
		}
	}
	spaces := named("/run/netns", mark)
	for _, path := range spaces {
		_ = ip("netns", "del", filepath.Base(path))
	}
	return len(spaces)
}

// named returns the paths in a folder whose names begin with mark.
func named(folder, mark string) []string {
	entries, _ := os.ReadDir(folder) // the folder may not exist
	var paths []string
	for _, entry := range entries {
		if strings.HasPrefix(entry.Name(), mark) {
			paths = append(paths, filepath.Join(folder, entry.Name()))
		}
	}
	return paths
}

// ip runs iproute2's command in its own process group, so that Ctrl-C does not interrupt it.
func ip(arguments ...string) error {
	command := exec.Command("ip", arguments...)
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	return command.Run()
}

// unmount unmounts the subfolders of the mark's folder.
func (m *Mark) unmount() error {
	var failed []error
	for _, path := range named(m.Folder, "") {
		if !isMountPoint(path) {
			continue
		}
		err := unix.Unmount(path, unix.MNT_DETACH|unix.UMOUNT_NOFOLLOW)
		// Nothing is mounted there, or this user may not mount anything.
		if !errors.Is(err, unix.EINVAL) && !errors.Is(err, unix.EPERM) {
			failed = append(failed, err)
		}
	}
	return errors.Join(failed...)
}

// isMountPoint reports whether a path is on another device than its folder. Most commands mount nothing, and must not
// call umount, for which a seccomp filter may kill them.
func isMountPoint(path string) bool {
	var own, parent unix.Stat_t
	return unix.Lstat(path, &own) == nil && unix.Lstat(filepath.Dir(path), &parent) == nil && own.Dev != parent.Dev
}
