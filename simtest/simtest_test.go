package simtest_test

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/simtest"
)

// say sends a line to an echo server and returns what comes back.
func say(c net.Conn, line string) (string, error) {
	if _, err := fmt.Fprintln(c, line); err != nil {
		return "", err
	}
	return bufio.NewReader(c).ReadString('\n')
}

func TestConnection(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("server", "./testdata/echo", ":7")
		c, err := w.Dial("tcp", "server:7")
		require.NoError(w, err)
		answer, err := say(c, "hello")
		require.NoError(w, err)
		require.Equal(w, "hello\n", answer)
		require.Equal(w, "10.0.0.2:7", c.RemoteAddr().String())
		require.Less(w, w.Now(), time.Second, "waiting takes simulated time")

		before := time.Now()
		require.NoError(w, c.SetReadDeadline(before.Add(time.Minute)))
		_, err = c.Read(make([]byte, 1))
		require.ErrorIs(w, err, os.ErrDeadlineExceeded)
		require.Equal(w, time.Minute, time.Since(before), "a deadline lets the world run until then")
		require.NoError(w, c.SetReadDeadline(time.Time{}))

		w.Cut("test", "server")
		_, err = fmt.Fprintln(c, "are you there?")
		require.NoError(w, err)
		w.Run(5 * time.Second)
		w.Heal()
		answer, err = bufio.NewReader(c).ReadString('\n')
		require.NoError(w, err)
		require.Equal(w, "are you there?\n", answer, "TCP sends again what was lost")

		require.NoError(w, c.(interface{ CloseWrite() error }).CloseWrite())
		_, err = c.Read(make([]byte, 1))
		require.Equal(w, io.EOF, err)
		require.NoError(w, c.Close())
		_, err = c.Write([]byte("x"))
		require.ErrorIs(w, err, net.ErrClosed)

		_, err = w.Dial("tcp", "server:8")
		require.ErrorIs(w, err, syscall.ECONNREFUSED)
		_, err = w.Dial("tcp", "nobody:7")
		require.ErrorContains(w, err, "dial tcp nobody:7: lookup nobody: no such machine")
	})
}

func TestTimeIsTheWorlds(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		server := w.Boot("server", "./testdata/echo", ":7")
		time.Sleep(time.Hour)
		require.Equal(w, time.Hour, w.Now())
		require.True(w, w.Sim().Machine("server").Clock().Wall().Equal(time.Now()))
		server.Crash()
		w.Run(time.Second)
		server.Restart()
		// What waits for a while, such as require.Eventually, waits in simulated time.
		require.Eventually(w, func() bool {
			_, err := w.Dial("tcp", "server:7")
			return err == nil
		}, time.Minute, time.Second)
		require.Less(w, w.Now(), time.Hour+3*time.Second)
	})
}

func TestHTTPBothWays(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Setenv("SUPPLIER", "http://nobody")
		w.Setenv("SUPPLIER", "http://test")
		w.Boot("shop", "./testdata/shop").WriteFile("/etc/shop", []byte("all day"))
		listener, err := w.Listen("tcp", ":80")
		require.NoError(w, err)
		go http.Serve(listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "7 €") }))
		answer, err := w.HTTP().Get("http://shop/price")
		require.NoError(w, err)
		price, err := io.ReadAll(answer.Body)
		require.NoError(w, err)
		require.NoError(w, answer.Body.Close())
		require.Equal(w, "7 €", string(price))
	})
}

// Twenty goroutines buy at the same moment, five times: with one seed, they always come in the same order.
func TestSameSeedSameTrace(t *testing.T) {
	var mutex sync.Mutex
	traces := map[uint64]map[uint64]bool{}
	for range 5 {
		simtest.Run(t, func(w *simtest.World) {
			w.Boot("shop", "./testdata/shop").WriteFile("/etc/shop", nil)
			client := w.HTTP()
			var buyers sync.WaitGroup
			for i := range 20 {
				buyers.Go(func() {
					for range 5 {
						answer, err := client.Get(fmt.Sprintf("http://shop/buy/%d", i))
						if assert.NoError(w, err) {
							_, err = io.Copy(io.Discard, answer.Body)
							assert.NoError(w, err)
							assert.NoError(w, answer.Body.Close())
						}
					}
				})
			}
			buyers.Wait()
			mutex.Lock()
			defer mutex.Unlock()
			if traces[w.Seed()] == nil {
				traces[w.Seed()] = map[uint64]bool{}
			}
			traces[w.Seed()][w.Sim().TraceHash()] = true
		})
	}
	require.Len(t, traces[1], 1)
}

func TestProgramThatEndsAsExpected(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		shop := w.Boot("shop", "./testdata/shop")
		require.Equal(w, 1, shop.Exit().Code, "it has no configuration")
		shop.WriteFile("/etc/shop", []byte("again"))
		shop.Restart()
		_, err := w.HTTP().Get("http://shop/panic")
		require.NoError(w, err)
		require.Equal(w, "panic: sold out", shop.Exit().Reason)
		shop.Restart()
		w.Run(time.Second)
		shop.Terminate()
		w.Run(time.Second)
	})
}

func TestLongPausesInAnIdleWorld(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		w.Boot("server", "./testdata/echo", ":7")
		w.Run(24 * time.Hour)
		time.Sleep(24 * time.Hour)
		c, err := w.Dial("tcp", "server:7")
		require.NoError(w, err)
		require.NoError(w, c.SetReadDeadline(time.Now().Add(24*time.Hour)))
		_, err = c.Read(make([]byte, 1))
		require.ErrorIs(w, err, os.ErrDeadlineExceeded)
		require.Equal(w, 72*time.Hour, w.Now().Round(time.Second))
	})
}

func TestWriteLargerThanTheSendBuffer(t *testing.T) {
	simtest.Run(t, func(w *simtest.World) {
		listener, err := w.From("sink").Listen("tcp", ":9")
		require.NoError(w, err)
		sender, err := w.Dial("tcp", "sink:9")
		require.NoError(w, err)
		receiver, err := listener.Accept()
		require.NoError(w, err)
		content := make([]byte, 4<<20)
		_, err = sender.Write(content)
		require.NoError(w, err)
		_, err = io.ReadFull(receiver, content)
		require.NoError(w, err)
		require.Less(w, w.Now(), 100*time.Millisecond, "each acknowledgement makes room at once")

		_, err = sender.Write(content)
		require.NoError(w, err)
		time.AfterFunc(time.Second, func() { sender.Close() })
		_, err = sender.Read(content)
		require.ErrorIs(w, err, net.ErrClosed, "Close ends a Read although the peer takes no more data")
	})
}

func TestARealServerOnLoopbackCanBeAsked(t *testing.T) {
	server := httptest.NewServer(
		http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "real") }))
	defer server.Close()
	for range 2 { // the second world must not inherit a connection
		simtest.Run(t, func(w *simtest.World) {
			response, err := http.Get(server.URL)
			require.NoError(w, err)
			defer response.Body.Close()
			body, err := io.ReadAll(response.Body)
			require.NoError(w, err)
			require.Equal(w, "real", string(body))
			w.Run(time.Minute)
		})
	}
}
