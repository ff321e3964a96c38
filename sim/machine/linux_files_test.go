package machine

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/disk"
	"muster/sim/random"
)

// fileCaller makes system calls in a process without a program.
type fileCaller struct {
	*Process
	numbers map[string]int
}

func newFileCaller(t *testing.T) fileCaller {
	c := fileCaller{bareProcess(t), map[string]int{}}
	c.self, c.memory.limit, c.words = newSelf(0), 1<<30, pageSize/2
	for field := range strings.FieldsSeq(linuxNumbers) {
		digits, name, _ := strings.Cut(field, ":")
		c.numbers[name], _ = strconv.Atoi(digits)
	}
	return c
}

// call makes a call, and resumes it at once if it sleeps. Arguments are integers, or strings that it stores in the
// memory.
func (c fileCaller) call(name string, arguments ...any) (result int64, err errno) {
	var r request
	for i, argument := range arguments {
		switch a := argument.(type) {
		case int:
			r.arguments[i] = uint64(a)
		case int64:
			r.arguments[i] = uint64(a)
		case string:
			r.arguments[i] = uint64(1024 * (i + 1))
			copy(c.memory.data[r.arguments[i]:], a+"\x00")
		}
	}
	defer func() {
		if cause := recover(); cause != nil {
			if outside, _ := cause.(error); !errors.As(outside, new(fault)) {
				panic(fmt.Sprintf("%s %q: %v", name, arguments, cause))
			}
			err = efault
		}
	}()
	for r.next = nextSleep; r.next == nextSleep; c.DiskChanged() {
		r.next = 0
		result, err = linuxCalls()[c.numbers[name]](c.Process, &r)
	}
	return result, err
}

// TestNoFileCallBreaksTheSimulator makes calls whose arguments mostly have the right kind, so that they get far.
func TestNoFileCallBreaksTheSimulator(t *testing.T) {
	// d is a descriptor, p a path, o flags of openat, f other flags, n a number and b a buffer.
	calls := strings.Fields(`
		openat:dpon openat:dpon openat:dpon close:d dup:d read:dbn write:dbn pread64:dbnn pwrite64:dbnn preadv:dbnn
		pwritev:dbnn preadv2:dbnnnf lseek:dnf fstat:db newfstatat:dpbf statx:dpfnb statfs:pb fstatfs:db
		getdents64:dbn mkdirat:dpn mknodat:dpn unlinkat:dpf renameat2:dpdpf linkat:dpdpf symlinkat:pdp
		renameat:dpdp
		readlinkat:dpbn utimensat:dpbf ftruncate:dn truncate:pn fallocate:dfnn fsync:d sync: syncfs:d flock:df
		fcntl:dfb getcwd:bn chdir:p fchdir:d fchmod:dn fchmodat:dpn fchown:dnn faccessat2:dpff
		copy_file_range:dfdfnf inotify_init1:f inotify_add_watch:dpn inotify_rm_watch:df pipe2:bf getxattr:p`)
	paths := strings.Split(`,.,..,/,a,b,a/,a/b,a/..,../a,/dev,/dev/a,/dev/zero,/dev/full,/dev/stdin,/dev/stdout,/dev/fd/4,`+
		`/dev/fd/5/a,/dev/fd/6,/dev/fd,/dev/shm/a,/dev/assertions,/proc,/proc/self,/proc/self/cwd,/proc/self/cwd/..,`+
		`/proc/1000/task/1000,/proc/self/exe,stat,/proc/stat,/etc,/etc/passwd,/bin,/bin/program`, ",")
	opens := []int{1, 2, 2, openCreate, openCreate, openExclusive, openTruncate, 0o2000, 0o10000, openDirect,
		openDirectory,
		openNoFollow, openPath, openUnnamed | openDirectory}
	flags := []int{0, 0, 0, 0, 0, 1, 2, 3, 4, 5, 6, 8, 16, 36, 37, atNoFollow, 0x200, atFollow, atEmptyPath}
	numbers := []int{0, 1, 16, 512, 0o700, 0o777, 0xfff, 5000, 1 << 32, 1<<63 - 1, -1, -1 << 63}
	succeeded := map[string]bool{}
	for seed := range uint64(200) {
		c, choices := newFileCaller(t), rand.New(rand.NewPCG(seed, 0))
		c.kernel.Disk.SetMode(disk.ModeOf(seed))
		c.kernel.Disk.Reseed(random.New(seed).Stream("disk"))
		pick := func(from []int) int { return from[choices.IntN(len(from))] }
		for range 500 {
			name, kinds, _ := strings.Cut(calls[choices.IntN(len(calls))], ":")
			var arguments []any
			for _, kind := range kinds {
				arguments = append(arguments, map[rune]any{
					'd': pick([]int{atWorkingDirectory, atWorkingDirectory, 4, 5, choices.IntN(12)}),
					'p': paths[choices.IntN(1+choices.IntN(len(paths)))],
					'o': pick(opens) | opens[choices.IntN(len(opens))], 'f': pick(flags),
					'n': pick(numbers), 'b': strings.Repeat("\x00", pick([]int{0, 64, 64, 64})),
				}[kind])
			}
			if slices.Contains(arguments, any(1<<32)) && strings.Contains(name, "truncate") {
				continue // such a file's table of blocks is large
			}
			_, err := c.call(name, arguments...)
			require.True(t, err == ok || linuxErrnos[err] != 0, "%s: error %d", name, err)
			succeeded[name] = succeeded[name] || err == ok
		}
		stream := random.New(seed).Stream("crash")
		c.kernel.Disk.Crash(disk.AnyTail, &stream)
	}
	for _, name := range []string{
		"pwrite64", "renameat", "renameat2", "linkat", "fallocate", "getdents64", "inotify_add_watch",
	} {
		require.True(t, succeeded[name], name)
	}
}

