package patches

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"muster/model/gocommand"
)

// Server is a third-party server that bugs are written for.
type Server struct {
	// modules maps the folders of its checkout to their modules, which have Version unless they name one.
	// Bugs edit the one in the folder Main.
	modules       map[string]string
	Main, Version string
	// SystemFile describes a server that is not a --registry, and Command is then the folder of its main package.
	SystemFile, Command string
}

const etcd, consul = "go.etcd.io/etcd/", "github.com/hashicorp/consul"

// Servers maps the names of the folders with bugs to their servers.
var Servers = map[string]Server{
	"etcd": {Main: "server", Version: "v3.6.18", modules: map[string]string{
		"server": etcd + "server/v3", "api": etcd + "api/v3", "pkg": etcd + "pkg/v3",
		"client/pkg": etcd + "client/pkg/v3", "client/v3": etcd + "client/v3",
	}},
	"nats": {Version: "v2.15.2", modules: map[string]string{".": "github.com/nats-io/nats-server/v2"}},
	"consul": {Version: "v1.12.9", modules: map[string]string{
		".": consul, "api": consul + "/api@v1.13.1", "sdk": consul + "/sdk@v0.10.0",
	}},
	"discovery": {
		Version: "v1.2.0", modules: map[string]string{".": "github.com/bilibili/discovery"},
		SystemFile: "examples/discovery/system.yaml", Command: "cmd/discovery",
	},
}

// CheckOut replaces a folder by a copy of the server's release.
func (s Server) CheckOut(ctx context.Context, tree string) error {
	if err := os.RemoveAll(tree); err != nil {
		return err
	}
	for folder, module := range s.modules {
		var downloaded struct{ Dir string }
		if !strings.Contains(module, "@") {
			module += "@" + s.Version
		}
		download := gocommand.New(ctx, os.TempDir(), nil, "mod", "download", "-json", module)
		output, err := gocommand.Output(download)
		if err := cmp.Or(err, json.Unmarshal([]byte(output), &downloaded)); err != nil {
			return fmt.Errorf("%s: %w\n%s", module, err, output)
		}
		if err := os.CopyFS(filepath.Join(tree, folder), os.DirFS(downloaded.Dir)); err != nil {
			return err
		}
	}
	return nil
}
