package runs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"muster/model/document"
	"muster/model/run"
	"muster/scenarios"
)

// maxScenarioFiles limits the scenario files in a folder.
const maxScenarioFiles = 10_000

// scenarioFiles returns the YAML and JSON files in a folder, sorted, without hidden ones and schemas.
func scenarioFiles(folder string) (paths []string) {
	entries, _ := os.ReadDir(folder) // what cannot be listed holds no scenarios
	for _, entry := range entries {
		name := entry.Name()
		if name == run.RunFile {
			if r, err := run.Folder(folder).ReadRun(); err == nil && r.Stage != "" {
				return nil
			}
		}
		if !entry.IsDir() && document.HasExtension(name) && name[0] != '.' && !strings.HasSuffix(name, "schema.json") {
			paths = append(paths, filepath.Join(folder, name))
		}
	}
	return paths
}

// HoldsScenarios reports whether path is a folder with scenario files. A run folder is not.
func HoldsScenarios(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir() && len(scenarioFiles(path)) > 0
}

// ReadScenarios reads the scenario files in a folder, without its subfolders.
func ReadScenarios(folder string) (all []scenarios.Scenario, _ error) {
	paths := scenarioFiles(folder)
	if len(paths) > maxScenarioFiles {
		return nil, fmt.Errorf("%s has %d scenario files; the limit is %d", folder, len(paths), maxScenarioFiles)
	}
	var wrong []error
	from := map[string]string{}
	for _, path := range paths {
		found, err := scenarios.ReadFile(path)
		wrong = append(wrong, err)
		for _, s := range found {
			if other, there := from[s.Name]; there {
				wrong = append(wrong,
					fmt.Errorf("%s and %s both define a scenario %s; rename one", other, path, s.Name))
			}
			all, from[s.Name] = append(all, s), path
		}
	}
	return all, errors.Join(wrong...)
}

// InCatalog reports whether a scenario comes from the catalog. A file cannot hold it: a file must have another name,
// and the name decides a run's random choices. A trial needs a file, because its name stands for its whole family.
func InCatalog(s scenarios.Scenario) bool {
	_, err := scenarios.Find(s.Name)
	return err == nil && s.File == "" && !IsTrial(s)
}

// IsTrial reports whether a scenario is one run of a family.
func IsTrial(s scenarios.Scenario) bool {
	isTrialOf := func(f scenarios.Family) bool { return f.Name == s.Name && !f.HasEntry(s) }
	return slices.ContainsFunc(scenarios.Families(), isTrialOf)
}
