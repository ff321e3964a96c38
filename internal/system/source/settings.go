package source

import (
	"cmp"
	"fmt"

	"muster/internal/system"
	"muster/internal/system/source/settingsfile"
	"muster/registries"
	"muster/registries/nacos"
)

// readSettings reads a server's own file of settings.
func readSettings(server system.Server, path string) (none system.SettingsFile, _ error) {
	owner := cmp.Or[registries.Registry](server.Driver, nacos.Registry{})
	if owner.Facts().SettingsFile == nil {
		return none, fmt.Errorf("muster cannot read the files of %s; write its settings in cluster.settings",
			owner.Facts().Name)
	}
	file, err := settingsfile.Read(path, owner)
	if err != nil {
		return none, err
	}
	if _, err := server.Settings.Assess(registries.Tuning{Settings: file.Safe}); err != nil {
		return none, fmt.Errorf("%s: %w", path, err)
	}
	return system.SettingsFile{Safe: file.Safe, Summary: file.Summary}, nil
}
