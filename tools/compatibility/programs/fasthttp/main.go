// Fasthttp is the smoke test of github.com/valyala/fasthttp.
package main

import (
	"errors"
	"fmt"
	"net"
	"syscall"

	"github.com/valyala/fasthttp"
	"github.com/valyala/fasthttp/reuseport"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// serve starts a server that answers with its name, or with the body of the request.
func serve(name, address string) (*fasthttp.Server, string) {
	listener := smoke.Must(reuseport.Listen("tcp4", address))
	server := &fasthttp.Server{TCPKeepalive: true, Handler: func(c *fasthttp.RequestCtx) {
		if c.IsPost() {
			c.SetBody(c.PostBody())
			return
		}
		c.SetBodyString(name)
		c.SetConnectionClose()
	}}
	go func() { smoke.Check(server.Serve(listener)) }()
	return server, listener.Addr().String()
}

// answers returns which servers answer a hundred connections.
func answers(address string) map[string]bool {
	names := map[string]bool{}
	for range 100 {
		_, name, err := fasthttp.GetTimeout(nil, "http://"+address, smoke.Patience)
		names[string(smoke.Must(name, err))] = true
	}
	return names
}

func test() {
	old, address := serve("old", serving.AnyPort)
	_, err := net.Listen("tcp", address)
	fmt.Println("without SO_REUSEPORT the port is in use:", errors.Is(err, syscall.EADDRINUSE))
	serve("new", address)
	fmt.Println("two servers:", answers(address))
	smoke.Check(old.Shutdown())
	fmt.Println("after the handover:", answers(address))

	var request fasthttp.Request
	var response fasthttp.Response
	request.SetRequestURI("http://" + address)
	request.Header.SetMethod(fasthttp.MethodPost)
	request.SetBody(smoke.Bytes(1, 2<<20))
	smoke.Check((&fasthttp.PipelineClient{Addr: address}).DoTimeout(&request, &response, smoke.Patience))
	fmt.Println("echo:", response.StatusCode(), smoke.Digest(response.Body()))
}
