// Command checked provides the service "shop" in Consul with a TTL check. Without an address, it consumes it.
//
//	checked AGENTS [ADDRESS]
package main

import (
	"log"
	"net/http"
	"os"
	"strings"
	"time"

	"github.com/hashicorp/consul/api"
)

func main() {
	agent, _, _ := strings.Cut(os.Args[1], ",")
	client, err := api.NewClient(&api.Config{Address: agent, HttpClient: &http.Client{Timeout: 2 * time.Second}})
	if err != nil {
		log.Fatal(err)
	}
	for ; ; time.Sleep(2 * time.Second) {
		if len(os.Args) > 2 {
			err = provide(client.Agent(), os.Args[2])
		} else {
			err = consume(client.Health())
		}
		if err != nil {
			log.Println(err)
		}
	}
}

// provide passes the instance's check, and registers it if that fails.
func provide(agent *api.Agent, address string) error {
	if agent.UpdateTTL("service:"+address, "", api.HealthPassing) == nil {
		return nil
	}
	return agent.ServiceRegister(&api.AgentServiceRegistration{
		ID: address, Name: "shop", Address: address, Port: 80, Check: &api.AgentServiceCheck{TTL: "5s"},
	})
}

func consume(health *api.Health) error {
	entries, _, err := health.Service("shop", "", true, nil)
	if err != nil {
		return err
	}
	var addresses []string
	for _, entry := range entries {
		addresses = append(addresses, entry.Service.Address)
	}
	log.Println("providers:", addresses)
	return nil
}
