package serverlog

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"
)

const springLog = `2027-01-01 10:00:00 WARN retrying
Caused by: an earlier problem
2027-01-01 10:00:01 ERROR org.springframework.boot.SpringApplication Application run failed
BeanCreationException: Error creating bean
	at a.b(C.java:1)
Caused by: java.io.IOException: Failed to bind to address 0.0.0.0:9848
	... 3 common frames omitted
Caused by: java.net.BindException: Address already in use
	at d.e(F.java:2)
2027-01-01 10:00:02 WARN shutting down
Caused by: a later problem
`

func TestCause(t *testing.T) {
	for log, want := range map[string]string{
		"":                            "",
		"a banner\nERROR not fatal\n": "",
		springLog: "java.io.IOException: Failed to bind to address 0.0.0.0:9848, " +
			"caused by java.net.BindException: Address already in use",
		"***\nAPPLICATION FAILED TO START\n***\n\nDescription:\n\nPort 1 is in use.\n\nAction:\n": "Port 1 is in use.",

		"ERROR exiting abnormally\r\nBindException: in use\r\n\tat a.b\r\n": "BindException: in use",
		"Exception in thread \"main\" OutOfMemoryError\n\tat a.b\n":         "OutOfMemoryError",
		"panic: full\n\ngoroutine 1 [running]:\nmain.main()\n":              "panic: full",
		"#\n# There is insufficient memory\n# more\n":                       "There is insufficient memory",
		"thread 'main' panicked at a.rs:1:\nfull\nnote: more\n":             "thread 'main' panicked at a.rs:1: full",
	} {
		require.Equal(t, want, Cause(log), log)
	}
}

func TestTail(t *testing.T) {
	path := filepath.Join(t.TempDir(), "log")
	require.Empty(t, Tail(path, 0))
	require.NoError(t, os.WriteFile(path, []byte(strings.Repeat("a", tailBytes)+"end"), 0o666))
	require.Equal(t, "end", Tail(path, tailBytes))
	for _, from := range []int64{0, 2 * tailBytes} {
		require.True(t, Tail(path, from) == strings.Repeat("a", tailBytes-3)+"end", from)
	}
}

func FuzzCause(f *testing.F) {
	f.Add(springLog)
	f.Add("panic: " + strings.Repeat("ä", 2*maxCause))
	f.Fuzz(func(t *testing.T, log string) {
		require.NotContains(t, Cause(log), "\n")
		require.LessOrEqual(t, utf8.RuneCountInString(Cause(log)), maxCause+1)
	})
}
