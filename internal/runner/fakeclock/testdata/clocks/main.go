// Command clocks answers each line of its input, a duration, after sleeping that long. It prints its wall clock since
// 1970 and its monotonic clock, in nanoseconds. It exits if the monotonic clock ever goes back.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"
	"time"
)

func main() {
	began := time.Now()
	go func() {
		for last := time.Duration(0); ; time.Sleep(100 * time.Microsecond) {
			now := time.Since(began)
			if now < last {
				log.Fatalf("the monotonic clock went from %v to %v", last, now)
			}
			last = now
		}
	}()
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		sleep, err := time.ParseDuration(lines.Text())
		if err != nil {
			log.Fatal(err)
		}
		time.Sleep(sleep)
		now := time.Now()
		fmt.Println(now.UnixNano(), now.Sub(began).Nanoseconds())
	}
}
