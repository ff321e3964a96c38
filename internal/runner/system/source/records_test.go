package source

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/internal/runner/system/fit"
	"muster/model"
	"muster/model/testing/slow"
	"muster/registries/known"
	"muster/scenarios"
)

var records = flag.String("records", "", "write every fitted scenario of every system into this absolute `folder`")

// recorded is a spec, and why its target denies persistent writes, if it does.
type recorded struct {
	Spec
	denied string
}

func (r recorded) resolve() (Resolved, error) {
	resolved, err := r.Resolve()
	resolved.Clients.PersistentDenied = r.denied
	return resolved, err
}

// everySystem returns a spec of each kind of system, in each placement and variant, by a name for its file of records.
// Relative paths begin at the root of the repository. Nothing contacts the targets.
func everySystem() map[string]recorded {
	target := []string{"http://127.0.0.1:1", "http://127.0.0.1:2", "http://127.0.0.1:3"}
	servers := map[string]Spec{
		"own": {}, "node": {Node: "example.com/node", Tags: []string{"a"}}, "next": {Next: "example.com/next"},
		"etcd-next": {Registry: "etcd@3.5.7", Next: "3.6.1"}, "store": {Finding: "raft"},
		"bug":       {Finding: "nats#7564", Release: "fixed"},
		"phonebook": {System: "cmd/muster/testdata/phonebook/system.yaml"},
		"kine":      {System: "examples/kine/system.yaml"},
		"discovery": {System: "examples/discovery/system.yaml", Node: "example.com/node"},
	}
	for _, registry := range known.All() {
		servers[registry.Facts().Name] = Spec{Registry: registry.Facts().Name}
	}
	const program = "example.com/shop {servers} {ip}"
	variants := map[string]Variant{
		"plain": {}, "as-nacos": {AsNacos: true}, "grpc": {Protocol: "grpc"}, "http": {Protocol: "http"},
		"nacos1": {Profile: "nacos1"}, "nacos2": {Profile: "nacos2"}, "defect": {Defects: []string{"distro/skipSync"}},
		"service":  {Applications: model.Applications{Service: "shop"}},
		"provider": {Applications: model.Applications{Service: "shop", Provider: program}},
		"consumer": {Applications: model.Applications{Service: "shop", Consumer: program}},
		"both":     {Applications: model.Applications{Service: "shop", Provider: program, Consumer: program}},
	}
	all := map[string]recorded{}
	for server, spec := range servers {
		for variant, v := range variants {
			spec.Variant = v
			live := spec
			live.Live = true
			running := live
			running.Target = target
			operated := running
			operated.Operated = true
			operated.LinearizableReads = true
			for placement, placed := range map[string]recorded{
				"simulated": {spec, ""}, "live": {live, ""}, "target": {running, ""}, "operated": {operated, ""},
				"denying": {running, "403"},
			} {
				all[server+"-"+variant+"-"+placement] = placed
			}
		}
	}
	return all
}

// usersFiles returns scenarios from files: with defaults, with their own expectations, and with settings.
func usersFiles(t *testing.T, folder string) (all []scenarios.Scenario) {
	const kill = "plan: [{at: 20s, fault: {kind: kill, on: [leader]}}, " +
		"{at: 40s, fault: {kind: restart, on: [victims]}}]\n"
	for i, text := range []string{
		kill,
		"load: {lease: 20s, unhealthy_after: 10s}",
		kill + "expect: {kept: holds, no-ghost: holds, local-reads-linearizable: violated}\nbounds: {converge: 9s}",
		kill + "cluster: {settings: {election-timeout: 5000}}",
		kill + "cluster: {settings: {nacos.naming.data.warmup: true, nacos.naming.expireInstance: false}}",
		kill + "cluster: {as_nacos: true, disk: strict}\nobjectives: {dead_listed: 40s}",
		kill + "load: {protocol: grpc, etcd: {new_leases: true}}",
		"cluster: {settings_file: application.properties}\nload: {leaving: 1}",
	} {
		path := filepath.Join(folder, fmt.Sprintf("file%d.yaml", i))
		require.NoError(t, os.WriteFile(path, []byte(text), 0o666))
		read, err := scenarios.ReadFile(path)
		require.NoError(t, err)
		all = append(all, read...)
	}
	return all
}

