// Command gozero is a provider or a consumer of the service shop in etcd. It uses go-zero's discov with its defaults.
package main

import (
	"flag"
	"log"
	"strings"
	"time"

	"github.com/zeromicro/go-zero/core/discov"
	"github.com/zeromicro/go-zero/core/logx"
)

func main() {
	servers := flag.String("etcd", "127.0.0.1:2379", "etcd's addresses, separated by commas")
	address := flag.String("register", "", "register this address; without it, follow the list")
	flag.Parse()
	logx.DisableStat()
	for { // the library restores its state after a failure, but only once the first call has succeeded
		err := start(strings.Split(*servers, ","), *address)
		if err == nil {
			select {}
		}
		log.Println(err)
		time.Sleep(time.Second)
	}
}

func start(servers []string, address string) error {
	if address != "" {
		return discov.NewPublisher(servers, "shop", address).KeepAlive()
	}
	subscriber, err := discov.NewSubscriber(servers, "shop")
	if err != nil {
		return err
	}
	show := func() { log.Println("providers:", subscriber.Values()) }
	subscriber.AddListener(show)
	show()
	return nil
}
