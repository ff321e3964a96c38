package httpapi

import (
	"encoding/json"
	"errors"
	"strings"

	"muster/nodes/jackson"
)

// parseMetadata reads metadata as a JSON object of texts, numbers and booleans, or as k=v pairs separated by commas
// (Nacos: UtilsAndCommons.parseMetadata). Blanks belong to keys and values. A null value drops its key, at every node
// alike; Nacos keeps it at the owner and drops it elsewhere. JSON null is no metadata.
func parseMetadata(text string) (map[string]string, error) {
	metadata := map[string]string{}
	if jackson.Blank(text) {
		return metadata, nil
	}
	var object map[string]string
	if jackson.Unmarshal([]byte(text), &object) == nil {
		return notNil(object), nil
	}
	malformed := errors.New("metadata format incorrect:" + text)
	if json.Valid([]byte(text)) {
		return nil, malformed
	}
	for _, pair := range splitJava(text, ",") {
		parts := splitJava(pair, "=")
		if len(parts) != 2 {
			return nil, malformed
		}
		metadata[parts[0]] = parts[1]
	}
	return metadata, nil
}

// splitJava splits as String.split does: empty parts at the end are dropped, so that nothing is left of separators
// alone.
func splitJava(text, separator string) []string {
	parts := strings.Split(text, separator)
	for len(parts) > 0 && len(text) > 0 && parts[len(parts)-1] == "" {
		parts = parts[:len(parts)-1]
	}
	return parts
}
