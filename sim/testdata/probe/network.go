package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"
)

func serve([]string) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /hello/{name}", func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, "hello %s from %s", r.PathValue("name"), strings.Split(r.RemoteAddr, ":")[0])
	})
	mux.HandleFunc("POST /size", func(w http.ResponseWriter, r *http.Request) {
		n, err := io.Copy(io.Discard, r.Body)
		fmt.Fprint(w, n, err)
	})
	mux.HandleFunc("GET /slow", func(w http.ResponseWriter, r *http.Request) {
		begin := time.Now()
		<-r.Context().Done()
		fmt.Println("client gone after", time.Since(begin).Round(10*time.Millisecond))
	})
	return http.ListenAndServe(":80", mux)
}

// fetch asks the server.
func fetch([]string) error {
	get := func(path string) {
		response, err := http.Get("http://server" + path)
		if err != nil {
			fmt.Println(err)
			return
		}
		defer response.Body.Close()
		body, err := io.ReadAll(response.Body)
		fmt.Println(response.StatusCode, string(body), err)
	}
	get("/hello/world")
	get("/nothing")
	response, err := http.Post("http://server/size", "text/plain", strings.NewReader(strings.Repeat("x", 3_000_000)))
	if err != nil {
		return err
	}
	body, err := io.ReadAll(response.Body)
	fmt.Println(response.StatusCode, string(body), err)
	client := http.Client{Timeout: 300 * time.Millisecond}
	begin := time.Now()
	_, err = client.Get("http://server/slow")
	fmt.Println(os.IsTimeout(err), time.Since(begin).Round(10*time.Millisecond))
	return nil
}

// networkErrors meets the errors that take other machines, and those of networks that there are not. Program reality
// meets the others.
func networkErrors([]string) error {
	is := func(err error, want error) string {
		var op *net.OpError
		return fmt.Sprintf("%v (OpError %v)", errors.Is(err, want), errors.As(err, &op))
	}
	_, err := net.Dial("tcp", "other:81")
	fmt.Println("refused:", is(err, syscall.ECONNREFUSED))
	fmt.Println(err)
	_, err = net.Dial("tcp", "nobody:81")
	fmt.Println(err)
	begin := time.Now()
	_, err = net.DialTimeout("tcp", "10.0.9.9:81", time.Second)
	fmt.Println(os.IsTimeout(err), time.Since(begin).Round(time.Millisecond))
	_, err = net.Dial("tcp", "10.0.9.9:81")
	fmt.Println("unreachable:", is(err, syscall.EHOSTUNREACH))
	ctx, cancel := context.WithCancel(context.Background())
	time.AfterFunc(time.Second, cancel)
	begin = time.Now()
	_, err = new(net.Dialer).DialContext(ctx, "tcp", "10.0.9.9:81")
	fmt.Println("cancelled:", err, time.Since(begin).Round(time.Millisecond))

	for _, address := range []string{"[::1]:7", "[fe80::1]:7"} {
		_, err = net.Listen("tcp", address)
		fmt.Println(err)
		_, err = net.Dial("udp", address)
		fmt.Println(err)
	}
	_, err = net.Listen("tcp6", ":7")
	fmt.Println(err)
	_, err = net.Dial("tcp6", "other:7")
	fmt.Println(err)
	_, err = net.ListenPacket("ip4:icmp", "0.0.0.0")
	fmt.Println(err)
	all, err := net.Listen("tcp", "[::]:8")
	if err != nil {
		return err
	}
	fmt.Println("all:", all.Addr())
	return nil
}

// slowReader accepts a connection that it does not read, for a second.
func slowReader([]string) error {
	l, err := net.Listen("tcp", ":9")
	if err != nil {
		return err
	}
	c, err := l.Accept()
	if err != nil {
		return err
	}
	time.Sleep(time.Second)
	n, err := io.Copy(io.Discard, c)
	fmt.Println("read", n, err)
	return nil
}

// trunk sends more than any buffer holds.
func trunk([]string) error {
	c, err := net.Dial("tcp", "server:9")
	if err != nil {
		return err
	}
	if err := c.(*net.TCPConn).SetKeepAlivePeriod(time.Second); err != nil {
		return err
	}
	begin := time.Now()
	n, err := c.Write(make([]byte, 4_000_000))
	fmt.Println("wrote", n, err, time.Since(begin) > time.Second)
	return c.Close()
}
