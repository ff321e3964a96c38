package story

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"muster/model/words"
)

// AboutSettings marks the sentence about the nodes' settings.
const AboutSettings = "settings"

// maxSettings is how many settings a story names. A shrunk scenario rarely has more.
const maxSettings = 6

// describeSettings returns a sentence about the settings that the nodes had in place of their defaults, if any.
func describeSettings(settings map[string]string) []Sentence {
	if len(settings) == 0 {
		return nil
	}
	var named []string
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		if node, name, own := strings.Cut(key, "/"); own {
			named = append(named, fmt.Sprintf("%s=%s at %s", name, settings[key], node))
		} else {
			named = append(named, key+"="+settings[key])
		}
	}
	text := fmt.Sprintf("The nodes ran with %s.", words.ListOf(named))
	if len(named) > maxSettings {
		text = fmt.Sprintf("The nodes ran with %d settings in place of the defaults; `muster shrink` keeps those "+
			"that matter.", len(named))
	}
	return []Sentence{about(AboutSettings, 0, plain(text, "the scenario has them in cluster.settings"))}
}
