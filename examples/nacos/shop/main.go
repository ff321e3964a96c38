// Command shop is a service that registers in Nacos with nacos-sdk-go, or one that subscribes to such services and logs
// their list.
package main

import (
	"flag"
	"log"
	"net/netip"
	"strings"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

func main() {
	endpoints := flag.String("nacos", "127.0.0.1:8848", "the servers, as ip:port, separated by commas")
	ip := flag.String("register", "", "register this IP address; without it, subscribe")
	flag.Parse()
	var servers []constant.ServerConfig
	for endpoint := range strings.SplitSeq(*endpoints, ",") {
		address, err := netip.ParseAddrPort(endpoint)
		if err != nil {
			log.Fatalf("-nacos: %v", err)
		}
		servers = append(servers, *constant.NewServerConfig(address.Addr().String(), uint64(address.Port())))
	}
	config := constant.NewClientConfig(constant.WithNotLoadCacheAtStart(true), constant.WithLogLevel("warn"))
	// The SDK drops a push whose timestamp is older than the last one's. Polling makes up for that.
	config.AsyncUpdateService = true
	client, err := clients.NewNamingClient(vo.NacosClientParam{ClientConfig: config, ServerConfigs: servers})
	if err != nil {
		log.Fatal(err)
	}

	// The SDK repeats both calls after it has reconnected, but not if they fail.
	for done := false; !done; time.Sleep(time.Second) {
		if *ip != "" {
			done, err = client.RegisterInstance(vo.RegisterInstanceParam{
				ServiceName: "shop", Ip: *ip, Port: 80, Weight: 1, Enable: true, Healthy: true, Ephemeral: true,
			})
		} else {
			err = client.Subscribe(&vo.SubscribeParam{ServiceName: "shop", SubscribeCallback: report})
			done = err == nil
		}
		if err != nil {
			log.Println(err)
		}
	}
	select {}
}

func report(instances []model.Instance, _ error) {
	var ips []string
	for _, instance := range instances {
		ips = append(ips, instance.Ip)
	}
	log.Println("providers:", ips)
}
