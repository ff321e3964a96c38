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
	// Members, if not empty, says that the case holds for a cluster of three only, because it matters which of them is
	// responsible, which is decided by their number and order, or what one knows and another does not.
	Members string `json:"members"`
	// Steps are read one by one as they are played, since they may refer to what came before.
	Steps []json.RawMessage `json:"steps"`
}

// Nodes is how many nodes the case asks.
func (c Case) Nodes() int {
	most := 0
	for _, raw := range c.Steps {
		var asked struct {
			Node int `json:"node"`
		}
		if json.Unmarshal(raw, &asked) == nil {
			most = max(most, asked.Node)
		}
	}
	return most + 1
}

// recordings are the files of recorded cases, and the lists of differences that are meant.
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

// Files names the files of recordings that a cluster of a profile is held against, in a fixed order: nacos1, nacos2, or
// auth for nacos2 with the accounts of Accounts.
func Files(profile string) []string {
	entries, err := recordings.ReadDir(folder)
	if err != nil {
		panic(err) // they are part of the program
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

// profileOf is that of a file of recordings.
func profileOf(name string) string {
	for _, profile := range []string{nacos1, withAccounts} {
		if strings.HasPrefix(name, profile) {
			return profile
		}
	}
	return "nacos2"
}

// Accounts is the file of accounts, as a node reads it, that the clusters of the recordings auth had.
func Accounts() []byte {
	text, err := recordings.ReadFile(folder + "/" + accountsFile)
	if err != nil {
		panic(err) // it is part of the program
	}
	return text
}

// Read reads one of the files.
func Read(file string) ([]Case, error) {
	content, err := recordings.ReadFile(folder + "/" + file + fileEnd)
	if err != nil {
		known := slices.Concat(Files("nacos2"), Files(nacos1), Files(withAccounts))
		return nil, fmt.Errorf("there are no recordings %q: want one of %s", file, strings.Join(known, ", "))
	}
	var document struct {
		Cases []Case `json:"cases"`
	}
	if err := json.Unmarshal(content, &document); err != nil {
		return nil, fmt.Errorf("recordings %s: %w", file, err)
	}
	if len(document.Cases) == 0 {
		return nil, fmt.Errorf("recordings %s: no cases", file)
	}
	return document.Cases, nil
}

// Sometimes says of the reason of a meant difference that timing decides whether the case differs.
func Sometimes(reason string) bool { return strings.HasPrefix(reason, "Sometimes") }

// Meant are the cases in which the node of this house differs from the recorded one on purpose, as "file/case", with
// the reasons.
func Meant() map[string]string {
	entries, err := recordings.ReadDir(folder)
	if err != nil {
		panic(err) // they are part of the program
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
