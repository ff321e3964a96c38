// Zap is the smoke test of go.uber.org/zap with gopkg.in/natefinch/lumberjack.v2.
package main

import (
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"gopkg.in/natefinch/lumberjack.v2"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

// archives waits until the log has this many old files, all compressed, and describes them.
func archives(count int) {
	var names []string
	smoke.Await(func() bool {
		names = smoke.Must(filepath.Glob("logs/app-*"))
		return len(names) == count && len(smoke.Must(filepath.Glob("logs/app-*.log"))) == 0
	})
	for _, name := range names {
		file := smoke.Must(os.Open(name))
		fmt.Println("archive:", smoke.Mode(name),
			smoke.Digest(smoke.Must(io.ReadAll(smoke.Must(gzip.NewReader(file))))))
		smoke.Check(file.Close())
	}
}

func test() {
	config := zap.NewProductionConfig()
	config.EncoderConfig.TimeKey, config.DisableCaller = "", true
	config.OutputPaths = []string{"stdout", os.DevNull}
	smoke.Must(config.Build()).Info("started", zap.Int("workers", 3))

	smoke.Check(os.Mkdir("logs", 0o755))
	smoke.Check(os.WriteFile("logs/app.log", nil, 0o640)) // its successors inherit the mode and the owner
	file := &lumberjack.Logger{Filename: "logs/app.log", MaxSize: 1, Compress: true}
	logger := zap.New(
		zapcore.NewCore(zapcore.NewJSONEncoder(config.EncoderConfig), zapcore.AddSync(file), zap.InfoLevel))
	for i := range 1500 {
		logger.Info(strings.Repeat("x", 1000), zap.Int("line", i))
	}
	archives(1)

	time.Sleep(10 * time.Millisecond) // archives are named after the millisecond
	hangups := make(chan os.Signal, 1)
	signal.Notify(hangups, syscall.SIGHUP)
	smoke.Check(syscall.Kill(os.Getpid(), syscall.SIGHUP))
	received := smoke.Receive(hangups)
	smoke.Check(file.Rotate())
	logger.Warn("rotated", zap.Stringer("signal", received))
	archives(2)
	smoke.Check(file.Close())
	fmt.Print("current: ", smoke.Mode("logs/app.log"), " ", string(smoke.Must(os.ReadFile("logs/app.log"))))
}
