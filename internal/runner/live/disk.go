package live

import (
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"muster/internal/runner/execution"
	"muster/model/seeded"
)

// disk is a node's private tmpfs, which can be filled. The zero value means that the node has none.
type disk struct {
	folder string
	// reason is why mounting failed, or empty.
	reason string
}

// diskSize is more than any scenario's node needs.
const diskSize = "256m"

// mountDisks mounts a disk for each node, if that is permitted.
func mountDisks(scratch string, names []string) map[string]disk {
	disks := map[string]disk{}
	for _, name := range names {
		d := disk{folder: filepath.Join(scratch, name)}
		err := os.MkdirAll(d.folder, 0o777)
		if err == nil {
			err = mount(d.folder)
		}
		if err != nil {
			d.reason = err.Error()
		}
		disks[name] = d
	}
	return disks
}

// filler returns the file that fills a disk.
func (d disk) filler() string { return filepath.Join(d.folder, "filler") }

// fill fills the disk until room bytes are free.
func (d disk) fill(room int64) error {
	if d.folder == "" || d.reason != "" {
		return fmt.Errorf("%w: filling a disk requires mounting one, which is not permitted here: %s",
			execution.ErrUnsupported, d.reason)
	}
	file, err := os.Create(d.filler()) // truncates an earlier filler before free space is measured
	if err != nil {
		return err
	}
	defer file.Close()
	return leave(room, file)
}

// empty undoes fill.
func (d disk) empty() error {
	if d.folder == "" {
		return nil // filler would be a path in the working directory
	}
	if err := os.Remove(d.filler()); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// close unmounts the disk.
func (d disk) close() error {
	if d.reason != "" {
		return nil
	}
	if err := unmount(d.folder); err != nil {
		return fmt.Errorf("unmounting %s: %w", d.folder, err)
	}
	return nil
}

// rot flips random bits in the files below a folder, and returns how many it flipped.
func rot(folder, prefix string, bits int, seed uint64) (int, error) {
	var paths []string
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		info, err := entry.Info()
		if err == nil && info.Size() > 0 && strings.HasPrefix(path, filepath.Clean(folder)+"/"+prefix) {
			paths = append(paths, path)
		}
		return err
	})
	if err != nil || len(paths) == 0 {
		return 0, err
	}
	random := rand.New(rand.NewPCG(seed, uint64(bits)))
	for turned := range bits {
		if err := flipBit(seeded.Pick(random, paths...), random); err != nil {
			return turned, err
		}
	}
	return bits, nil
}

func flipBit(path string, random *rand.Rand) error {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return err
	}
	at := random.Int64N(info.Size())
	one := make([]byte, 1)
	if _, err := file.ReadAt(one, at); err != nil {
		return err
	}
	one[0] ^= 1 << random.IntN(8)
	_, err = file.WriteAt(one, at)
	return err
}
