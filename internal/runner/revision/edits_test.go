package revision

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestOnlyEditsOfSourcesCount(t *testing.T) {
	sources := []string{"/r/go.mod", "/r/store", "/r/store/schema.sql", "/r/lib/raft/log"}
	for path, want := range map[string]bool{
		"/r/store/log.go": true, "/r/go.mod": true, "/r/store/schema.sql": true, "/r/lib/raft": true,
		"/r/store/log_test.go": false, "/r/store/README.md": false, "/r/tool/main.go": false, "/r/main.go": false,
	} {
		assert.Equal(t, want, Edits{path}.Touch(sources), path)
	}
}
