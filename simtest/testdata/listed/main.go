// Command listed provides or consumes the service "shop" through Nacos's HTTP API. Flags plant bugs.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"net/http"
	"strings"
	"sync"
	"time"
)

func main() {
	servers := flag.String("nacos", "localhost:8848", "the registry's addresses")
	ip := flag.String("register", "", "register this address; without it, consume")
	fragile := flag.Bool("fragile", false, "stop working at the first error")
	keep := flag.Bool("keep", false, "ignore an empty list")
	consumes := flag.Bool("consumes", false, "consume also with -register")
	service := flag.String("service", "shop", "the service to register")
	after := flag.Duration("after", 0, "wait for this time first")
	deadlock := flag.Bool("deadlock", false, "with -fragile, stop in a deadlock")
	flag.Parse()
	time.Sleep(*after)
	server, _, _ := strings.Cut(*servers, ",")
	base := "http://" + server + "/nacos/v1/ns/instance"
	client := &http.Client{Timeout: 2 * time.Second}

	var list struct{ Hosts []struct{ IP string } }
	known := "[]"
	http.HandleFunc("/list", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, known) })
	go func() { log.Fatal(http.ListenAndServe(":80", nil)) }()
	for ; ; time.Sleep(3 * time.Second) {
		var response *http.Response
		var err error
		if *ip != "" {
			response, err = client.Post(base+"?serviceName="+*service+"&port=80&ip="+*ip, "", nil)
			if err == nil {
				response.Body.Close()
			}
		}
		if *ip != "" && !*consumes {
			// It only provides.
		} else if response, err = client.Get(base + "/list?serviceName=shop&healthyOnly=true"); err == nil {
			decoded := json.NewDecoder(response.Body).Decode(&list) == nil
			if now := fmt.Sprint(list.Hosts); decoded && now != known && (len(list.Hosts) > 0 || !*keep) {
				known = now
				log.Println("providers:", known)
			}
		}
		if err == nil {
			response.Body.Close()
		} else if *fragile {
			if *deadlock {
				go lockTwice()
			}
			select {}
		}
	}
}

func lockTwice() {
	var mutex sync.Mutex
	mutex.Lock()
	mutex.Lock()
}
