package plots

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

func TestPicturesOfHoursStaySmall(t *testing.T) {
	timeline := Timeline{Lasted: 6 * time.Hour}
	var seconds []Second
	var views []View
	for at := time.Duration(0); at < timeline.Lasted; at += time.Second {
		seconds = append(seconds, Second{At: at, OK: 1})
		views = append(views, View{At: at, Known: true, Listed: int(at / time.Hour)})
	}
	seconds[30].Fail = 2
	require.Equal(t, []Second{{OK: 25}, {At: 25 * time.Second, OK: 25, Fail: 2}}, summed(seconds[:50], 25*time.Second))
	require.Less(t, len(Availability(timeline, []Available{{Kind: "read", Seconds: seconds}}).SVG), 200_000)
	require.Less(t, len(Views(timeline, []NodeViews{{"n1", views}}).SVG), 50_000)
}
