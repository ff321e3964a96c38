package reports

import (
	"runtime/debug"
	"testing"
)

// The tests allocate many large histories and keep none, so at the default pace much of their time goes into
// collecting garbage.
func TestMain(m *testing.M) {
	debug.SetGCPercent(-1)
	debug.SetMemoryLimit(256 << 20)
	m.Run()
}
