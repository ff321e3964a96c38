package reports

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"muster/model/run"
	"muster/reports/timeline/link"
)

const atTimeline = `Math.abs(document.getElementById("timeline").getBoundingClientRect().top) < 50`

func TestLinksToTheTimelineInABrowser(t *testing.T) {
	folder := keptInstance(t)
	require.NoError(t, WriteRun(t.Context(), folder))
	fragment := link.To(link.Focus{
		From: 8 * time.Second, To: 28 * time.Second, Viewers: []string{"n7", "o-n3"},
		Service: orders.String(), Address: "10.1.0.7:89#DEFAULT", Label: "<b>dead</b> & listed + 100%",
	})
	showsFocus := func(v visitor) {
		v.soon(atTimeline)
		v.sees("label", "<b>dead</b> & listed + 100% · 8.000 s to 28.000 s")
		v.sees("details", "Writes of 10.1.0.7:89 3.000 s c1 register")
		v.follow("Copy link")
		require.Contains(v, v.run("location.hash"), "at=18&from=3&to=33&service=orders")
		v.run(`window.framed = 0, document.querySelector("canvas").getContext("2d").strokeRect = () => framed++`)
		require.Contains(v, v.drawn(), "Marked: orders|10.1.0.7:89|n7|o-n3|")
		require.Equal(v, "3", v.run("framed"), "the period is framed in each marked lane")
	}
	_, complaints := inBrowser(t, "about:blank", func(ctx context.Context) {
		check := func(name string, do func(v visitor)) {
			t.Run(name, func(t *testing.T) {
				v := visitor{t, ctx}
				v.open(folder, 1280, 800)
				do(v)
			})
		}
		check("from another page", func(v visitor) {
			require.NoError(v, folder.WriteFile("other.html",
				fmt.Appendf(nil, `<a href="%s%s">lapse</a>`, run.ReportFile, fragment)))
			require.NoError(v, chromedp.Do(ctx, chromedp.Navigate("file://"+folder.Path("other.html"))))
			v.follow("lapse")
			showsFocus(v)
			v.run("history.back()")
			v.soon(`location.pathname.endsWith("other.html")`)
		})
		check("within the page, and the focus outlasts other views", func(v visitor) {
			v.run(fmt.Sprintf(`document.querySelector("nav").insertAdjacentHTML("beforeend", '<a href=%q>lapse</a>')`,
				fragment))
			v.follow("lapse")
			showsFocus(v)
			v.set("service", "")
			v.follow("Copy link")
			v.run(`window.isOld = true, location.reload()`)
			v.soon(`!window.isOld && document.getElementById("timeline-label").innerText.includes("dead")`)
			require.Contains(v, v.drawn(), "Marked: orders|10.1.0.7:89|n7|o-n3|")
			v.follow("Clear")
			require.NotContains(v, v.drawn()+v.run("location.hash"), "Marked")
		})
		check("each Back returns to the link, also after the timeline was used", func(v visitor) {
			const evidence = `document.querySelector(".evidence a[href^='#timeline']")`
			for _, back := range []string{
				"history.back()", `document.querySelector("#timeline-back:not([hidden])").click()`, "history.back()",
			} {
				v.run(evidence + `.scrollIntoView({block: "center"}), ` + evidence + ".focus()")
				place := v.run("scrollY")
				v.press(kb.Enter)
				v.soon(atTimeline)
				v.sees("details", "converged is violated by orders 10.1.0.7:89")
				v.press("+")
				v.run(back)
				v.soon("scrollY === " + place + " && document.activeElement === " + evidence)
				v.set("at", "5")
				v.follow("Copy link")
			}
		})
	})
	require.Empty(t, complaints)
}
