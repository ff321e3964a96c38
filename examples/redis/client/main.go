// Command client increments a Redis counter every second and prints it. It uses gomodule/redigo, unmodified.
package main

import (
	"flag"
	"fmt"
	"time"

	"github.com/gomodule/redigo/redis"
)

func main() {
	server := flag.String("server", "127.0.0.1:6379", "the server's address")
	flag.Parse()

	connections := redis.Pool{MaxIdle: 1, Dial: func() (redis.Conn, error) {
		return redis.Dial("tcp", *server, redis.DialConnectTimeout(time.Second), redis.DialReadTimeout(time.Second))
	}}
	for {
		connection := connections.Get() // a new connection if the last one failed
		count, err := redis.Int(connection.Do("INCR", "visits"))
		connection.Close()
		if err != nil {
			fmt.Println("visit not counted:", err)
		} else {
			fmt.Println("visit", count)
		}
		time.Sleep(time.Second)
	}
}
