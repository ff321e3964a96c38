// Upgrade, as it was last released, stores each order on a majority of its servers. An order is a line of text.
package main

import (
	"bytes"
	"flag"
	"io"
	"log"
	"net/http"
	"os"
	"strings"
	"time"
)

func main() {
	servers := flag.String("servers", "", "all servers, separated by commas")
	flag.Parse()
	journal, err := os.OpenFile("journal", os.O_CREATE|os.O_WRONLY|os.O_APPEND|os.O_SYNC, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	client := &http.Client{Timeout: time.Second, Transport: &http.Transport{DisableKeepAlives: true}}

	http.HandleFunc("POST /orders", func(w http.ResponseWriter, r *http.Request) {
		item, _ := io.ReadAll(r.Body)
		all, copies := strings.Split(*servers, ","), 0
		for _, server := range all {
			if response, err := client.Post("http://"+server+"/copy", "", bytes.NewReader(item)); err == nil {
				response.Body.Close()
				if response.StatusCode == http.StatusOK {
					copies++
				}
			}
		}
		if copies <= len(all)/2 {
			http.Error(w, "no majority", http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("POST /copy", func(w http.ResponseWriter, r *http.Request) {
		item, _ := io.ReadAll(r.Body)
		if _, err := journal.Write(append(item, '\n')); err != nil {
			log.Fatal(err)
		}
	})
	http.HandleFunc("GET /orders", func(w http.ResponseWriter, r *http.Request) { http.ServeFile(w, r, "journal") })
	log.Print("version 1.4.0")
	log.Fatal(http.ListenAndServe(":80", nil))
}
