package plain

import (
	"flag"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"
)

var (
	word     = flag.String("word", "none", "what TestFlags logs")
	prepared bool
)

func TestMain(m *testing.M) {
	prepared = true
	m.Run()
}

func TestFlags(t *testing.T) { t.Log(prepared, testing.Short(), *word) }

func TestFiles(t *testing.T) {
	_, self, _, _ := runtime.Caller(0)
	for _, name := range []string{"testdata/answer.txt", "../go.mod", filepath.Dir(self) + "/testdata/answer.txt"} {
		content, err := os.ReadFile(name)
		t.Logf("%q %v", content, err)
	}
}

func TestTimePasses(t *testing.T) {
	if began := time.Now(); time.Since(began) < 0 || runtime.GOARCH == "wasm" && time.Since(began) == 0 {
		t.Fail()
	}
}

func TestSkips(t *testing.T) { t.Skip("not today") }

func TestWrong(t *testing.T) {
	t.Log("before")
	t.Attr("owner", "the shop")
	t.Run("passes", func(t *testing.T) { t.Log("--- FAIL: TestFiles (0.00s)") })
	t.Run("passes/not", func(t *testing.T) {
		t.Run("deep", func(t *testing.T) { t.Error("two\nlines") })
	})
	t.Log("after")
}
