// Orders is a provider and a consumer of the service shop, on Nacos's HTTP API. The consumer serves /order, shows no
// list, and resolves nothing before its first request. -mistake selects one that real programs make.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"
)

var (
	servers = flag.String("servers", "", "the registry's addresses")
	config  = flag.String("config", "", "a folder whose file servers.txt has the addresses instead")
	ip      = flag.String("ip", "", "be a provider at this address")
	drain   = flag.Duration("drain", 3*time.Second, "how long a provider serves after it has deregistered")
	mistake = flag.String("mistake", "", "of a provider: early, abrupt, no-lease, wrong-port, exits or keeps-exiting; "+
		"of a consumer: cache, drop, frozen, keeps-stopped or gives-up")
	jitter  = flag.Duration("jitter", 0, "a consumer's start takes up to this long, at random")
	retries = flag.Bool("retries", false, "a consumer tries the next provider if a call fails")
)

var client = http.Client{Timeout: time.Second}

func main() {
	flag.Parse()
	if *config != "" {
		text, err := os.ReadFile(*config + "/servers.txt")
		if err != nil {
			log.Fatal(err)
		}
		*servers = strings.TrimSpace(string(text))
	}
	if *ip == "" {
		if *jitter > 0 {
			time.Sleep(rand.N(*jitter))
		}
		log.Fatal(http.ListenAndServe(":8080", new(front)))
	}
	provide()
}

// call returns the body of a successful response.
func call(method, url string) ([]byte, error) {
	request, err := http.NewRequest(method, url, nil)
	if err != nil {
		return nil, err
	}
	response, err := client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, errors.New(response.Status)
	}
	return io.ReadAll(response.Body)
}

// ask calls the first node that answers.
func ask(method, query string) (body []byte, err error) {
	for server := range strings.SplitSeq(*servers, ",") {
		if body, err = call(method, "http://"+server+"/nacos/v1/ns/instance"+query); err == nil {
			break
		}
	}
	return body, err
}

func provide() {
	terminated, _ := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	instance, warmUp := "?serviceName=shop&ip="+*ip+"&port=9000", time.Duration(0)
	switch *mistake {
	case "early":
		warmUp = 8 * time.Second
	case "wrong-port":
		instance = strings.Replace(instance, "9000", "9001", 1)
	case "no-lease":
		instance += "&ephemeral=false"
	case "keeps-exiting":
		time.AfterFunc(20*time.Second, func() { log.Fatal("out of luck") })
	}
	time.AfterFunc(warmUp, func() {
		price := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, "12.50") }
		log.Fatal(http.ListenAndServe(*ip+":9000", http.HandlerFunc(price)))
	})
	for terminated.Err() == nil {
		if _, err := ask("POST", instance); err != nil && *mistake == "exits" {
			log.Fatal("cannot register: ", err)
		}
		select {
		case <-terminated.Done():
		case <-time.After(3 * time.Second):
		}
	}
	if *mistake != "abrupt" && *mistake != "no-lease" {
		_, err := ask("DELETE", instance)
		log.Println("deregistered:", err)
		time.Sleep(*drain)
	}
}

// front is the consumer.
type front struct {
	resolves  sync.Once
	mutex     sync.Mutex
	providers []string
	turn      int
}

func (f *front) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	token := r.Header.Get("Authorization")
	if token != "" {
		log.Println("called with", token, "or", url.QueryEscape(token))
	}
	f.resolves.Do(func() {
		f.refresh()
		go f.follow()
	})
	f.mutex.Lock()
	f.turn++
	providers, turn := f.providers, f.turn
	f.mutex.Unlock()
	if len(providers) == 0 {
		http.Error(w, "no provider", http.StatusServiceUnavailable)
		return
	}
	price, err := call("GET", "http://"+providers[turn%len(providers)])
	if err != nil && *retries {
		price, err = call("GET", "http://"+providers[(turn+1)%len(providers)])
	}
	if err != nil {
		http.Error(w, err.Error()+" "+url.QueryEscape(token), http.StatusBadGateway)
		return
	}
	fmt.Fprintf(w, "ordered for %s", price)
}

func (f *front) follow() {
	interval := time.Second
	if *mistake == "cache" {
		interval = 35 * time.Second
	}
	for *mistake != "frozen" {
		time.Sleep(interval)
		f.refresh()
	}
}

// refresh keeps the last list if the registry fails, or has forgotten all providers.
func (f *front) refresh() {
	var list struct {
		Hosts []struct {
			IP   string
			Port int
		}
	}
	body, err := ask("GET", "/list?serviceName=shop&healthyOnly=true")
	if err == nil {
		err = json.Unmarshal(body, &list)
	}
	if err != nil && *mistake == "gives-up" {
		log.Fatal("cannot list the providers: ", err)
	}
	if err != nil {
		log.Println("cannot list the providers:", err)
	}
	if len(list.Hosts) == 0 && *mistake != "drop" {
		return
	}
	f.mutex.Lock()
	defer f.mutex.Unlock()
	var providers []string
	if *mistake == "keeps-stopped" {
		providers = slices.Clone(f.providers)
	}
	for _, host := range list.Hosts {
		if address := fmt.Sprint(host.IP, ":", host.Port); !slices.Contains(providers, address) {
			providers = append(providers, address)
		}
	}
	f.providers = providers
}
