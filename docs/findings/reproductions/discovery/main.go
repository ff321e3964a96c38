// Command splitstart shows that nodes of bilibili/discovery that start together can stay split.
//
// It starts three processes of the server on the loopback interface, until a cluster has a node that lacks a peer. It
// waits, registers an instance at each node, and counts what each node lists. It exits with 1 if a node lacks an
// instance, and with 2 on an error.
//
// Suggested fix: in line 154 of discovery/syncup.go, add the configured d.c.Nodes to the registered nodes. With that,
// no node lacked a peer in 20 starts. A retired node must then be removed from the configuration. As a workaround,
// start the nodes one by one: with -interval 1s, no node lacked a peer in 10 starts.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

const size = 3

// configuration has the timeouts of the server's sample file.
const configuration = `nodes = ["%s"]
env = {region = "region", zone = "zone", host = "n%d", DeployEnv = "dev"}
httpServer = {addr = "%s", timeout = "40s"}
httpClient = {dial = "1s", keepAlive = "120s", timeout = "40s"}
log = {stdout = true}
`

var (
	server   = flag.String("server", "discovery", "the server's executable")
	starts   = flag.Int("starts", 20, "how many clusters to start at most")
	interval = flag.Duration("interval", 0, "the time between the starts of two nodes")
	wait     = flag.Duration("wait", 70*time.Second, "how long a cluster gets to recover; nodes renew every 30s")
)

func main() {
	flag.Parse()
	for start := 1; start <= *starts; start++ {
		fmt.Printf("start %d: ", start)
		switch split, err := try(); {
		case err != nil:
			fmt.Fprintln(os.Stderr, err)
			os.Exit(2)
		case split:
			os.Exit(1)
		}
	}
}

// try starts a cluster, and reports whether it stays split.
func try() (split bool, err error) {
	folder, err := os.MkdirTemp("", "splitstart")
	if err != nil {
		return false, err
	}
	defer os.RemoveAll(folder)
	nodes, err := freeAddresses()
	if err != nil {
		return false, err
	}
	for i, node := range nodes {
		file := filepath.Join(folder, fmt.Sprint(i), "discovery.toml") // the server requires this name
		if err := os.Mkdir(filepath.Dir(file), 0o777); err != nil {
			return false, err
		}
		text := fmt.Appendf(nil, configuration, strings.Join(nodes, `", "`), i+1, node)
		if err := os.WriteFile(file, text, 0o666); err != nil {
			return false, err
		}
		process := exec.Command(*server, "-conf", file)
		if err := process.Start(); err != nil {
			return false, err
		}
		defer process.Wait()
		defer process.Process.Kill()
		time.Sleep(*interval)
	}
	time.Sleep(2 * time.Second)
	return staysSplit(nodes)
}

func staysSplit(nodes []string) (bool, error) {
	counts := make([]int, size)
	for i, node := range nodes {
		var known []any
		if err := call("GET", node, "nodes", &known); err != nil {
			return false, err
		}
		counts[i] = len(known)
	}
	fmt.Printf("the nodes know %v of %d nodes\n", counts, size)
	if slices.Min(counts) == size {
		return false, nil
	}

	time.Sleep(*wait)
	const service = "zone=zone&env=dev&appid=orders&status=1"
	for i, node := range nodes {
		request := fmt.Sprintf("register?%s&hostname=host%d&addrs=http://%s", service, i, node)
		if err := call("POST", node, request, nil); err != nil {
			return false, err
		}
	}
	time.Sleep(time.Second)
	for i, node := range nodes {
		var list struct{ Instances map[string][]any }
		if err := call("GET", node, "fetch?"+service, &list); err != nil {
			return false, err
		}
		counts[i] = len(list.Instances["zone"])
	}
	fmt.Printf("  after %v, they list %v of %d new instances\n", *wait, counts, size)
	return slices.Min(counts) < size, nil
}

// call sends a request to a node, and decodes the answer's data.
func call(method, node, path string, data any) error {
	request, err := http.NewRequest(method, "http://"+node+"/discovery/"+path, nil)
	if err != nil {
		return err
	}
	response, err := (&http.Client{Timeout: 10 * time.Second}).Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	answer := struct {
		Code int
		Data any
	}{Data: data}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return fmt.Errorf("%s: %w", request.URL, err)
	}
	if answer.Code != 0 {
		return fmt.Errorf("%s: code %d", request.URL, answer.Code)
	}
	return nil
}

func freeAddresses() (addresses []string, _ error) {
	for range size {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer listener.Close()
		addresses = append(addresses, listener.Addr().String())
	}
	return addresses, nil
}
