package golden

import (
	"embed"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

// Case is one exchange that was recorded.
type Case struct {
	ID    string `json:"id"`
	About string `json:"about"`
	// Members is not empty if the case needs exactly three nodes, because it depends on which node is responsible or on
	// what each node knows.
	Members string `json:"members"`
	// Steps are decoded during the replay, because they may refer to earlier answers.
	Steps []json.RawMessage `json:"steps"`
}

// Nodes returns the number of nodes that the case uses.
func (c Case) Nodes() int {
	maximum := 0
	for _, raw := range c.Steps {
		var asked struct {
			Node int `json:"node"`
		}
		if json.Unmarshal(raw, &asked) == nil {
			maximum = max(maximum, asked.Node)
		}
	}
	return maximum + 1
}

// recordings holds the cases and the lists of deliberate differences.
//
//go:embed recordings
var recordings embed.FS

const (
	folder        = "recordings"
	fileEnd       = ".json"
	nacos1        = "nacos1"
	withAccounts  = "auth"
	accountsFile  = "accounts"
	differenceEnd = ".md"
)

// Files returns the sorted names of a profile's recordings. The profiles are nacos1, nacos2, and auth for nacos2 with
// Accounts.
func Files(profile string) []string {
	entries, err := recordings.ReadDir(folder)
	if err != nil {
		panic(err) // the recordings are embedded
	}
	var names []string
	for _, entry := range entries {
		name, isFile := strings.CutSuffix(entry.Name(), fileEnd)
		if isFile && profileOf(name) == profile {
			names = append(names, name)
		}
	}
	return names
}

func profileOf(name string) string {
	for _, profile := range []string{nacos1, withAccounts} {
		if strings.HasPrefix(name, profile) {
			return profile
		}
	}
	return "nacos2"
}

// Accounts returns the accounts file that the auth recordings need.
func Accounts() []byte {
	text, err := recordings.ReadFile(folder + "/" + accountsFile)
	if err != nil {
		panic(err) // the file is embedded
	}
	return text
}

// Read returns the cases of a file that Files names.
func Read(file string) ([]Case, error) {
	content, err := recordings.ReadFile(folder + "/" + file + fileEnd)
	if err != nil {
		known := slices.Concat(Files("nacos2"), Files(nacos1), Files(withAccounts))
		return nil, fmt.Errorf("unknown recording %q; choose one of %s", file, strings.Join(known, ", "))
	}
	var document struct {
		Cases []Case `json:"cases"`
	}
	if err := json.Unmarshal(content, &document); err != nil {
		return nil, fmt.Errorf("recording %s: %w", file, err)
	}
	if len(document.Cases) == 0 {
		return nil, fmt.Errorf("recording %s has no cases", file)
	}
	return document.Cases, nil
}

// Sometimes reports whether a reason marks its difference as dependent on timing.
func Sometimes(reason string) bool { return strings.HasPrefix(reason, "Sometimes") }

// Intended returns the reasons for the node's deliberate differences, by "file/case".
func Intended() map[string]string {
	entries, err := recordings.ReadDir(folder)
	if err != nil {
		panic(err) // the recordings are embedded
	}
	reasons := map[string]string{}
	for _, entry := range entries {
		if !strings.HasSuffix(entry.Name(), differenceEnd) {
			continue
		}
		text, err := recordings.ReadFile(folder + "/" + entry.Name())
		if err != nil {
			panic(err)
		}
		for line := range strings.Lines(string(text)) {
			if cells := strings.Split(line, "|"); len(cells) > 3 && strings.Contains(cells[1], "/") {
				reasons[strings.Trim(cells[1], " `")] = strings.TrimSpace(cells[2])
			}
		}
	}
	return reasons
}
