// Go-zero is the smoke test of github.com/zeromicro/go-zero.
package main

import (
	"fmt"
	"net/http"
	"os"
	"strings"
	"syscall"

	"github.com/zeromicro/go-zero/core/conf"
	"github.com/zeromicro/go-zero/core/logx"
	"github.com/zeromicro/go-zero/core/proc"
	"github.com/zeromicro/go-zero/rest"
	"github.com/zeromicro/go-zero/rest/httpx"

	"programs/internal/serving"
	"programs/internal/serving/web"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// configuration turns load shedding off, which would depend on the computer's other work.
const configuration = `
Name: shop
Host: 127.0.0.1
Port: %d
Timeout: 60000
CpuThreshold: 0
Log: {Mode: file, Path: logs}
Shutdown: {WrapUpTime: 100ms, WaitTime: 60s}
`

func order(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Item  string `path:"item"`
		Count int    `form:"count,range=[1:9]"`
	}
	if err := httpx.Parse(r, &request); err != nil {
		httpx.Error(w, err)
		return
	}
	httpx.OkJson(w, map[string]int{request.Item: request.Count})
}

func test() {
	address := serving.FreeAddress()
	smoke.Check(os.WriteFile("shop.yaml", fmt.Appendf(nil, configuration, address.Port), 0o600))
	var config rest.RestConf
	smoke.Check(conf.Load("shop.yaml", &config))

	server := smoke.Must(rest.NewServer(config))
	server.AddRoute(rest.Route{Method: http.MethodGet, Path: "/order/:item", Handler: order})
	server.AddRoute(rest.Route{Method: http.MethodGet, Path: "/stop", Handler: func(w http.ResponseWriter,
		_ *http.Request) {
		smoke.Check(syscall.Kill(os.Getpid(), syscall.SIGTERM))
		smoke.Receive(proc.Done())
		smoke.Await(func() bool { return !serving.Accepts(address.String()) })
		httpx.OkJson(w, "answered after the listener closed")
	}})
	wrappedUp, stopped := make(chan string, 1), make(chan struct{})
	proc.AddWrapUpListener(func() { wrappedUp <- "wrapped up" })
	go func() {
		server.Start()
		close(stopped)
	}()
	smoke.Await(func() bool { return serving.Accepts(address.String()) })

	for _, path := range []string{"/order/tea?count=2", "/order/tea?count=12", "/nothing", "/stop"} {
		fmt.Println(path, web.Describe(http.Get("http://"+address.String()+path)))
	}
	fmt.Println(smoke.Receive(wrappedUp))
	smoke.Receive(stopped)
	smoke.Await(func() bool {
		return strings.Contains(string(smoke.Must(os.ReadFile("logs/access.log"))), "Got signal 15")
	})
	smoke.Check(logx.Close())
	fmt.Println("the signal is in the log:", smoke.Mode("logs/access.log"))
}
