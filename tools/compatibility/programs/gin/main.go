// Gin is the smoke test of github.com/gin-gonic/gin.
package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"mime/multipart"
	"net"
	"net/http"
	"os"
	"strings"

	"github.com/gin-gonic/gin"

	"programs/internal/serving"
	"programs/internal/serving/web"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func routes() *gin.Engine {
	gin.SetMode(gin.ReleaseMode)
	router := gin.New()
	router.Use(gin.RecoveryWithWriter(io.Discard))
	router.MaxMultipartMemory = 1 << 10 // uploads go through temporary files
	router.Static("/files", "files")
	router.GET("/panic", func(*gin.Context) { panic("on purpose") })
	router.POST("/order", func(c *gin.Context) {
		var order struct {
			Item string `json:"item" binding:"required"`
		}
		if err := c.ShouldBindJSON(&order); err != nil {
			c.String(http.StatusBadRequest, "%v", err)
			return
		}
		c.JSON(http.StatusCreated, gin.H{"item": order.Item, "from": c.ClientIP()})
	})
	router.POST("/upload", func(c *gin.Context) {
		file := smoke.Must(c.FormFile("file"))
		smoke.Check(c.SaveUploadedFile(file, "files/upload"))
		c.String(http.StatusOK, "%d", file.Size)
	})
	return router
}

func test() {
	router, listener := routes(), serving.Listen()
	go router.RunListener(listener)
	url := "http://" + listener.Addr().String()
	for _, body := range []string{`{"item": "tea"}`, `{}`} {
		fmt.Println("order:", web.Describe(http.Post(url+"/order", "application/json", strings.NewReader(body))))
	}
	fmt.Println("panic:", web.Describe(http.Get(url+"/panic")))

	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	smoke.Must(smoke.Must(form.CreateFormFile("file", "upload")).Write(smoke.Bytes(1, 1<<20)))
	smoke.Check(form.Close())
	fmt.Println("upload:", web.Describe(http.Post(url+"/upload", form.FormDataContentType(), &body)))
	fmt.Println("saved:", smoke.Mode("files"), smoke.Mode("files/upload"))
	fmt.Println("download:", web.Describe(http.Get(url+"/files/upload")))

	go func() { smoke.Check(router.RunUnix("socket")) }()
	dial := func(context.Context, string, string) (net.Conn, error) { return net.Dial("unix", "socket") }
	smoke.Await(func() bool {
		conn, err := net.Dial("unix", "socket")
		return err == nil && conn.Close() == nil
	})
	fmt.Println("is a socket:", smoke.Mode("socket")&os.ModeSocket != 0)
	local := http.Client{Transport: &http.Transport{DialContext: dial}}
	fmt.Println("through it:", web.Describe(local.Get("http://localhost/files/upload")))
}
