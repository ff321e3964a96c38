package source

import (
	"cmp"
	"fmt"

	"muster/internal/system"
	"muster/internal/system/source/settingsfile"
	"muster/registries"
	"muster/registries/nacos"
)

// settingsReader returns the function that reads a server's files of settings. A pipe can be read only once, so the
// spec keeps the result for the file of --settings.
func (s Spec) settingsReader(server system.Server) func(string) (system.SettingsFile, error) {
	owner := cmp.Or[registries.Registry](server.Driver, nacos.Registry{})
	return func(path string) (none system.SettingsFile, _ error) {
		if s.settings != nil && path == s.Settings {
			return *s.settings, nil
		}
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
}

// resolveSettings reads the file of --settings, if there is one.
func (s Spec) resolveSettings() (Spec, error) {
	if s.Settings == "" || s.settings != nil {
		return s, nil
	}
	file, err := s.Describe().Server.Settings.Read(s.Settings)
	if err != nil {
		return s, fmt.Errorf("--settings: %w", err)
	}
	s.settings = &file
	return s, nil
}
