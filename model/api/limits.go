package api

import "unicode/utf16"

// The limits of Nacos 2.x (ParamCheckRule, Constants). Lengths count UTF-16 units, as Java does.
const (
	MaxNamespace = 64
	MaxGroup     = 128
	MaxService   = 512
	MaxCluster   = 64
	// MaxMetadata limits MetadataLength.
	MaxMetadata = 1024
	MaxPort     = 65535
	// A weight is 0, or from MinWeight to MaxWeight.
	MinWeight, MaxWeight = 0.01, 10_000
)

// MetadataLength returns the total length of the keys and values.
func MetadataLength(metadata map[string]string) (length int) {
	for key, value := range metadata {
		for _, char := range key + value {
			length += utf16.RuneLen(char)
		}
	}
	return length
}
