// Racy has the concurrency bug that its --bug flag names. It also takes the flags that every node needs.
package main

import (
	"flag"
	"fmt"
	"log"
	"net"
	"sync"
	"time"
)

var (
	first, second sync.Mutex
	total         int
)

func get() int  { first.Lock(); defer first.Unlock(); return total }
func set(n int) { first.Lock(); defer first.Unlock(); total = n }

// lose increments a counter from several goroutines, without holding the lock between reading and writing.
func lose() {
	var all sync.WaitGroup
	for range 4 {
		all.Go(func() {
			for range 50 {
				set(get() + 1)
				time.Sleep(20 * time.Millisecond)
			}
		})
	}
	all.Wait()
	fmt.Println("total", get())
}

// cross takes two locks in the given order, again and again.
func cross(outer, inner *sync.Mutex) {
	for range time.Tick(10 * time.Millisecond) {
		outer.Lock()
		inner.Lock()
		inner.Unlock()
		outer.Unlock()
	}
}

func leak() { <-make(chan int) }

func main() {
	for _, name := range []string{"members", "data"} {
		flag.String(name, "", "")
	}
	flag.Bool("insecure", false, "")
	address := flag.String("addr", "", "")
	bug := flag.String("bug", "", "lose, deadlock, leak, spin, flood or exchange")
	flag.Parse()
	switch *bug {
	case "lose":
		lose()
		return
	case "deadlock":
		go cross(&first, &second)
		go cross(&second, &first)
	case "leak":
		go leak()
		go leak()
	case "spin", "flood", "exchange":
		if *address != "" { // muster tries a node's flags until it listens, and that trial must not get busy
			listener, err := net.Listen("tcp", *address)
			if err != nil {
				log.Fatal(err)
			}
			defer listener.Close()
		}
		fmt.Println("ready")
		time.Sleep(time.Second)
		busy(*bug)
	}
	for range time.Tick(time.Hour) {
	}
}

// busy never waits for time to pass.
func busy(how string) {
	switch how {
	case "flood":
		for {
			log.Print("again")
		}
	case "exchange":
		ball := make(chan int)
		go func() {
			for {
				ball <- <-ball
			}
		}()
		for {
			ball <- 1
			<-ball
		}
	}
	for {
	}
}
