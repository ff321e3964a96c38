// Command nacos exercises a three-node cluster with the unmodified nacos-sdk-go. Its clients register singly and in a
// batch, subscribe at another node, select and deregister. It then waits for node 1 to be killed and restarted from
// outside.
//
// Its output does not depend on timing, so a correct registry gives the same output anywhere.
package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nacos-group/nacos-sdk-go/v2/clients"
	"github.com/nacos-group/nacos-sdk-go/v2/clients/naming_client"
	"github.com/nacos-group/nacos-sdk-go/v2/common/constant"
	"github.com/nacos-group/nacos-sdk-go/v2/model"
	"github.com/nacos-group/nacos-sdk-go/v2/vo"
)

// waitLimit limits every wait. The longest, a restarted node catching up, takes seconds.
const waitLimit = 90 * time.Second

func main() {
	servers := flag.String("servers", "127.0.0.1:8848,127.0.0.1:8858,127.0.0.1:8868",
		"the three nodes of the cluster, ip:port, separated by commas")
	folder := flag.String("folder", "nacos", "folder for what the SDK logs and caches")
	flag.Parse()
	s := script{folder: *folder}
	for _, server := range strings.Split(*servers, ",") {
		config, err := parseServer(server)
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		}
		s.servers = append(s.servers, config)
	}
	if len(s.servers) != 3 {
		fmt.Fprintf(os.Stderr, "-servers must name 3 nodes, got %d\n", len(s.servers))
		os.Exit(2)
	}
	log.SetOutput(io.Discard) // the SDK prints its log path here, which varies
	if err := s.run(); err != nil {
		fmt.Println("the end, too early:", err)
		os.Exit(1)
	}
	fmt.Println("the end")
}

func parseServer(text string) (constant.ServerConfig, error) {
	host, digits, err := net.SplitHostPort(text)
	port, bad := strconv.ParseUint(digits, 10, 16)
	if err = cmp.Or(err, bad); err != nil {
		return constant.ServerConfig{}, fmt.Errorf("-servers: %q must be ip:port: %w", text, err)
	}
	return *constant.NewServerConfig(host, port), nil
}

// script holds the state shared by the steps.
type script struct {
	servers []constant.ServerConfig
	folder  string
	clients int
}

// client returns a client that knows the given nodes, numbered from 1.
func (s *script) client(nodes ...int) (naming_client.INamingClient, error) {
	s.clients++
	folder := filepath.Join(s.folder, strconv.Itoa(s.clients))
	config := constant.NewClientConfig(constant.WithTimeoutMs(5000), constant.WithNotLoadCacheAtStart(true),
		constant.WithUpdateCacheWhenEmpty(true),
		constant.WithLogDir(filepath.Join(folder, "log")), constant.WithCacheDir(filepath.Join(folder, "cache")),
		constant.WithLogLevel("warn"))
	var known []constant.ServerConfig
	for _, number := range nodes {
		known = append(known, s.servers[number-1])
	}
	made, err := clients.NewNamingClient(vo.NacosClientParam{ClientConfig: config, ServerConfigs: known})
	if err != nil {
		return nil, fmt.Errorf("create a client for the nodes %v: %w", nodes, err)
	}
	return made, await(fmt.Sprintf("create a client for the nodes %v to be connected", nodes), made.ServerHealthy)
}

// await polls until done returns true.
func await(what string, done func() bool) error {
	for end := time.Now().Add(waitLimit); !done(); time.Sleep(200 * time.Millisecond) {
		if time.Now().After(end) {
			return fmt.Errorf("timed out after waiting %v for %s", waitLimit, what)
		}
	}
	return nil
}

// repeatedly retries an operation that may fail at first, such as a write before there is a leader.
func repeatedly(what string, try func() (bool, error)) error {
	var last error
	err := await(what, func() bool {
		ok, err := try()
		last = err
		return ok && err == nil
	})
	if err != nil {
		return errors.Join(err, last)
	}
	fmt.Println(what)
	return nil
}

// show formats instances so that they can be compared.
func show(instances []model.Instance) string {
	if len(instances) == 0 {
		return "nothing"
	}
	var texts []string
	for _, i := range instances {
		text := fmt.Sprintf("%s:%d weight %g", i.Ip, i.Port, i.Weight)
		if version := i.Metadata["version"]; version != "" {
			text += " version " + version
		}
		if !i.Ephemeral {
			text += " persistent"
		}
		texts = append(texts, text)
	}
	slices.Sort(texts)
	return strings.Join(texts, ", ")
}

// subscriber collects the pushes of a subscription.
type subscriber struct{ pushes chan string }

func subscribe(client naming_client.INamingClient, service string) (*subscriber, *vo.SubscribeParam, error) {
	t := &subscriber{pushes: make(chan string, 1000)}
	param := &vo.SubscribeParam{ServiceName: service, SubscribeCallback: func(instances []model.Instance, err error) {
		if err != nil {
			t.pushes <- err.Error()
			return
		}
		t.pushes <- show(instances)
	}}
	return t, param, client.Subscribe(param)
}

// expect waits for a push equal to want.
func (t *subscriber) expect(want string) error {
	last := "none"
	for timeout := time.After(waitLimit); ; {
		select {
		case last = <-t.pushes:
			if last == want {
				fmt.Println("the subscriber receives:", want)
				return nil
			}
		case <-timeout:
			return fmt.Errorf("the subscriber did not receive %s within %v; last push: %s", want, waitLimit, last)
		}
	}
}

// listed waits until a new, uncached client of a node lists want.
func (s *script) listed(node int, service, want string) error {
	client, err := s.client(node)
	if err != nil {
		return err
	}
	defer client.CloseClient()
	var last string
	err = await("node "+strconv.Itoa(node), func() bool {
		all, err := client.SelectAllInstances(vo.SelectAllInstancesParam{ServiceName: service})
		last = show(all)
		if err != nil {
			last = err.Error()
		}
		return last == want || want == "nothing" && strings.Contains(last, "instance list is empty")
	})
	if err != nil {
		return fmt.Errorf("%w to list %s of %s: it lists %s", err, want, service, last)
	}
	fmt.Printf("node %d lists of %s: %s\n", node, service, want)
	return nil
}
