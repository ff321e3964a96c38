package httpapi

import (
	"encoding/json"
	"errors"
	"strings"

	"muster/nodes/jackson"
)

// parseMetadata parses a JSON object of scalars, or comma-separated k=v pairs (Nacos: UtilsAndCommons.parseMetadata).
// It does not trim. JSON null gives an empty map. A null value drops its key; Nacos keeps it at the owner only.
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

// splitJava implements Java's String.split, which drops trailing empty parts.
func splitJava(text, separator string) []string {
	parts := strings.Split(text, separator)
	for len(parts) > 0 && len(text) > 0 && parts[len(parts)-1] == "" {
		parts = parts[:len(parts)-1]
	}
	return parts
}
