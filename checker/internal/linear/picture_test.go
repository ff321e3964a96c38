package linear

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

// The picture's script puts a state into the page as HTML.
func TestStatesInPicturesAreText(t *testing.T) {
	service := model.PersistentService{}.After(model.NewWrite(model.Register, model.Instance{IP: "<img src=x>"}))
	require.Contains(t, specification(reserve{}).DescribeState(state{service: service}), "&lt;img src=x&gt;")
}
