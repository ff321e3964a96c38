package manual

import (
	"maps"
	"strconv"
	"strings"

	"muster/registries"
)

// The topics of registries.SettingsFile.Replaced.
const (
	Addresses = "addresses and members"
	Storage   = "storage"
	Logins    = "logins and TLS"
	Logs      = "logs and metrics"
)

// Reasons for registries.SettingsFile.Unused.
const (
	NoClient      = "muster's clients do not use these features"
	SharedAddress = "many of muster's clients share one address"
	OtherFile     = "muster reads no other file; if that has timing, copy it to cluster.settings"
)

// SpringReplaced returns the replaced settings of any Spring application, and a server's own lists by topic.
func SpringReplaced(own map[string]string) map[string]string {
	lists := map[string]string{
		Addresses: `server.* spring.application.* spring.profiles spring.config.activate.* spring.cloud.*
			spring.main.*`,
		Storage: "spring.datasource.* spring.sql.*",
		Logins:  "server.ssl.* spring.security.* security.*",
		Logs:    "logging.* management.* info.* server.tomcat.accesslog.* server.error.*",
	}
	for topic, names := range own {
		lists[topic] += " " + names
	}
	return Ignoring(lists)
}

// SpringUnused returns the unused settings of any Spring application, and a server's own lists by reason.
func SpringUnused(own map[string]string) map[string]string {
	unused := Ignoring(map[string]string{OtherFile: "spring.config.* spring.profiles.* spring.cloud.config.*"})
	maps.Copy(unused, Ignoring(own))
	return unused
}

// Entries returns the number of entries in a list that commas separate.
func Entries(list string) int {
	return len(strings.FieldsFunc(list, func(r rune) bool { return r == ',' || r == ' ' }))
}

// Truth returns the value of a word that YAML 1.1 and Spring take for true or false, and whether it is one.
func Truth(word string) (truth, ok bool) {
	switch strings.ToLower(word) {
	case "true", "yes", "on":
		return true, true
	case "false", "no", "off":
		return false, true
	}
	return false, false
}

// Decimal returns a whole number of YAML 1.1 or of Go's flags, such as 30_000, 0x10 or the octal 010, in decimal. It
// returns any other text unchanged.
func Decimal(text string) string {
	if number, err := strconv.ParseInt(text, 0, 64); err == nil {
		return strconv.FormatInt(number, 10)
	}
	return text
}

// OtherVariable is what a server makes of a variable, if it takes no setting from one. The name remains if it is in
// capitals, so that a driver can list those of its images.
func OtherVariable(given registries.Given) registries.Taken {
	if given.Name != strings.ToUpper(given.Name) {
		return registries.Taken{Value: given.Value}
	}
	return registries.Taken{Name: given.Name, Value: given.Value}
}

// Pairs returns the map of a list such as "a=b c=d".
func Pairs(list string) map[string]string {
	pairs := map[string]string{}
	for pair := range strings.FieldsSeq(list) {
		key, value, _ := strings.Cut(pair, "=")
		pairs[key] = value
	}
	return pairs
}

// SpringFolders are the folders in which a Spring application looks for its files.
var SpringFolders = []string{".", "config", "config/*"}

// SpringFileOptions are the settings that name the files of a Spring application.
var SpringFileOptions = []string{
	"spring.config.location", "spring.config.additional-location", "spring.config.additional.location",
	"spring.config.additionallocation", "spring.config.import",
}
