package serverlog

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"muster/model/words"
)

// complains matches the words of an error message.
var complains = regexp.MustCompile(
	`(?i)\b(error|invalid|unknown|not defined|unrecognized|must|should|cannot|failed|exception)\b`)

// RefusedSettings returns the error for a node that has exited while it started with an operator's arguments, in any
// form. It quotes the line of the output that is most likely to say why.
func RefusedSettings(node string, arguments, output []string) error {
	var given []string
	for _, argument := range arguments {
		name, _, _ := strings.Cut(strings.TrimPrefix(argument, "-D"), "=")
		given = append(given, strings.FieldsFunc(strings.TrimLeft(name, "-"), func(r rune) bool { return r == '.' })...)
	}
	names := func(line string) bool {
		return slices.ContainsFunc(given, func(w string) bool { return len(w) > 3 && strings.Contains(line, w) })
	}
	reason, best := "it printed nothing", 0
	for _, line := range output {
		if usage.MatchString(line) && best > 1 {
			break
		}
		score := 1
		if complains.MatchString(line) {
			score = 2
			if names(line) {
				score = 3
			}
		}
		if line = strings.TrimSpace(line); line != "" && score >= best {
			reason, best = line, score
		}
	}
	var structured struct{ Error string }
	if json.Unmarshal([]byte(reason), &structured) == nil && structured.Error != "" {
		reason = structured.Error
	}
	return fmt.Errorf("%s does not start with these cluster.settings and cluster.arguments: %s", node,
		words.Elided(reason, 500))
}
