package text

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
)

// encoded returns a text in UTF-16, with a byte-order mark.
func encoded(t *testing.T, text string, order unicode.Endianness) string {
	written, err := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
	require.NoError(t, err)
	return written
}

func TestHoweverItIsSaved(t *testing.T) {
	const want = "{\"claim\": \"größer\"}\n\nund 日本\n"
	saved := map[string]string{
		"as it is": want, "a byte-order mark": "\uFEFF" + want, "Windows": strings.ReplaceAll(want, "\n", "\r\n"),
		"an old Macintosh": strings.ReplaceAll(want, "\n", "\r"),
		"Notepad":          "\uFEFF" + strings.ReplaceAll(want, "\n", "\r\n"),
		"UTF-16":           encoded(t, want, unicode.LittleEndian),
		"UTF-16BE":         encoded(t, want, unicode.BigEndian),
	}
	for name, raw := range saved {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "own.txt")
			require.NoError(t, os.WriteFile(path, []byte(raw), 0o666))
			decoded, err := ReadFile(path)
			require.NoError(t, err)
			require.Equal(t, want, string(decoded))
		})
	}
	for _, short := range []string{"", "a", "\uFEFF"} {
		decoded, err := Decode([]byte(short))
		require.NoError(t, err)
		require.Equal(t, strings.TrimPrefix(short, "\uFEFF"), string(decoded))
	}
}

func TestInvalidText(t *testing.T) {
	for raw, want := range map[string]string{
		"one\ngr\xF6\xDFer\n":     "line 2: byte 0xF6 is not valid UTF-8; save the file as UTF-8",
		"one\ntwo\nthree\x00four": "line 3 contains a zero byte; save the file as text in UTF-8",
		"o\x00n\x00e\x00":         "line 1 contains a zero byte; save the file as text in UTF-8",
	} {
		_, err := Decode([]byte(raw))
		require.EqualError(t, err, want)
	}
}

func TestLines(t *testing.T) {
	for name, raw := range map[string]string{
		"plain": "one\n\ntwo\nthr", "marked": "\uFEFFone\n\ntwo\nthr", "Windows": "one\r\n  \r\ntwo\r\nthr",
		"old Mac": "one\r\rtwo\rthr", "UTF-16": encoded(t, "one\r\n\r\ntwo\r\nthr", unicode.LittleEndian),
	} {
		t.Run(name, func(t *testing.T) {
			lines := NewLines(strings.NewReader(raw))
			for _, want := range []struct {
				text   string
				number int
				whole  bool
			}{{"one", 1, true}, {"two", 3, true}, {"thr", 4, false}} {
				line, number, whole, err := lines.Next()
				require.NoError(t, err)
				require.Equal(t, want.text, string(line))
				require.Equal(t, want.number, number)
				require.Equal(t, want.whole, whole)
			}
			_, _, _, err := lines.Next()
			require.True(t, errors.Is(err, io.EOF))
		})
	}
}

func TestLimits(t *testing.T) {
	path := filepath.Join(t.TempDir(), "own.txt")
	require.NoError(t, os.WriteFile(path, []byte(strings.Repeat("a", 1<<20)), 0o666))
	_, err := ReadAtMost(path, 1<<20)
	require.NoError(t, err)

	require.NoError(t, os.Truncate(path, 1<<30))
	_, err = ReadFile(path)
	require.EqualError(t, err, path+": the file is too large; the limit is 256 MiB")

	_, err = ReadAtMost("/dev/zero", 1<<20)
	require.ErrorContains(t, err, "the limit is 1 MiB")

	file, err := os.Open(path)
	require.NoError(t, err)
	defer file.Close()
	_, _, _, err = NewLines(file).Next()
	require.EqualError(t, err, "the line is too long; the limit is 64 MiB")
}
