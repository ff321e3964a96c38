// Echo is the smoke test of github.com/labstack/echo.
package main

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"os"
	"os/signal"
	"strings"

	"github.com/labstack/echo/v4"
	"github.com/labstack/echo/v4/middleware"

	"programs/internal/serving"
	"programs/internal/serving/web"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	smoke.Check(os.WriteFile("page.txt", []byte(strings.Repeat("a line of the page\n", 5000)), 0o644))
	e := echo.New()
	e.HideBanner, e.HidePort = true, true
	e.Use(middleware.Gzip(), middleware.BodyLimit("1K"))
	e.File("/page", "page.txt")
	e.POST("/users/:name", func(c echo.Context) error {
		return c.JSON(http.StatusOK, echo.Map{"name": c.Param("name"), "from": c.RealIP(), "scheme": c.Scheme()})
	})

	interrupted, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	serverTLS, clientTLS := web.TLS("h2")
	e.TLSServer.TLSConfig, e.TLSListener = serverTLS, tls.NewListener(serving.Listen(), serverTLS)
	url, served := "https://"+e.TLSListener.Addr().String(), make(chan error)
	go func() { served <- e.StartServer(e.TLSServer) }()

	client := http.Client{Transport: &http.Transport{TLSClientConfig: clientTLS, ForceAttemptHTTP2: true}}
	page, err := client.Get(url + "/page")
	fmt.Println("page:", web.Describe(page, err), "compressed:", page.Uncompressed)
	again := smoke.Must(http.NewRequest(http.MethodGet, url+"/page", nil))
	again.Header.Set("If-Modified-Since", page.Header.Get("Last-Modified"))
	fmt.Println("unchanged:", web.Describe(client.Do(again)))
	for _, size := range []int{10, 2000} {
		body := strings.NewReader(strings.Repeat("x", size))
		fmt.Println("post:", web.Describe(client.Post(url+"/users/ada", "text/plain", body)))
	}

	smoke.Check(smoke.Must(os.FindProcess(os.Getpid())).Signal(os.Interrupt))
	smoke.Receive(interrupted.Done())
	smoke.Check(e.Shutdown(context.Background()))
	fmt.Println("interrupted:", smoke.Receive(served))
}
