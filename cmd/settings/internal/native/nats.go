package native

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/nats-io/nats-server/v2/conf"

	"muster/cmd/settings/internal/value"
	"muster/registries"
)

var (
	// directive matches an include with its path, and keyword the word wherever it is.
	directive = regexp.MustCompile(`(?im)(^|[\s{,;])include[ \t]+("[^"\n]*"|'[^'\n]*'|[^\s;,}"']+)`)
	keyword   = regexp.MustCompile(`(?i)include`)
	variable  = regexp.MustCompile(`\$(\w+)`)
	// simple matches the values of variables that a setting can use, and that cannot break the syntax.
	simple = regexp.MustCompile(`^(\d{1,15}([KMGT]i?B?|[hms]|ms)?|"[\w.]+"|true|false)$`)
)

// disarmed replaces the keyword include, at which the parser would open a file.
const disarmed = "inclusion"

// parseNATS parses the configuration of nats-server, with its own parser. An include becomes the setting include, and
// a variable that is defined nowhere becomes value.Unset.
func parseNATS(text string, variables value.Lookup) ([][]Leaf, error) {
	text = keyword.ReplaceAllString(directive.ReplaceAllString(text, "${1}include: true"), disarmed)
	for _, found := range variable.FindAllStringSubmatch(text, -1) {
		given, _ := variables(found[1])
		if given = value.Clean(given); !simple.MatchString(given) {
			given = `"` + value.Unset + `"`
		}
		if err := os.Setenv(found[1], given); err != nil { // where the parser looks last
			return nil, err
		}
	}
	parsed, err := conf.ParseWithChecks(text)
	if err != nil {
		return nil, &syntaxError{registries.NATS, lineIn(err)}
	}
	return [][]Leaf{leavesOfNATS("", 1, parsed)}, nil
}

var position = regexp.MustCompile(`(?:[Ll]ine |invalid \(:)(\d+)`)

// lineIn returns the line of an error of the parser, which offers it only as text, or else 0. Nothing depends on it but
// the line that is shown.
func lineIn(err error) (line int) {
	if found := position.FindStringSubmatch(err.Error()); found != nil {
		line, _ = strconv.Atoi(found[1]) // 0 if it is too large
	}
	return line
}

// token is a value with what the parser knows about it.
type token interface {
	Value() any
	IsUsedVariable() bool
	Line() int
}

// leavesOfNATS returns the settings in a value, which has a key and a line.
func leavesOfNATS(key string, line int, parsed any) (leaves []Leaf) {
	switch parsed := parsed.(type) {
	case token:
		if parsed.IsUsedVariable() && definesVariable(key) {
			return nil
		}
		return leavesOfNATS(key, parsed.Line(), parsed.Value())
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(parsed)) {
			if name == disarmed {
				leaves = append(leaves, leafAt(line, "include", "true"))
			} else {
				leaves = append(leaves, leavesOfNATS(below(key, name), line, parsed[name])...)
			}
		}
		return leaves
	case []any:
		return []Leaf{leafAt(line, key, list)}
	}
	return []Leaf{leafAt(line, key, fmt.Sprint(parsed))}
}

// definesVariable reports whether a key that others refer to is only a variable. Those are in capitals by convention,
// whereas a setting can be referred to as well.
func definesVariable(key string) bool {
	name := key[strings.LastIndex(key, ".")+1:]
	return name == strings.ToUpper(name)
}
