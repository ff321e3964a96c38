// Gozero-reload shows that a subscriber of go-zero's discov stops following its service if it reconnects while
// etcd has no leader.
//
// It starts two unmodified members of etcd on the loopback interface, and stops one for a while. The subscriber reaches
// the other through a relay, which the program closes and opens. It exits with 1 if the subscriber then misses a new
// provider, and with 2 on an error.
//
// Suggested fix: let reload release c.lock during its wait, and let only one reload run at a time. With that, the
// program passed with one and with two reconnects. go-zero's own tests were not run on this change.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"net/url"
	"os"
	"slices"
	"time"

	"github.com/zeromicro/go-zero/core/discov"
	"github.com/zeromicro/go-zero/core/logx"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
)

const patience = 30 * time.Second

func main() {
	reconnects := flag.Int("reconnects", 1, "how often the subscriber reconnects while there is no leader")
	flag.Parse()
	logx.Disable()
	log.SetOutput(os.Stderr) // logx has taken it over
	folder, err := os.MkdirTemp("", "gozero-reload")
	check(err)
	list, follows := run(folder, *reconnects)
	check(os.RemoveAll(folder))
	if follows {
		fmt.Printf("the subscriber has %v\n", list)
		return
	}
	fmt.Printf("%v after the new provider was written, the subscriber still has %v\n", patience, list)
	os.Exit(1)
}

// run returns the subscriber's list in the end, and whether it has the new provider.
func run(folder string, reconnects int) (list []string, follows bool) {
	peers := []string{freeAddress(), freeAddress()}
	first, second := startMember(folder, 0, peers), startMember(folder, 1, peers)
	<-first.Server.ReadyNotify()
	server, front := first.Clients[0].Addr().String(), freeAddress()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{server}})
	check(err)
	put(client, "shop/1", "old:80")
	closeRelay := relay(front, server)
	subscriber, err := discov.NewSubscriber([]string{front}, "shop")
	check(err)

	second.Close()
	for range reconnects {
		time.Sleep(6 * time.Second) // for the leader to step down, or for the subscriber to reconnect
		closeRelay()
		time.Sleep(time.Second)
		closeRelay = relay(front, server)
	}
	time.Sleep(6 * time.Second)
	second = startMember(folder, 1, peers)
	<-second.Server.ReadyNotify()

	put(client, "shop/2", "new:80")
	for end := time.Now().Add(patience); !follows && time.Now().Before(end); time.Sleep(time.Second) {
		list = subscriber.Values()
		follows = slices.Contains(list, "new:80")
	}
	return list, follows
}

// startMember starts a member of the cluster with some addresses for peers.
func startMember(folder string, index int, peers []string) *embed.Etcd {
	config := embed.NewConfig()
	config.Name = fmt.Sprint("m", index)
	client, peer := []url.URL{{Scheme: "http", Host: freeAddress()}}, []url.URL{{Scheme: "http", Host: peers[index]}}
	config.ListenClientUrls, config.AdvertiseClientUrls = client, client
	config.ListenPeerUrls, config.AdvertisePeerUrls = peer, peer
	config.InitialCluster = fmt.Sprintf("m0=http://%s,m1=http://%s", peers[0], peers[1])
	config.Dir, config.LogLevel, config.EnableGRPCGateway = folder+"/"+config.Name, "fatal", false
	member, err := embed.StartEtcd(config)
	check(err)
	return member
}

// relay forwards the connections to one address to another, until stop closes them and the listener.
func relay(from, to string) (stop func()) {
	listener, err := net.Listen("tcp", from)
	check(err)
	ctx, cancel := context.WithCancel(context.Background())
	go func() {
		for {
			in, err := listener.Accept()
			if err != nil {
				return
			}
			out, err := net.Dial("tcp", to)
			check(err)
			context.AfterFunc(ctx, func() { in.Close(); out.Close() })
			go io.Copy(in, out)
			go io.Copy(out, in)
		}
	}()
	return func() { listener.Close(); cancel() }
}

func put(client *clientv3.Client, key, value string) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	_, err := client.Put(ctx, key, value)
	check(err)
}

func freeAddress() string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	check(err)
	defer listener.Close()
	return listener.Addr().String()
}

func check(err error) {
	if err != nil {
		log.Print(err)
		os.Exit(2)
	}
}
