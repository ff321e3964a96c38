package terminal

import (
	"io"
	"os"
	"sync"
	"unicode/utf8"

	"github.com/mattn/go-isatty"

	"muster/model/words"
)

// Writer passes on what is written to it as words.Visible. It does so for files and pipes too, since they end up on
// terminals. It is safe for concurrent use.
type Writer struct {
	mutex sync.Mutex
	to    io.Writer
	// partial is the beginning of a character whose end has not been written yet.
	partial string
}

// NewWriter returns a Writer. Call Flush after the last write.
func NewWriter(to io.Writer) *Writer { return &Writer{to: to} }

func (w *Writer) Write(written []byte) (int, error) {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	text := w.partial + string(written)
	whole := len(text)
	for at := max(0, len(text)-utf8.UTFMax+1); at < whole; at++ {
		if !utf8.FullRuneInString(text[at:]) {
			whole = at
		}
	}
	w.partial = text[whole:]
	if _, err := w.to.Write([]byte(words.Visible(text[:whole]))); err != nil {
		return 0, err
	}
	return len(written), nil
}

// Flush writes a character that was never completed.
func (w *Writer) Flush() {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.partial != "" {
		_, _ = w.to.Write([]byte(words.Visible(w.partial))) // there is nowhere to report a failed write
		w.partial = ""
	}
}

// Unwrap returns the destination.
func (w *Writer) Unwrap() io.Writer { return w.to }

// Is reports whether w leads to a terminal.
func Is(w io.Writer) bool { return Screen(w) != nil }

// Screen returns the terminal that w leads to, or nil. It is for muster's own colours and cursor movements: nothing
// that is written to it is escaped, so the caller must pass all other text through words.Visible.
func Screen(w io.Writer) *os.File {
	switch w := w.(type) {
	case interface{ Unwrap() io.Writer }:
		return Screen(w.Unwrap())
	case *os.File:
		if isatty.IsTerminal(w.Fd()) {
			return w
		}
	}
	return nil
}
