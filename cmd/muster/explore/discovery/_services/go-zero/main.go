// Command go-zero is a provider or a consumer of the service "shop", on the discovery package that go-zero's zrpc uses.
//
//	go-zero ENDPOINTS provide IP
//	go-zero ENDPOINTS consume
package main

import (
	"log"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zeromicro/go-zero/core/discov"
)

func main() {
	endpoints := strings.Split(os.Args[1], ",")
	start := func() error { return consume(endpoints) }
	if os.Args[2] == "provide" {
		start = discov.NewPublisher(endpoints, "shop", os.Args[3]+":80").KeepAlive
	}
	for err := start(); err != nil; err = start() { // a zrpc program would exit, and be restarted
		log.Println(err)
		time.Sleep(time.Second)
	}
	for range time.Tick(time.Hour) {
	}
}

func consume(endpoints []string) error {
	subscriber, err := discov.NewSubscriber(endpoints, "shop")
	if err != nil {
		return err
	}
	report := func() { log.Println("providers:", slices.Sorted(slices.Values(subscriber.Values()))) }
	subscriber.AddListener(report)
	report()
	return nil
}
