package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
)

// ways are in what ways a file can be opened.
var ways = []int{
	os.O_RDONLY,
	os.O_RDWR,
	os.O_RDWR | os.O_CREATE,
	os.O_RDWR | os.O_CREATE | os.O_TRUNC,
	os.O_RDWR | os.O_CREATE | os.O_EXCL,
	os.O_RDWR | os.O_CREATE | os.O_APPEND,
	os.O_WRONLY | os.O_APPEND,
	os.O_WRONLY | os.O_CREATE | os.O_SYNC,
}

// changes does things with files in many random orders, each in a new folder: as many as the second argument says.
func changes() {
	for seed := range must(strconv.ParseUint(os.Args[2], 10, 64)) {
		enter()
		fmt.Println("order", seed)
		c := changer{Rand: rand.New(rand.NewPCG(seed, 0))}
		for range 100 {
			c.change()
		}
		for _, f := range c.open {
			f.Close()
		}
	}
}

// changer changes files of a few names, some of which are open, also more than once, or removed.
type changer struct {
	*rand.Rand
	open []*os.File
}

func (c *changer) name() string { return string(rune('a' + c.IntN(4))) }

// change does one thing and says what came of it.
func (c *changer) change() {
	if len(c.open) == 0 || c.IntN(3) == 0 {
		c.changeNames()
		return
	}
	which := c.IntN(len(c.open))
	f, offset, piece := c.open[which], int64(c.IntN(30)-2), []byte(strconv.Itoa(c.IntN(1e6)))
	about := fmt.Sprint("file ", which, " ", f.Name(), " ")
	switch what := c.IntN(20); {
	case what < 3:
		fmt.Println(about+"write", result(f.Write(piece)))
	case what < 5:
		if offset >= 0 {
			fmt.Println(about+"write at", offset, result(f.WriteAt(piece, offset)))
		}
	case what < 8:
		n, err := f.Read(piece)
		fmt.Printf("%sread %q %s\n", about, piece[:max(n, 0)], result(n, err))
	case what < 10:
		if offset >= 0 {
			n, err := f.ReadAt(piece, offset)
			fmt.Printf("%sread at %d %q %s\n", about, offset, piece[:max(n, 0)], result(n, err))
		}
	case what < 13:
		if stat, err := f.Stat(); err != nil || stat.IsDir() {
			return // where in a folder one can go, but to its beginning, is up to the file system
		}
		from := c.IntN(3)
		at, err := f.Seek(offset, from)
		fmt.Println(about+"seek", offset, from, result(int(at), err))
	case what < 15:
		fmt.Println(about+"truncate", offset, result(0, f.Truncate(offset)))
	case what < 17:
		stat, err := f.Stat()
		if err == nil && !stat.IsDir() {
			fmt.Println(about+"size", stat.Size())
		}
	case what < 18:
		fmt.Println(about+"sync", result(0, f.Sync()))
	case what < 19:
		if _, err := f.Seek(0, io.SeekStart); err == nil {
			names, err := f.Readdirnames(-1)
			slices.Sort(names)
			fmt.Println(about+"list", names, result(0, err))
			f.Seek(0, io.SeekStart) // or the next read might complain of where it stands
		}
	default:
		fmt.Println(about+"close", result(0, f.Close()))
		c.open = slices.Delete(c.open, which, which+1)
	}
}

func (c *changer) changeNames() {
	name, other := c.name(), c.name()
	switch what := c.IntN(16); {
	case what < 6:
		way := c.IntN(len(ways))
		f, err := os.OpenFile(name, ways[way], 0o644)
		fmt.Println("open", name, way, result(0, err))
		if err == nil {
			c.open = append(c.open, f)
		}
	case what < 8:
		fmt.Println("rename", name, other, result(0, os.Rename(name, other)))
	case what < 10:
		fmt.Println("remove", name, result(0, os.Remove(name)))
	case what < 11:
		fmt.Println("link", name, other, result(0, os.Link(name, other)))
	case what < 12:
		fmt.Println("symbolic link", name, other, result(0, os.Symlink(name, other)))
	case what < 13:
		fmt.Println("truncate", name, result(0, os.Truncate(name, int64(c.IntN(20)))))
	case what < 14:
		fmt.Println("make", name, result(0, os.Mkdir(name, 0o755)))
	default:
		var all []string
		for _, entry := range must(os.ReadDir(".")) {
			content, err := os.ReadFile(entry.Name())
			all = append(all, fmt.Sprintf("%s %v %q %s", entry.Name(), entry.Type(), content, result(0, err)))
		}
		fmt.Println(strings.Join(all, ", "))
	}
}

// offsets prints how each call affects an open file's offset and content.
func offsets() {
	enter()
	f := must(os.Create("a"))
	show := func(what string, err error) {
		content := must(io.ReadAll(io.NewSectionReader(f, 0, 100)))
		fmt.Printf("%s: %v, offset %d, %q\n", what, err, must(f.Seek(0, io.SeekCurrent)), content)
	}
	show("write", errorOf(f.WriteString("0123")))
	show("write at", errorOf(f.WriteAt([]byte("x"), 6)))
	show("append elsewhere", errorOf(must(os.OpenFile("a", os.O_WRONLY|os.O_APPEND, 0)).WriteString("y")))
	show("truncate below the offset", f.Truncate(2))
	show("write beyond the end", errorOf(f.WriteString("4")))
	mustDo(os.WriteFile("b", []byte("other"), 0o644))
	show("rename over it", os.Rename("b", "a"))
	show("write without a name", errorOf(f.WriteString("5")))
	f = must(os.Open("a"))
	show("unlink", os.Remove("a"))

	folder := must(os.Open("."))
	fmt.Println(folder.Readdirnames(-1))
	mustDo(os.WriteFile("c", nil, 0o644))
	must(folder.Seek(0, io.SeekStart))
	fmt.Println(folder.Readdirnames(-1))
}
