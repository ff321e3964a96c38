package disk_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/sim/disk"
	"muster/sim/random"
)

// begin starts a sync and returns the function that ends it.
func (m machine) begin(i disk.Inode) func() {
	id, err := m.BeginSync(i, 0, disk.WholeFile)
	require.Equal(m.t, disk.OK, err)
	return func() { require.Equal(m.t, disk.OK, m.EndSync(id)) }
}

// durable creates a file that survives in every mode.
func (m machine) durable(path, content string) disk.Inode {
	require.Equal(m.t, disk.OK, m.WriteFile(path, []byte(content), 1))
	return m.open(path, 0)
}

func TestWhatASyncCovers(t *testing.T) {
	a, b, zeros := strings.Repeat("a", page), strings.Repeat("b", page), strings.Repeat("\x00", page)
	for _, test := range []struct {
		name         string
		does         func(m machine)
		ext4, strict []string // strict is nil if it is the same
	}{
		{"not a write during it", func(m machine) {
			i := m.durable("log", "")
			m.append(i, "before;")
			end := m.begin(i)
			m.append(i, "during;")
			end()
		}, []string{"log=before;"}, nil},
		{"nothing before it ends", func(m machine) {
			i := m.durable("log", "")
			m.append(i, "before;")
			m.begin(i)
		}, []string{"log="}, nil},
		{"an older sync that ends later undoes nothing", func(m machine) {
			i := m.durable("log", "")
			m.append(i, "1")
			older := m.begin(i)
			m.append(i, "2")
			newer := m.begin(i)
			m.append(i, "3")
			newer()
			older()
		}, []string{"log=12"}, nil},
		{"a failed one loses only what it tried to write", func(m machine) {
			i := m.durable("log", "")
			m.append(i, a)
			id, _ := m.BeginSync(i, 0, disk.WholeFile)
			m.append(i, b)
			m.FailOnce(0, disk.EIO)
			require.Equal(m.t, disk.EIO, m.EndSync(id))
			m.sync(i)
		}, []string{"log=" + zeros + b}, nil},
		{"O_SYNC writes its own pages", func(m machine) {
			i := m.durable("log", "")
			m.append(i, a+b)
			require.Equal(m.t, disk.OK, m.SyncRange(i, page, page))
		}, []string{"log=" + zeros + b}, nil},
		{"a sync after O_SYNC writes the others", func(m machine) {
			i := m.durable("log", "")
			m.append(i, a+b)
			require.Equal(m.t, disk.OK, m.SyncRange(i, page, page))
			m.sync(i)
		}, []string{"log=" + a + b}, nil},
		{"not a name that changes during it", func(m machine) {
			m.Close(m.write("early", ""))
			end := m.begin(disk.Root)
			m.write("late", "")
			m.unlink("early")
			end()
		}, []string{"early="}, nil},
		{"a new file's name on ext4 only", func(m machine) { m.sync(m.write("log", "x")) },
			[]string{"log=x"}, []string{}},
		{"a new directory's name on ext4 only", func(m machine) {
			m.mkdir("data")
			m.sync(m.write("data/log", "x"))
			m.syncDirectory("data")
		}, []string{"data/", "data/log=x"}, []string{}},
		{"a new directory with its parent", func(m machine) {
			m.mkdir("data")
			m.sync(m.write("data/log", "x"))
			m.syncDirectory("data")
			m.syncDirectory("/")
		}, []string{"data/", "data/log=x"}, nil},
		{"a rename on ext4 only", func(m machine) {
			i := m.durable("old", "x")
			m.rename("old", "new")
			m.sync(i)
		}, []string{"new=x"}, []string{"old=x"}},
		{"another file's rename and removal on ext4 only", func(m machine) {
			m.durable("before", "x")
			m.durable("removed", "y")
			log := m.durable("log", "")
			m.rename("before", "renamed")
			m.unlink("removed")
			m.append(log, "z")
			m.begin(log)()
		}, []string{"log=z", "renamed=x"}, []string{"before=x", "removed=y", "log=z"}},
		{"a file that replaced another on ext4 only", func(m machine) {
			m.durable("old", "y")
			i := m.write("new", "x")
			m.rename("new", "old")
			m.append(i, "later")
			m.syncDirectory("/")
		}, []string{"old=x"}, []string{"old="}},
		{"not a renamed file that replaced none", func(m machine) {
			m.write("new", "x")
			m.rename("new", "other")
			m.syncDirectory("/")
		}, []string{"other="}, nil},
		{"SyncAllNames writes earlier names and no content", func(m machine) {
			m.mkdir("data")
			m.sync(m.write("data/log", "x"))
			m.write("data/unsynced", "y")
			m.SyncAllNames()
			m.write("late", "z")
		}, []string{"data/", "data/log=x", "data/unsynced="}, nil},
		{"a move into a new directory loses no file", func(m machine) {
			m.durable("log", "x")
			m.mkdir("data")
			m.rename("log", "data/log")
			m.syncDirectory("data")
		}, []string{"data/", "data/log=x"}, nil},
	} {
		for _, mode := range []disk.Mode{disk.Ext4, disk.Strict} {
			t.Run(test.name+"/"+mode.String(), func(t *testing.T) {
				m := machine{disk.New(disk.Options{Mode: mode}), t}
				test.does(m)
				m.crash()
				want := test.ext4
				if mode == disk.Strict && test.strict != nil {
					want = test.strict
				}
				require.Equal(t, want, tree(t, m.Disk))
			})
		}
	}
}

