// Command nacos-sdk-go is a provider or a consumer of the service "shop", on nacos-sdk-go.
//
//	nacos-sdk-go ENDPOINTS provide IP
//	nacos-sdk-go ENDPOINTS consume
//
// If the environment variable ASYNC_UPDATE_SERVICE is set, the SDK also polls.
package main

import (
	"errors"
	"log"
	"net/netip"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients/nacos_client"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/common/http_agent"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

func main() {
	client, err := connect(strings.Split(os.Args[1], ","))
	if err != nil {
		log.Fatal(err)
	}
	start := func() error {
		return client.Subscribe(&vo.SubscribeParam{ServiceName: "shop", SubscribeCallback: report})
	}
	if os.Args[2] == "provide" {
		start = func() error { return provide(client, os.Args[3]) }
	}
	for err := start(); err != nil; err = start() {
		log.Println(err)
		time.Sleep(time.Second)
	}
	for range time.Tick(time.Hour) {
	}
}

// connect does what clients.NewNamingClient does. That package also links Alibaba Cloud's SDK, which is slow to build.
func connect(endpoints []string) (*naming_client.NamingClient, error) {
	var servers []constant.ServerConfig
	for _, endpoint := range endpoints {
		address := netip.MustParseAddrPort(endpoint)
		servers = append(servers, *constant.NewServerConfig(address.Addr().String(), uint64(address.Port())))
	}
	config := constant.NewClientConfig(constant.WithNotLoadCacheAtStart(true), constant.WithLogLevel("warn"))
	config.AppendToStdout, config.AsyncUpdateService = true, os.Getenv("ASYNC_UPDATE_SERVICE") != ""
	base := &nacos_client.NacosClient{}
	err := errors.Join(
		base.SetClientConfig(*config), base.SetServerConfig(servers), base.SetHttpAgent(&http_agent.HttpAgent{}))
	if err != nil {
		return nil, err
	}
	return naming_client.NewNamingClient(base)
}

func provide(client *naming_client.NamingClient, ip string) error {
	done, err := client.RegisterInstance(vo.RegisterInstanceParam{
		ServiceName: "shop", Ip: ip, Port: 80, Weight: 1, Enable: true, Healthy: true, Ephemeral: true,
	})
	if err == nil && !done {
		return errors.New("the registration was refused")
	}
	return err
}

func report(instances []model.Instance, _ error) {
	var ips []string
	for _, instance := range instances {
		ips = append(ips, instance.Ip)
	}
	slices.Sort(ips)
	log.Println("providers:", ips)
}
