// Shop is a web server: it numbers what it sells, asks another server for the price, and fails when it is told to.
package main

import (
	"fmt"
	"io"
	"log"
	"net/http"
	"os"
	"sync"
)

func main() {
	var mutex sync.Mutex
	sold := 0
	http.HandleFunc("GET /buy/{who}", func(w http.ResponseWriter, r *http.Request) {
		mutex.Lock()
		sold++
		number := sold
		mutex.Unlock()
		fmt.Println("sold", number, "to", r.PathValue("who"))
		fmt.Fprint(w, number)
	})
	http.HandleFunc("GET /price", func(w http.ResponseWriter, _ *http.Request) {
		answer, err := http.Get(os.Getenv("SUPPLIER") + "/price")
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer answer.Body.Close()
		_, _ = io.Copy(w, answer.Body)
	})
	http.HandleFunc("GET /panic", func(http.ResponseWriter, *http.Request) {
		go func() { panic("sold out") }()
	})
	http.HandleFunc("GET /exit", func(http.ResponseWriter, *http.Request) {
		log.Print("closing")
		os.Exit(3)
	})
	config, err := os.ReadFile("/etc/shop")
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println("open:", string(config))
	log.Fatal(http.ListenAndServe(":80", nil))
}