func TestWhatAnyTailLeaves(t *testing.T) {
	a, b, zeros := strings.Repeat("a", page), strings.Repeat("b", page), strings.Repeat("\x00", page)
	for _, test := range []struct {
		name string
		does func(m machine)
		some []string
		only bool // nothing else is possible
	}{
		{"a synced file renamed over another", func(m machine) {
			m.Close(m.durable("a", "old"))
			m.sync(m.write("b", "new"))
			m.rename("b", "a")
		}, []string{"a=old", "a=new"}, true},
		{"an unsynced one", func(m machine) {
			m.Close(m.durable("a", "old"))
			m.write("b", "new")
			m.rename("b", "a")
		}, []string{"a=old", "a=new", "a=", "a=n"}, false},
		{"removals in any order", func(m machine) {
			m.Close(m.durable("a", "1"))
			m.Close(m.durable("b", "2"))
			m.unlink("a")
			m.unlink("b")
		}, []string{"", "a=1", "b=2", "a=1 b=2"}, true},
		{"pages in any order", func(m machine) { m.append(m.durable("a", ""), a+b) },
			[]string{"a=", "a=" + a + b, "a=" + a + zeros, "a=" + zeros + b}, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			m := machine{disk.New(disk.Options{Mode: disk.Strict}), t}
			test.does(m)
			var seen []string
			unseen := func(outcome string) bool { return !slices.Contains(seen, outcome) }
			for seed := uint64(0); seed < 300 || seed < 10_000 && slices.ContainsFunc(test.some, unseen); seed++ {
				crashed, stream := m.Clone(), random.New(seed).Stream("crash")
				crashed.Crash(disk.AnyTail, &stream)
				seen = append(seen, strings.Join(tree(t, crashed), " "))
			}
			require.Subset(t, seen, test.some)
			if test.only {
				require.Subset(t, test.some, seen)
			}
		})
	}
}

