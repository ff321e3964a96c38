package main

import (
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"
)

// acts are what either end of a connection can do.
var acts = []struct {
	name string
	do   func(*net.TCPConn) string
}{
	{"write", func(c *net.TCPConn) string { return result(c.Write([]byte("x"))) }},
	{"read", func(c *net.TCPConn) string {
		mustDo(c.SetReadDeadline(time.Now().Add(10 * time.Millisecond)))
		return result(c.Read(make([]byte, 10)))
	}},
	{"finish", func(c *net.TCPConn) string { return result(0, c.CloseWrite()) }},
	{"deafen", func(c *net.TCPConn) string { return result(0, c.CloseRead()) }},
	{"close", func(c *net.TCPConn) string { return result(0, c.Close()) }},
	{"abort", func(c *net.TCPConn) string { return result(0, errors.Join(c.SetLinger(0), c.Close())) }},
}

// result returns the outcome of a call in a word.
func result(n int, err error) string {
	var number syscall.Errno
	switch {
	case err == nil:
		return strconv.Itoa(n)
	case err == io.EOF:
		return "end"
	case errors.Is(err, os.ErrDeadlineExceeded):
		return "waits"
	case errors.As(err, &number):
		return strings.ReplaceAll(number.Error(), " ", "-")
	}
	return err.Error()
}

// orders has both ends of a connection do things in every order, as many as the second argument says, and then says how
// each end finds the connection.
func orders() {
	length := must(strconv.Atoi(os.Args[2]))
	count := len(acts) // the near end begins
	for range length - 1 {
		count *= 2 * len(acts)
	}
	lines := make([]string, count)
	var all sync.WaitGroup
	atOnce := make(chan struct{}, 100)
	for i := range lines {
		atOnce <- struct{}{}
		all.Go(func() {
			lines[i] = order(i, length)
			<-atOnce
		})
	}
	all.Wait()
	for _, line := range lines {
		if line != "" {
			fmt.Println(line)
		}
	}
}

// order has the ends of a new connection do things in the order of that number. Nothing is said of one in which a
// closed end does something.
func order(number, length int) string {
	l := listen()
	defer l.Close()
	near, far := pair(l)
	ends := []*net.TCPConn{near, far}
	defer near.Close()
	defer far.Close()
	var closed [2]bool
	var said []string
	act := func(end, what int) {
		said = append(said, fmt.Sprint([]string{"near ", "far "}[end], acts[what].name, " ", acts[what].do(ends[end])))
		settle()
	}
	for range length {
		end, what := number/len(acts)%2, number%len(acts)
		number /= 2 * len(acts)
		if closed[end] {
			return ""
		}
		act(end, what)
		closed[end] = what >= 4
	}
	said = append(said, "then")
	for end := range ends {
		if !closed[end] {
			for _, what := range []int{1, 0, 0, 1, 1, 2, 2} {
				act(end, what)
			}
		}
	}
	return strings.Join(said, ", ")
}
