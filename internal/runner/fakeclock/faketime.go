package fakeclock

import (
	"fmt"
	"os"
	"path/filepath"
	"time"
)

// FakeTimeLibrary returns the path of the thread-safe libfaketime, or "" if it is not installed.
func FakeTimeLibrary() string {
	folders := []string{"/usr/lib/*/faketime", "/usr/lib*/faketime", "/usr/local/lib/faketime", "/usr/lib*"}
	for _, folder := range folders {
		if found, _ := filepath.Glob(filepath.Join(folder, "libfaketimeMT.so.1")); len(found) > 0 {
			return found[0]
		}
	}
	return ""
}

// ForJava returns a clock for programs under libfaketime, which is at library. It creates the file.
func ForJava(file, library string) (*Clock, error) {
	return newClock(&fakeTime{file: file, library: library})
}

// fakeTime is the file from which libfaketime reads the skew whenever the program asks for the time.
type fakeTime struct {
	file, library string
	// written is the skew in the file.
	written time.Duration
}

func (f *fakeTime) Environment() []string {
	return []string{
		"LD_PRELOAD=" + f.library, "FAKETIME_TIMESTAMP_FILE=" + f.file, "FAKETIME_NO_CACHE=1",
		"FAKETIME_DONT_FAKE_MONOTONIC=1",
		"FAKETIME_FORCE_MONOTONIC_FIX=0", // with that fix, Java's timed waits return at once
	}
}

func (f *fakeTime) change(s *state, edit func(now int64) error) error {
	if err := edit(nanotime()); err != nil {
		return err
	}
	return f.write(s.Skew())
}

func (f *fakeTime) refresh(s *state) error {
	if skew := s.Skew(); skew != f.written {
		return f.write(skew)
	}
	return nil
}

func (f *fakeTime) write(skew time.Duration) error {
	f.written = skew
	draft := f.file + ".new" // a reader must never see a part of the file
	if err := os.WriteFile(draft, fmt.Appendf(nil, "%+.3f\n", skew.Seconds()), 0o666); err != nil {
		return err
	}
	return os.Rename(draft, f.file)
}

func (*fakeTime) IsRead() bool { return true }
func (*fakeTime) Close() error { return nil }
