package project

import (
	"fmt"
	"net"
	"net/http"
	"os"
	"runtime"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"muster/simtest"
)

// serve starts a server in the world, and returns a response of it.
func serve(w *simtest.World) *http.Response {
	l, err := w.Listen("tcp", ":80")
	if err != nil {
		w.Fatal(err)
	}
	go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "tea") }))
	response, err := w.From("alice").HTTP().Get("http://test/menu")
	if err != nil {
		w.Fatal(err)
	}
	return response
}

var mistakes = map[string]func(t *testing.T, w *simtest.World){
	"body":    func(_ *testing.T, w *simtest.World) { serve(w) },
	"send":    func(*testing.T, *simtest.World) { go func() { make(chan int) <- 1 }() },
	"panic":   func(*testing.T, *simtest.World) { panic("spilled") },
	"goexit":  func(*testing.T, *simtest.World) { runtime.Goexit() },
	"outer":   func(t *testing.T, _ *simtest.World) { t.Fatal("spilled") },
	"nested":  func(t *testing.T, _ *simtest.World) { simtest.Run(t, func(*simtest.World) {}) },
	"bubble":  func(t *testing.T, _ *simtest.World) { synctest.Test(t, func(*testing.T) {}) },
	"blocked": func(*testing.T, *simtest.World) { <-make(chan int) },
	"default": func(*testing.T, *simtest.World) { http.Get("http://n1.invalid./") },
	"dial":    func(*testing.T, *simtest.World) { net.Dial("tcp", "n1.invalid.:80") },
	"cleanup": func(_ *testing.T, w *simtest.World) { w.Cleanup(func() { panic("spilled") }) },
	"go":      func(_ *testing.T, w *simtest.World) { w.Go(func() { panic("spilled") }); w.Run(time.Second) },
	"ticker": func(*testing.T, *simtest.World) {
		go func() {
			for range time.Tick(time.Second) {
			}
		}()
	},
	"sleep": func(*testing.T, *simtest.World) {
		go func() {
			for {
				time.Sleep(time.Second)
			}
		}()
	},
	"run": func(_ *testing.T, w *simtest.World) {
		go func() {
			for {
				w.Run(time.Second)
			}
		}()
		w.Run(time.Minute)
	},
	"retry": func(_ *testing.T, w *simtest.World) {
		l, _ := w.Listen("tcp", ":80")
		go func() {
			for {
				l.Accept()
			}
		}()
	},
	"fatal": func(_ *testing.T, w *simtest.World) {
		result := make(chan int)
		go func() { w.Fatal("spilled"); result <- 1 }()
		<-result
	},
	"busy": func(_ *testing.T, w *simtest.World) {
		w.Boot("n1", "./ticks")
		<-make(chan int)
	},
	"mutex": func(_ *testing.T, w *simtest.World) {
		var mutex sync.Mutex
		for range 2 {
			go func() {
				mutex.Lock()
				defer mutex.Unlock()
				w.Run(time.Second)
			}()
		}
		w.Run(time.Minute)
	},
	"io": func(_ *testing.T, w *simtest.World) {
		c, err := net.Dial("tcp", "127.0.0.1:"+os.Getenv("PORT"))
		if err != nil {
			w.Fatal(err)
		}
		c.Read(make([]byte, 1))
	},
	"subtest": func(t *testing.T, w *simtest.World) { t.Run("inner", func(*testing.T) { w.Fatal("spilled") }) },
	"spin": func(_ *testing.T, w *simtest.World) {
		go func() {
			for <-w.Context().Done(); ; {
				syscall.Select(0, nil, nil, nil, &syscall.Timeval{Usec: 100_000}) // as busy, but costs no CPU
			}
		}()
	},
	"parallel": func(t *testing.T, _ *simtest.World) { t.Parallel() },
}

// TestMistake makes each mistake with seed 1 only.
func TestMistake(t *testing.T) {
	for name, mistake := range mistakes {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			simtest.Run(t, func(w *simtest.World) {
				if w.Seed() == 1 {
					mistake(t, w)
				}
			})
		})
	}
}

func TestOuterError(t *testing.T) {
	simtest.Run(t, func(*simtest.World) { t.Error("spilled") })
}

func TestInsideSynctest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { simtest.Run(t, func(*simtest.World) {}) })
}

func TestUsedAfterwards(t *testing.T) {
	var world *simtest.World
	simtest.Run(t, func(w *simtest.World) { world = w })
	world.Run(time.Second)
}

func TestGoroutinePanics(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) { go panic("spilled"); w.Run(time.Second) })
}

func TestParallelSubtest(t *testing.T) {
	simtest.Run(t, func(*simtest.World) { t.Run("inner", func(t *testing.T) { t.Parallel() }) })
}

func TestNeverEnds(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) { <-t.Context().Done() })
}
