// Package failing has a test that fails, so that muster's own tests can inspect its run folder.
package failing

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"
	"time"

	"muster/simtest"
)

func TestKeepsItsFile(t *testing.T) {
	program, err := filepath.Abs("../files")
	if err != nil {
		t.Fatal(err)
	}
	t.Chdir(t.TempDir()) // for the saved seed
	simtest.Run(t, func(w *simtest.World) {
		n1 := w.Boot("n1", program, "/log"+os.Getenv("CHANGED"))
		listener, err := w.Listen("tcp", ":80")
		if err != nil {
			w.Fatal(err)
		}
		go http.Serve(listener, http.NotFoundHandler())
		if response, err := w.From("c1").HTTP().Get("http://test/tea"); err == nil {
			response.Body.Close()
		}
		w.Run(time.Second - w.Now())
		n1.Crash()
		w.Run(time.Second)
		n1.ReadFile("/log")
	})
}
