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
	"golang.org/x/text/encoding/unicode/utf32"
)

// encoded returns a text in UTF-16 or UTF-32.
func encoded(t *testing.T, text string, wide, big, marked bool) string {
	bom16, bom32 := unicode.IgnoreBOM, utf32.IgnoreBOM
	if marked {
		bom16, bom32 = unicode.UseBOM, utf32.UseBOM
	}
	endian16, endian32 := unicode.LittleEndian, utf32.LittleEndian
	if big {
		endian16, endian32 = unicode.BigEndian, utf32.BigEndian
	}
	var written string
	var err error
	if wide {
		written, err = utf32.UTF32(endian32, bom32).NewEncoder().String(text)
	} else {
		written, err = unicode.UTF16(endian16, bom16).NewEncoder().String(text)
	}
	require.NoError(t, err)
	return written
}

func TestHoweverItIsSaved(t *testing.T) {
	const want = "{\"claim\": \"größer\"}\n\nund 日本\n"
	saved := map[string]string{
		"as it is": want, "a byte-order mark": "\uFEFF" + want, "Windows": strings.ReplaceAll(want, "\n", "\r\n"),
		"an old Macintosh": strings.ReplaceAll(want, "\n", "\r"),
		"Notepad":          "\uFEFF" + strings.ReplaceAll(want, "\n", "\r\n"),
	}
	for _, wide := range []bool{false, true} {
		for _, big := range []bool{false, true} {
			for _, marked := range []bool{false, true} {
				name := map[bool]string{false: "UTF-16",
					true: "UTF-32"}[wide] + map[bool]string{false: " little", true: " big"}[big] +
					map[bool]string{false: "", true: " marked"}[marked]
				saved[name] = encoded(t, want, wide, big, marked)
			}
		}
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
		"one\ntwo\nthree\x00four": "line 3 contains a zero byte; this must be a text file",
	} {
		_, err := Decode([]byte(raw))
		require.EqualError(t, err, want)
	}
}

func TestLines(t *testing.T) {
	for name, raw := range map[string]string{
		"plain": "one\n\ntwo\nthr", "marked": "\uFEFFone\n\ntwo\nthr", "Windows": "one\r\n  \r\ntwo\r\nthr",
		"old Mac": "one\r\rtwo\rthr", "unmarked UTF-16": encoded(t, "one\n\ntwo\nthr", false, false, false),
		"UTF-16": encoded(t, "one\r\n\r\ntwo\r\nthr", false, false, true),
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