func TestStatfsReflectsTheCapacity(t *testing.T) {
	c := newFileCaller(t)
	fd, _ := c.call("openat", atWorkingDirectory, "log", openCreate|openWriteOnly, 0o600)
	_, err := c.call("fallocate", fd, 0, 0, 56*blockSize)
	require.Equal(t, ok, err)
	_, err = c.call("fallocate", fd, 0, 0, 257*blockSize)
	require.Equal(t, enospc, err)
	const at = 8192
	c.call("fstatfs", fd, at)
	require.Equal(t, []int64{blockSize, 256, 200, 200},
		[]int64{c.int64(at + 8), c.int64(at + 16), c.int64(at + 24), c.int64(at + 32)})
}

func TestWhichCallsMakeDataDurable(t *testing.T) {
	for name, durable := range map[string]bool{
		"fsync": true, "fdatasync": true, "sync": true, "syncfs": true, "sync_file_range": false, "fadvise64": false,
	} {
		c := newFileCaller(t)
		fd, _ := c.call("openat", atWorkingDirectory, "log", openCreate|openWriteOnly, 0o600)
		c.call("write", fd, "data", 4)
		_, err := c.call(name, fd, 0, 0, 4)
		require.Equal(t, ok, err, name)
		c.kernel.Disk.Crash(disk.LoseTail, nil)
		content, _ := c.kernel.Disk.ReadFile("log")
		require.Equal(t, durable, string(content) == "data", name)
	}
}

func TestFileReadsAndWritesDoNotAllocate(t *testing.T) {
	c := newFileCaller(t)
	fd, _ := c.call("openat", atWorkingDirectory, "log", openCreate|openReadWrite, 0o600)
	for _, name := range []string{"pwrite64", "pread64"} {
		call, r := linuxCalls()[c.numbers[name]], &request{arguments: [6]uint64{uint64(fd), 8192, 100}}
		require.Zero(t, testing.AllocsPerRun(10, func() { call(c.Process, r) }), name)
	}
}

func TestOnlyAHugeTruncationIsDurableAtOnce(t *testing.T) {
	for before, want := range map[int64]int64{2 << 30: 20, 1 << 20: 1 << 20} {
		c := newFileCaller(t)
		fd, _ := c.call("openat", -100, "/file", 0o102, 0o644)
		inode := c.get(int32(fd)).inode
		c.call("ftruncate", fd, before)
		c.call("fsync", fd)
		_, err := c.call("ftruncate", fd, 20)
		require.Equal(t, ok, err)
		c.kernel.Disk.Crash(disk.LoseTail, nil)
		after, _ := c.kernel.Disk.Stat(inode)
		require.Equal(t, want, after.Size)
	}
}
