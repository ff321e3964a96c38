// Prometheus is the smoke test of github.com/prometheus/client_golang.
package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// scrape returns the names of the metrics in order, and their values.
func scrape(url string) (names []string, values map[string]float64) {
	response := smoke.Must(http.Get(url))
	defer response.Body.Close()
	text := string(smoke.Must(io.ReadAll(response.Body)))
	if response.StatusCode != http.StatusOK {
		smoke.Check(fmt.Errorf("%s: %s", response.Status, strings.Join(strings.Fields(text), " ")))
	}
	values = map[string]float64{}
	for line := range strings.Lines(text) {
		if fields := strings.Fields(line); fields[0] != "#" {
			names = append(names, fields[0])
			values[fields[0]] = smoke.Must(strconv.ParseFloat(fields[len(fields)-1], 64))
		}
	}
	return names, values
}

func test() {
	registry, listener := prometheus.NewRegistry(), serving.Listen()
	registry.MustRegister(collectors.NewProcessCollector(collectors.ProcessCollectorOpts{ReportErrors: true}),
		collectors.NewGoCollector())
	go http.Serve(listener, promhttp.HandlerFor(registry, promhttp.HandlerOpts{}))
	url := "http://" + listener.Addr().String()

	names, before := scrape(url)
	for _, name := range names {
		if strings.HasPrefix(name, "process_") {
			fmt.Println(name)
		}
	}
	for _, name := range []string{
		"process_resident_memory_bytes", "process_virtual_memory_bytes", "process_max_fds", "go_goroutines",
		"go_memstats_heap_alloc_bytes", "go_threads",
	} {
		fmt.Println(name, "is positive:", before[name] > 0)
	}
	age := time.Since(time.Unix(int64(before["process_start_time_seconds"]), 0))
	fmt.Println("started a moment ago:", age.Abs() < smoke.Patience)

	for range 5 {
		defer smoke.Must(os.Open(os.DevNull)).Close()
	}
	_, after := scrape(url)
	fmt.Println("more open files:", after["process_open_fds"]-before["process_open_fds"])
}
