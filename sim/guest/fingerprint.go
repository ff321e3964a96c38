package guest

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"hash"
	"os"
	"strconv"
	"time"

	"golang.org/x/sys/unix"
)

// stamp is the metadata of a file or folder that changes with its content. Unlike the time of modification, the time of
// the last status change cannot be set back.
type stamp struct {
	Inode             uint64
	Size              int64
	Modified, Changed int64 // in nanoseconds since 1970
}

// stampOf follows symlinks. It returns the zero stamp for a file that does not exist.
func stampOf(file string) stamp {
	var s unix.Stat_t
	if unix.Stat(file, &s) != nil {
		return stamp{}
	}
	return stampFrom(&s)
}

func stampFrom(s *unix.Stat_t) stamp { return stamp{s.Ino, s.Size, s.Mtim.Nano(), s.Ctim.Nano()} }

// settled reports whether any change after a time must give another stamp. File systems round times to the kernel's
// tick, or to a second or two.
func (s stamp) settled(at time.Time) bool {
	tick := 20 * time.Millisecond
	if s.Changed%int64(time.Second) == 0 {
		tick = 2 * time.Second
	}
	return time.Unix(0, s.Changed).Add(tick).Before(at)
}

func (s stamp) writeTo(h hash.Hash, file string) {
	line := append(make([]byte, 0, len(file)+80), file...)
	for _, n := range [...]int64{int64(s.Inode), s.Size, s.Modified, s.Changed} {
		line = strconv.AppendInt(append(line, 0), n, 16)
	}
	h.Write(append(line, '\n'))
}

// fingerprint hashes files and folders, to find out later whether they have changed.
type fingerprint struct {
	hash.Hash
	// touches hashes the stamps of the files that were read. It also changes with an edit that was undone.
	touches hash.Hash

	start     time.Time
	unsettled bool
}

func newFingerprint(start time.Time) *fingerprint {
	return &fingerprint{Hash: sha256.New(), touches: sha256.New(), start: start}
}

// stamp adds a file or folder by its stamp. That suits files that are numerous or large, and rarely change.
func (f *fingerprint) stamp(file string) {
	s := stampOf(file)
	s.writeTo(f, file)
	f.unsettled = f.unsettled || !s.settled(f.start)
}

// read adds a file by its type and content. It need not exist, nor be a regular file.
func (f *fingerprint) read(file string) {
	stampOf(file).writeTo(f.touches, file)
	info, err := os.Lstat(file)
	if err == nil && info.Mode().Type() == os.ModeSymlink {
		fmt.Fprint(f, "link ")
		info, err = os.Stat(file)
	}
	var content []byte
	if err == nil && info.Mode().IsRegular() {
		content, err = os.ReadFile(file)
	}
	fmt.Fprintln(f, err, err == nil && info.Mode().IsRegular())
	hashFile(f, file, content)
}

// sum returns the hash, or "" if a stamp is too recent to show the next change.
func (f *fingerprint) sum() string {
	if f.unsettled {
		return ""
	}
	return hex.EncodeToString(f.Sum(nil))
}
