// Fiber is the smoke test of github.com/gofiber/fiber.
package main

import (
	"bufio"
	"fmt"
	"net/http"
	"os"
	"time"

	"github.com/gofiber/fiber/v3"

	"programs/internal/serving"
	"programs/internal/serving/web"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func test() {
	smoke.Check(os.WriteFile("video", smoke.Bytes(1, 1<<20), 0o644))
	app := fiber.New()
	app.Get("/users/:name", func(c fiber.Ctx) error {
		return c.JSON(fiber.Map{"name": c.Params("name"), "from": c.IP()})
	})
	app.Get("/video", func(c fiber.Ctx) error { return c.SendFile("video", fiber.SendFile{ByteRange: true}) })
	app.Get("/events", func(c fiber.Ctx) error {
		return c.SendStreamWriter(func(w *bufio.Writer) {
			for i := range 3 {
				fmt.Fprintln(w, "event", i)
				smoke.Check(w.Flush())
				time.Sleep(10 * time.Millisecond)
			}
		})
	})
	address, served := serving.FreeAddress().String(), make(chan error)
	go func() { served <- app.Listen(address, fiber.ListenConfig{DisableStartupMessage: true}) }()
	smoke.Await(func() bool { return serving.Accepts(address) })

	for _, path := range []string{"/users/ada", "/video", "/events", "/nothing"} {
		fmt.Println(path, web.Describe(http.Get("http://"+address+path)))
	}
	part := smoke.Must(http.NewRequest(http.MethodGet, "http://"+address+"/video", nil))
	part.Header.Set("Range", "bytes=1000-99999")
	fmt.Println("a range:", web.Describe(http.DefaultClient.Do(part)))

	smoke.Check(app.ShutdownWithTimeout(smoke.Patience))
	fmt.Println("shut down:", smoke.Receive(served), serving.Accepts(address))
}