// A sync that takes time leaves what one without time would have left at its beginning. Overlapping syncs and crashes
// of any kind leave a disk that works, and on which syncing everything keeps everything.
func TestRandomSyncsThatTakeTime(t *testing.T) {
	for seed := range uint64(60) {
		choices, stream := rand.New(rand.NewPCG(seed, 2)), random.New(seed).Stream("crash")
		m := machine{disk.New(disk.Options{Mode: disk.ModeOf(seed)}), t}
		path := func() string {
			return "/" + []string{"", "", "a/", "b/", "a/b/"}[choices.IntN(5)] + string(rune('a'+choices.IntN(3)))
		}
		change := func(replaces bool) { // many of these fail, which changes nothing
			switch choices.IntN(9) {
			case 0:
				m.Mkdir(disk.Root, path(), 1)
			case 1:
				m.Unlink(disk.Root, path(), 1)
			case 2:
				m.Rmdir(disk.Root, path(), 1)
			case 3, 4:
				to := path()
				if !replaces {
					m.Unlink(disk.Root, to, 1)
				}
				m.Rename(disk.Root, path(), disk.Root, to, 1)
			case 5:
				m.Link(disk.Root, path(), false, disk.Root, path(), 1)
			default:
				if i, err := m.Open(disk.Root, path(), disk.Create, true, 1); err == disk.OK {
					m.Truncate(i, choices.Int64N(9000), 1)
					m.WriteAt(i, []byte(strings.Repeat(path(), 700)), choices.Int64N(9000), 1)
					m.Close(i)
				}
			}
		}
		pick := func() disk.Inode {
			if stat, err := m.StatPath(disk.Root, path(), false); err == disk.OK {
				return stat.Inode
			}
			return disk.Root
		}
		left := func(d *disk.Disk) []string {
			d = d.Clone()
			d.Crash(disk.LoseTail, &stream)
			return short(tree(t, d))
		}
		for range 20 {
			i, atOnce := pick(), m.Clone()
			require.Equal(t, disk.OK, atOnce.Sync(i))
			end := m.begin(i)
			for range 6 {
				change(m.Mode() == disk.Strict) // on ext4, such a rename writes the file itself
			}
			end()
			require.Equal(t, left(atOnce), left(m.Disk), "seed %d", seed)

			var ends []func()
			for range 12 {
				change(true)
				if at := choices.IntN(3); at < len(ends) {
					ends[at]()
					ends = slices.Delete(ends, at, at+1)
				} else {
					ends = append(ends, m.begin(pick()))
				}
			}
			if choices.IntN(3) == 0 {
				m.Crash(disk.AnyTail, &stream)
				require.Equal(t, short(tree(t, m.Disk)), left(m.Disk), "seed %d: all that remains is durable", seed)
				continue
			}
			synced := machine{m.Clone(), t}
			synced.syncDirectory("/")
			for _, line := range tree(t, m.Disk) {
				name, _, _ := strings.Cut(line, "=")
				synced.sync(synced.open(name, 0))
			}
			require.Equal(t, short(tree(t, m.Disk)), left(synced.Disk), "seed %d", seed)
			for _, end := range ends {
				end()
			}
		}
	}
}

func TestAVolumeIsDurableOnceItIsCreated(t *testing.T) {
	for _, mode := range []disk.Mode{disk.Ext4, disk.Strict} {
		d := disk.New(disk.Options{Mode: mode, Volume: "data"})
		require.Equal(t, disk.OK, d.Mkdir(disk.Root, "/early", 0))
		earlier, _ := d.BeginSync(disk.Root, 0, disk.WholeFile)
		for _, path := range []string{"/other", "/data", "/data/data"} {
			require.Equal(t, disk.OK, d.Mkdir(disk.Root, path, 0))
		}
		require.Equal(t, disk.OK, d.EndSync(earlier))
		d.Crash(disk.LoseTail, nil)
		for path, want := range map[string]disk.Errno{
			"/data": disk.OK, "/data/data": disk.ENOENT, "/other": disk.ENOENT,
		} {
			_, errno := d.StatPath(disk.Root, path, true)
			require.Equal(t, want, errno, "%s on %s", path, mode)
		}
	}
}

func TestOnACommonDiskASyncCoversACreationButNoRename(t *testing.T) {
	for _, takesTime := range []bool{false, true} {
		m := machine{disk.New(disk.Options{Mode: disk.Common}), t}
		m.durable("state", "old")
		m.mkdir("data")
		log := m.write("data/log", "x")
		m.write("data/other", "y")
		state := m.write("state.tmp", "new")
		m.sync(state)
		m.rename("state.tmp", "state")
		for _, file := range []disk.Inode{log, state} {
			if takesTime {
				m.begin(file)()
			} else {
				m.sync(file)
			}
		}
		m.crash()
		require.ElementsMatch(t, []string{"state=old", "state.tmp=new", "data/", "data/log=x"}, tree(t, m.Disk))
	}
}
