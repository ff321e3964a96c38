package coverage

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestStatementsThatOnlyReport(t *testing.T) {
	for body, want := range map[string]int{
		`s.log.Warn("lost"); log.Printf("lost"); panic(1)`: 3,
		`s.appendLog(); s.count++; return err`:             0,
		`if err != nil { return fmt.Errorf("%w", err) }`:   1,
		`if failed != nil { return failed }`:               1,
		`if s.full { return s.flush() }`:                   0,
		`_ = func() (*T, *failure) { return nil, page() }`: 1,
		`_ = func() (*T, bool) { return nil, true }`:       0,
		`go func() {}(); if s.full { return ErrFull }`:     1,
		`return internalError(err)`:                        1,
		`if err != nil { return nil }`:                     0,
	} {
		file := filepath.Join(t.TempDir(), "a.go")
		require.NoError(t, os.WriteFile(file, []byte("package a\nfunc (s *store[K]) put() error {"+body+"}"), 0o666))
		parsed, err := parseSource(file)
		require.NoError(t, err)
		last := parsed.blocks[len(parsed.blocks)-1]
		require.Equal(t, want, last.Reporting, body)
		require.Equal(t, "store", last.Receiver)
	}
}
