// Viper is the smoke test of github.com/spf13/viper.
package main

import (
	"fmt"
	"os"

	"github.com/fsnotify/fsnotify"
	"github.com/spf13/viper"

	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func write(name string, workers int) {
	smoke.Check(os.WriteFile(name, fmt.Appendf(nil, "pool:\n  workers: %d\n", workers), 0o644))
}

// watch loads config.yaml from a folder. It returns a function that waits until a change has set a number of workers.
func watch(folder string) (await func(what string, workers int)) {
	v, changes := viper.New(), make(chan int, 100)
	v.AddConfigPath(folder)
	smoke.Check(v.ReadInConfig())
	fmt.Println("loaded:", v.AllSettings())
	v.OnConfigChange(func(fsnotify.Event) { changes <- v.GetInt("pool.workers") })
	v.WatchConfig()
	return func(what string, workers int) {
		for smoke.Receive(changes) != workers { // a file that is being written may be empty
		}
		fmt.Println(what, workers)
	}
}

// publish switches the link mounted/data to a new folder, as Kubernetes does with a ConfigMap.
func publish(version string, workers int) {
	smoke.Check(os.MkdirAll("mounted/"+version, 0o755))
	write("mounted/"+version+"/config.yaml", workers)
	smoke.Check(os.Symlink(version, "mounted/next"))
	smoke.Check(os.Rename("mounted/next", "mounted/data"))
}

func test() {
	write("config.yaml", 1)
	await := watch(".")
	write("config.yaml", 2)
	await("written in place:", 2)
	write("new", 3)
	smoke.Check(os.Rename("new", "config.yaml"))
	await("replaced:", 3)

	publish("first", 4)
	smoke.Check(os.Symlink("data/config.yaml", "mounted/config.yaml"))
	await = watch("mounted")
	publish("second", 5)
	await("link switched:", 5)
}
