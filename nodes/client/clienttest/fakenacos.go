package clienttest

import (
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

// This file is an in-memory registry with version 1 of Nacos's HTTP API, for tests of clients.

// Registry is as much of a registry as the workload needs: a perfect one, whose nodes share their memory, that answers
// at once and drops ephemeral instances after 30 s without a heartbeat.
type Registry struct {
	mu       sync.Mutex
	services map[string]map[string]*instance
	disturb  func(node int, r *http.Request) Disturbance
}

// NewRegistry returns an empty registry.
func NewRegistry() *Registry { return &Registry{services: map[string]map[string]*instance{}} }

// Services returns the number of services.
func (f *Registry) Services() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return len(f.services)
}

type instance struct {
	host map[string]any
	beat time.Time
}

// Disturbance is what goes wrong with one request.
type Disturbance int

// The disturbances.
const (
	Nothing     Disturbance = iota
	NotDone                 // 500, and it was not done
	DoneAnd500              // 500, but it was done
	DoneAndHung             // done, but no answer comes
	Refused                 // 400
)

// Node returns the handler of the node with an index.
func (f *Registry) Node(number int) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = r.ParseForm() // reads the body, for which nobody else shall wait; what cannot be read has no parameters
		wrong := f.disturbance(number, r)
		switch wrong {
		case NotDone:
			http.Error(w, "did not find the Leader node", 500)
			return
		case Refused:
			http.Error(w, "refused", 400)
			return
		}
		answer := f.do(r)
		switch wrong {
		case DoneAnd500:
			http.Error(w, "Read timed out", 500)
		case DoneAndHung:
			<-r.Context().Done()
		default:
			io.WriteString(w, answer)
		}
	})
}

// Disturb lets a function decide what goes wrong with each later request. One call of it comes at a time.
func (f *Registry) Disturb(disturb func(node int, r *http.Request) Disturbance) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.disturb = disturb
}

func (f *Registry) disturbance(node int, r *http.Request) Disturbance {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.disturb == nil {
		return Nothing
	}
	return f.disturb(node, r)
}

func (f *Registry) do(r *http.Request) string {
	f.mu.Lock()
	defer f.mu.Unlock()
	name := r.FormValue("serviceName")
	service := f.services[name]
	if service == nil {
		service = map[string]*instance{}
		f.services[name] = service
	}
	for key, i := range service {
		if i.host["ephemeral"].(bool) && time.Since(i.beat) > 30*time.Second {
			delete(service, key)
		}
	}
	key := r.FormValue("ip") + ":" + r.FormValue("port")
	known := service[key]
	switch r.Method + " " + strings.TrimPrefix(r.URL.Path, "/nacos/v1/ns/instance") {
	case "GET /nacos/v1/ns/service/list":
		delete(f.services, name) // it was not asked for
		names := []string{}
		for grouped := range f.services {
			names = append(names, strings.TrimPrefix(grouped, "DEFAULT_GROUP@@"))
		}
		body, _ := json.Marshal(map[string]any{"count": len(names), "doms": names})
		return string(body)
	case "DELETE /nacos/v1/ns/service":
		delete(f.services, name)
		delete(f.services, "DEFAULT_GROUP@@"+name)
	case "GET /list":
		hosts := []any{}
		for _, i := range service {
			hosts = append(hosts, i.host)
		}
		body, _ := json.Marshal(map[string]any{"name": name, "hosts": hosts})
		return string(body)
	case "PUT /beat":
		if known == nil {
			return `{"clientBeatInterval":5000,"code":20404,"lightBeatEnabled":true}`
		}
		known.beat = time.Now()
		return `{"clientBeatInterval":5000,"code":10200,"lightBeatEnabled":true}`
	case "DELETE ":
		delete(service, key)
	case "POST ", "PUT ":
		port, _ := strconv.Atoi(r.FormValue("port"))
		weight, _ := strconv.ParseFloat(r.FormValue("weight"), 64)
		host := map[string]any{
			"ip": r.FormValue("ip"), "port": port, "weight": weight, "healthy": true, "enabled": true,
			"ephemeral": r.FormValue("ephemeral") == "true", "clusterName": "DEFAULT",
			"metadata": json.RawMessage(r.FormValue("metadata")),
		}
		if known == nil {
			known = &instance{}
			service[key] = known
		}
		known.host, known.beat = host, time.Now()
	}
	return "ok"
}