// record returns all that fitting decides for a system: its names, its refusals, and each scenario with its omissions.
func record(t *testing.T, flags recorded, chosen []scenarios.Scenario) string {
	spec, err := flags.resolve()
	if err != nil {
		return fmt.Sprintln("refused:", err)
	}
	again, err := spec.Resolve()
	require.NoError(t, err)
	require.Equal(t, spec.Slug(), again.Slug(), "resolving a resolved spec changes its name")
	require.Equal(t, spec.Flags(), again.Flags(), "resolving a resolved spec changes its flags")
	var text strings.Builder
	fmt.Fprintln(&text, spec.Slug(), spec.Flags(), spec.Variant.Flags(), spec.KnownInSearches().Released)
	catalog, err := fit.All(spec.Description, nil)
	fmt.Fprintln(&text, "catalog:", len(catalog.Scenarios), catalog.NotRun, err)
	for _, scenario := range chosen {
		text.WriteString(recordOne(t, spec, scenario))
	}
	return text.String()
}

// recordOne returns all that fitting decides for one scenario. It checks that the result is valid, and that each
// omission has a reason.
func recordOne(t *testing.T, spec Resolved, scenario scenarios.Scenario) string {
	d := spec.Description
	skips := fmt.Sprintf("%s: skips: %s\n", scenario.Name, fit.Skips(d, scenario))
	one, err := fit.All(d, []scenarios.Scenario{scenario})
	if err != nil {
		return skips + fmt.Sprintln("  refused:", err)
	}
	fitted := one.Scenarios[0]
	invalid := fitted.Validate()
	if d.Can.StartNodes { // a target may have too few nodes, which muster live reports
		require.NoError(t, invalid, "%s on %s", scenario.Name, spec.Slug())
	}
	for _, o := range one.Omitted[fitted.Name] {
		require.NotEmpty(t, o.Why, "%s of %s on %s", o.What, scenario.Name, spec.Slug())
	}
	encoded, err := json.Marshal([]any{fitted, one.Omitted, fit.Changes(d, fitted)})
	folder := spec.Job("runs", fitted, 1).Folder
	return skips + fmt.Sprintf("  %s\n  %s %v %v\n", folder, encoded, err, invalid)
}

// To see what a change does to fitting, run this test with -records before and after it, in the same checkout, and
// compare the two folders with diff -r. Without that flag, it fits only the files.
func TestRecords(t *testing.T) {
	slow.Test(t, "it fits scenarios to hundreds of systems")
	t.Chdir("../../../..")
	folder := t.TempDir()
	settings := filepath.Join(folder, "application.properties")
	require.NoError(t, os.WriteFile(settings, []byte("nacos.naming.expireInstance=false\nserver.port=1\n"), 0o666))
	chosen := usersFiles(t, folder)
	if *records != "" {
		chosen = slices.Concat(chosen, scenarios.Catalog(), scenarios.ApplicationCatalog())
		require.NoError(t, os.MkdirAll(*records, 0o777))
	}
	systems := everySystem()
	etcdFile := Variant{Settings: "internal/runner/system/source/testdata/etcd.yaml"}
	nacosFile := Variant{Settings: "internal/runner/system/source/testdata/application.properties"}
	for name, spec := range map[string]Spec{
		"etcd": {Registry: "etcd", Variant: etcdFile}, "own": {Variant: nacosFile},
		"as-nacos": {Variant: Variant{Settings: nacosFile.Settings, AsNacos: true}},
		"node":     {Node: "example.com/node", Variant: nacosFile},
		"nacos":    {Registry: "nacos", Live: true, Variant: nacosFile},
	} {
		systems[name+"-settings"] = recorded{Spec: spec}
	}
	for name, spec := range systems {
		text := strings.ReplaceAll(record(t, spec, chosen), folder, "FILES")
		if *records != "" {
			require.NoError(t, os.WriteFile(filepath.Join(*records, name), []byte(text), 0o666))
		}
	}
}
