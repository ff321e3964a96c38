package markdown

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestTable(t *testing.T) {
	assert.Equal(t, "| | name | runs |\n|---|---|--:|\n", Header("", "name", "runs:"))
	assert.Equal(t, "| | **a** | 3 |\n", Row(nil, "**a**", 3))
	assert.Equal(t, `| a \|\| b | c \| d | e f |`+"\n", Row("a || b", `c \| d`, "e\nf"), "no text leaves its cell")
}
