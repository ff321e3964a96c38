//go:build unchecked && unix && (amd64 || arm64)

package machine

import (
	"context"

	"github.com/tetratelabs/wazero/experimental"
)

// LeavesOutChecks reports whether this build's wazero can omit bounds checks, which doubles its speed.
const LeavesOutChecks = true

// withoutChecks makes wazero omit bounds checks. Stock wazero cannot, so the tag "unchecked" needs the go.mod that
// package muster/sim/machine/unchecked generates. The Makefile uses it.
func withoutChecks(ctx context.Context) context.Context { return experimental.WithUncheckedMemory(ctx) }

// engineFolder returns the cache folder of a checking mode. It includes the patch's revision, which wazero does not
// know.
func engineFolder(c checking) string { return string(c) + "-" + experimental.UncheckedRevision }
