//go:build !unchecked || !unix || !(amd64 || arm64)

package machine

import "context"

// LeavesOutChecks reports whether this build's wazero can omit bounds checks, which doubles its speed.
const LeavesOutChecks = false

func withoutChecks(ctx context.Context) context.Context { return ctx }

// engineFolder returns the cache folder of a checking mode. wazero separates its own versions inside it.
func engineFolder(c checking) string { return string(c) }
