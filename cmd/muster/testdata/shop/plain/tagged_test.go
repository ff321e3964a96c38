//go:build extra

package plain

import "testing"

func TestTagged(t *testing.T) { t.Log("tagged") }
