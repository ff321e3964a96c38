// Upgrade stores each order on a majority of its servers. This version adds the time to an order, which changes both
// the journal and the protocol between servers. The folder released holds the version before.
package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

var (
	servers  = flag.String("servers", "", "all servers, separated by commas")
	fallBack = flag.Bool("fall-back", true, "use the old protocol with servers that lack the new one")

	client = &http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}
)

type order struct {
	Item string
	At   time.Time
}

func main() {
	flag.Parse()
	journal, err := os.OpenFile("journal", os.O_CREATE|os.O_WRONLY|os.O_APPEND|os.O_SYNC, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	store := func(_ http.ResponseWriter, r *http.Request) {
		line, _ := io.ReadAll(r.Body)
		if _, err := journal.Write(append(line, '\n')); err != nil {
			log.Fatal(err)
		}
	}
	http.HandleFunc("POST /copy", store)
	http.HandleFunc("POST /v2/copy", store)
	http.HandleFunc("POST /orders", accept)
	http.HandleFunc("GET /orders", list)
	log.Print("the working tree")
	log.Fatal(http.ListenAndServe(":80", nil))
}

func accept(w http.ResponseWriter, r *http.Request) {
	item, _ := io.ReadAll(r.Body)
	record, _ := json.Marshal(order{string(item), time.Now()})
	all, copies := strings.Split(*servers, ","), 0
	for _, server := range all {
		status := post("http://"+server+"/v2/copy", record)
		if status == http.StatusNotFound && *fallBack {
			status = post("http://"+server+"/copy", item)
		}
		if status == http.StatusOK {
			copies++
		}
	}
	if copies <= len(all)/2 {
		http.Error(w, "no majority", http.StatusServiceUnavailable)
	}
}

// post returns the status of the response, or 0.
func post(url string, body []byte) int {
	response, err := client.Post(url, "", bytes.NewReader(body))
	if err != nil {
		return 0
	}
	response.Body.Close()
	return response.StatusCode
}

func list(w http.ResponseWriter, _ *http.Request) {
	journal, err := os.ReadFile("journal")
	if err != nil {
		log.Fatal(err)
	}
	for line := range bytes.Lines(journal) {
		var o order
		if json.Unmarshal(line, &o) != nil { // a line in the old format
			o.Item = strings.TrimSpace(string(line))
		}
		fmt.Fprintln(w, o.Item)
	}
}
