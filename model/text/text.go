// Package text reads text files as people save them: in UTF-8, or in UTF-16 with a byte-order mark, with any line
// ending. Every file that a user may edit is read through it. It does not interpret the text.
package text

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Limits in bytes.
const (
	// MaxSize limits the files of ReadFile.
	MaxSize = 256 << 20
	// MaxLine limits the lines of Lines.
	MaxLine = 64 << 20
)

// ReadFile reads a file of at most MaxSize bytes and decodes it. Its errors name the file.
func ReadFile(path string) ([]byte, error) { return ReadAtMost(path, MaxSize) }

// Open opens a file, unless it has more than limit bytes. The limit must be whole MiB.
func Open(path string, limit int64) (*os.File, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if info, err := file.Stat(); err == nil && info.Size() > limit {
		return nil, errors.Join(tooLarge(path, limit), file.Close())
	}
	return file, nil
}

func tooLarge(path string, limit int64) error {
	return fmt.Errorf("%s: the file is too large; the limit is %d MiB", path, limit>>20)
}

// ReadAtMost is ReadFile with another limit, which must be whole MiB.
func ReadAtMost(path string, limit int64) ([]byte, error) {
	file, err := Open(path, limit)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	raw, err := io.ReadAll(io.LimitReader(file, limit+1)) // a pipe has no size
	if err != nil {
		return nil, err
	}
	if int64(len(raw)) > limit {
		return nil, tooLarge(path, limit)
	}
	decoded, err := Decode(raw)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return decoded, nil
}

// Decode returns raw as UTF-8 without a byte-order mark and with "\n" line endings. It detects UTF-16 by its mark.
// Other encodings are ambiguous and yield an error that names the line.
func Decode(raw []byte) ([]byte, error) {
	raw, _, err := transform.Bytes(unicode.BOMOverride(transform.Nop), raw)
	if err != nil {
		return nil, err
	}
	valid := utf8.Valid(raw) && bytes.IndexByte(raw, 0) < 0
	for number, line := 1, raw; !valid && len(line) > 0; number++ {
		var rest []byte
		line, rest, _ = bytes.Cut(line, []byte("\n"))
		for at := 0; at < len(line); {
			r, size := utf8.DecodeRune(line[at:])
			switch {
			case r == utf8.RuneError && size == 1:
				return nil, fmt.Errorf("line %d: byte 0x%02X is not valid UTF-8; save the file as UTF-8",
					number, line[at])
			case r == 0:
				return nil, fmt.Errorf("line %d contains a zero byte; save the file as text in UTF-8", number)
			}
			at += size
		}
		line = rest
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(raw, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n")), nil
}

// Lines reads text line by line, up to MaxLine bytes each. Create one with NewLines.
type Lines struct {
	reader *bufio.Reader
	end    byte
	number int
}

// NewLines returns the lines of a text in any encoding that Decode detects.
func NewLines(r io.Reader) *Lines {
	const size = 1 << 16
	reader := bufio.NewReaderSize(transform.NewReader(r, unicode.BOMOverride(transform.Nop)), size)
	if first, _ := reader.Peek(size); bytes.ContainsRune(first, '\r') && !bytes.ContainsRune(first, '\n') {
		return &Lines{reader: reader, end: '\r'}
	}
	return &Lines{reader: reader, end: '\n'}
}

// Next returns the next non-blank line, trimmed, and its number from 1. whole is false for a last line without a
// newline, which may be truncated. After the last line the error is io.EOF.
func (l *Lines) Next() (line []byte, number int, whole bool, err error) {
	for {
		line, err = l.read()
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, l.number + 1, false, err
		}
		l.number++
		whole = err == nil
		if line = bytes.TrimSpace(line); len(line) > 0 {
			return line, l.number, whole, nil
		}
		if !whole {
			return nil, l.number, false, io.EOF
		}
	}
}

// read returns the next line with its end.
func (l *Lines) read() (line []byte, err error) {
	for {
		part, err := l.reader.ReadSlice(l.end)
		if len(line)+len(part) > MaxLine {
			return nil, fmt.Errorf("the line is too long; the limit is %d MiB", MaxLine>>20)
		}
		if len(line)+len(part) > cap(line) {
			line = slices.Grow(line, max(len(line), len(part))) // append alone would copy a long line too often
		}
		line = append(line, part...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
}
