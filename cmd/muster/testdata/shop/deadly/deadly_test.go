// Package deadly has tests that end their process, or need what simulated machines lack.
package deadly

import (
	"math/rand"
	"net"
	"os"
	"os/exec"
	"testing"
	"time"
)

func TestMain(m *testing.M) {
	switch os.Getenv("MAIN") {
	case "needs":
		if exec.Command("tool").Run() != nil {
			os.Exit(1)
		}
	case "fails":
		defer os.Exit(3)
	case "hangs":
		defer time.Sleep(1000 * time.Hour)
	}
	m.Run()
}

func check(t *testing.T, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

func TestWaitsForItsTurn(t *testing.T) { t.Parallel() }

func TestPanics(t *testing.T) { t.Run("sub", func(*testing.T) { panic("boom") }) }

func TestPanicsElsewhere(*testing.T) {
	go panic("bang")
	time.Sleep(time.Second)
}

func TestExits(*testing.T) { os.Exit(1) }

func TestHangs(*testing.T) { <-make(chan int) }

func TestStartsATool(t *testing.T) { check(t, exec.Command("tool").Run()) }

func TestStartsItself(t *testing.T) {
	self, _ := os.Executable()
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			time.Sleep(time.Second)
			check(t, exec.Command(self, "-test.run=^$").Run())
		})
	}
}

func TestListensOnIPv6(t *testing.T) {
	_, err := net.Listen("tcp", "[::1]:0")
	check(t, err)
}

func TestCallsOut(t *testing.T) {
	_, err := net.Dial("tcp", "shop.invalid:80")
	check(t, err)
}

func TestIsRefused(t *testing.T) {
	_, err := net.Dial("tcp", "localhost:1")
	check(t, err)
}

func TestFailsBeforeItsTool(t *testing.T) {
	t.Error("wrong")
	TestStartsATool(t)
}

func TestFailsBesideItsTool(t *testing.T) {
	t.Run("tool", TestStartsATool)
	t.Run("wrong", func(t *testing.T) { t.Fail() })
}

func TestCleansUpWithATool(t *testing.T) {
	t.Run("wrong", func(t *testing.T) { t.Error("wrong") })
	exec.Command("tool").Run()
}

func TestFailsInTwoWays(t *testing.T) {
	err := exec.Command("tool").Run()
	if rand.Int()%2 == 0 {
		t.Fatal("tails")
	}
	check(t, err)
}

func TestTossesACoin(t *testing.T) {
	if n := rand.New(rand.NewSource(time.Now().Unix())).Int(); n%2 == 0 {
		t.Error("tails", n)
	}
}
