package dependency

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"path/filepath"
	"reflect"
	"strings"

	"muster/internal/runner/simulated"
	"muster/model/gocommand"
	"muster/model/progress"
	"muster/model/run"
	"muster/registries"
	"muster/scenarios"
	"muster/sim/guest"
)

const nacosPort = 8848

// Nacos returns muster's own node, without authentication. A service is named [NAMESPACE##][GROUP@@]NAME, and its
// entries are the addresses of its healthy, enabled instances.
func Nacos() Registry {
	start := func(node run.Machine, all []run.Machine) ([]string, map[string]string) {
		var members []string
		for _, m := range all {
			members = append(members, m.Address)
		}
		return []string{
			"--addr", node.Address, "--members", strings.Join(members, ","), "--data", "/data", "--insecure",
		}, nil
	}
	return Registry{
		Name: "nacos", Build: buildNode, Server: simulated.Server{Port: nacosPort, Start: start},
		Serves: nacosServes, Entries: nacosEntries,
	}
}

// buildNode builds the node in muster's own module, so that its requirements do not affect the user's module.
func buildNode(ctx context.Context) (guest.Program, error) {
	scenarios.UseInstalled()
	root, err := scenarios.ModuleRoot(".")
	if err != nil {
		root, err = requiredSources(ctx) // a test that was built with -trimpath does not know its sources
	}
	if err != nil {
		return guest.Program{}, err
	}
	folder, err := scenarios.BuildFolder(root)
	if err != nil {
		return guest.Program{}, err
	}
	defer progress.IfSlow(progress.Stderr(), "building muster's node for simulated machines …")()
	return guest.Build(ctx, guest.Options{
		Package: "./cmd/registry", Dir: root, Cache: filepath.Join(folder, "guests"), Tags: simulated.Tags,
		Packed: scenarios.Packed(root),
	})
}

// requiredSources returns the folder of the muster that the current module requires.
func requiredSources(ctx context.Context) (string, error) {
	module := path.Dir(reflect.TypeFor[scenarios.Scenario]().PkgPath())
	list := gocommand.New(ctx, "", []string{"GOFLAGS="}, "list", "-mod=readonly", "-m", "-f", "{{.Dir}}", module)
	if root, err := gocommand.Output(list); err == nil && root != "" {
		return root, nil
	}
	return "", fmt.Errorf("the sources of the node are missing; run go mod download %s in the test's module", module)
}

func askNacos(ctx context.Context, dial registries.Dial, address, path string, into any) error {
	return registries.AskJSON(ctx, dial, http.MethodGet, "http://"+address+"/nacos/v1/ns/"+path, "", into)
}

func nacosServes(ctx context.Context, dial registries.Dial, ip string) bool {
	var metrics struct{ Status string }
	address := fmt.Sprintf("%s:%d", ip, nacosPort)
	return askNacos(ctx, dial, address, "operator/metrics", &metrics) == nil && metrics.Status == "UP"
}

func nacosEntries(ctx context.Context, dial registries.Dial, address, service string) (entries []string, _ error) {
	query := url.Values{"serviceName": {service}, "healthyOnly": {"true"}}
	if namespace, name, ok := strings.Cut(service, "##"); ok {
		query.Set("namespaceId", namespace)
		query.Set("serviceName", name)
	}
	var list struct {
		Hosts []struct {
			IP   string
			Port int
		}
	}
	err := askNacos(ctx, dial, address, "instance/list?"+query.Encode(), &list)
	for _, host := range list.Hosts {
		entries = append(entries, fmt.Sprintf("%s:%d", host.IP, host.Port))
	}
	return entries, err
}
