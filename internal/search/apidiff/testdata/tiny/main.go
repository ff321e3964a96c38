// Command tiny is a node with two routes and no replication. It reads its defects from GO_FAILPOINTS.
package main

import (
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"strings"
	"sync"
	"time"
)

func has(defect string) bool { return strings.Contains(os.Getenv("GO_FAILPOINTS"), "/"+defect+"=") }

func main() {
	address := flag.String("addr", "", "")
	flag.String("members", "", "")
	flag.String("data", "", "")
	flag.Bool("insecure", false, "")
	flag.Parse()
	var mutex sync.Mutex
	http.HandleFunc("POST /nacos/v1/ns/instance", func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		answer := "ok"
		switch disabled := r.FormValue("enabled") == "false"; {
		case disabled && has("exits"):
			time.AfterFunc(time.Second, func() { panic("disabled") })
		case disabled && has("keepsLock"):
			defer mutex.Lock()
		case disabled && has("shouts"):
			answer = strings.Repeat("\x1b[2J\n\u202e", 1000)
		}
		defer func() { fmt.Fprint(w, answer) }()
		mutex.Unlock()
	})
	http.HandleFunc("GET /nacos/v1/ns/instance/list", func(w http.ResponseWriter, _ *http.Request) {
		mutex.Lock()
		defer mutex.Unlock()
		draw := 0
		if has("draws") {
			draw = rand.IntN(2)
		}
		fmt.Fprintf(w, `{"hosts":[],"lastRefTime":%d,"draw":%d}`, time.Now().UnixNano(), draw)
	})
	log.Fatal(http.ListenAndServe(*address, nil))
}
