package reports

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// serveARun simulates a short run with the muster command, and returns the address at which muster serve shows it.
func serveARun(t *testing.T) string {
	slow.Test(t, "it builds muster and the decoder of messages")
	folder := t.TempDir()
	muster, scenario := filepath.Join(folder, "muster"), filepath.Join(folder, "short.yaml")
	runs := filepath.Join(folder, "runs")
	require.NoError(t, os.WriteFile(scenario, []byte(
		"load: {ephemeral_clients: 2, persistent_clients: 1}\n"+
			"plan: [{at: 12s, for: 2s, fault: {kind: isolate, on: [n3]}}]\n"), 0o666))
	for _, command := range [][]string{
		{"go", "build", "-o", muster, "../cmd/muster"},
		{muster, "simulate", scenario, "--seed", "010", "--out", runs},
	} {
		output, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput()
		require.NoError(t, err, "%s", output)
	}
	server := exec.CommandContext(t.Context(), muster, "serve", runs, "--out", filepath.Join(folder, "forks"))
	stdout, err := server.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, server.Start())
	t.Cleanup(func() { _ = server.Wait() }) // the context has killed it
	line, err := bufio.NewReader(stdout).ReadString('\n')
	require.NoError(t, err)
	return regexp.MustCompile(`http://\S+`).FindString(line) + "runs/short-seed10/report.html"
}

func TestDecodingAndForkingInABrowser(t *testing.T) {
	const moment = `document.getElementById("timeline-at").value`
	_, complaints := inBrowser(t, serveARun(t), func(ctx context.Context) {
		v := visitor{t, ctx}
		await(t, ctx, "#timeline-details div")
		v.set("at", "12.5")
		require.NotContains(t, v.run(`document.getElementById("timeline-call").innerText`), "Raft")
		v.follow("Decode messages")
		await(t, ctx, "#timeline-decode[hidden], #timeline-reruns :is(.fail, .bad)")
		require.Equal(t, "12.5", v.run(moment), "the page is loaded again at the same moment")
		v.set("call", "Raft")
		v.run(`document.getElementById("timeline-search").focus()`)
		v.press("AppendEntries never" + kb.Enter)
		v.sees("details", "Raft AppendEntries")
		v.sees("details", "(never arrived)")
		v.sees("details", "isolate n3")
		v.set("search", "")
		v.set("call", "")

		v.set("at", "13")
		ask := func(field, text, want string) {
			v.run(fmt.Sprintf(`Object.assign(document.querySelector("[name=%s]"), {value: %q}).focus()`, field, text))
			v.press(kb.Enter)
			await(t, ctx, "#timeline-reruns:not([aria-busy]) pre")
			v.sees("reruns", want)
		}
		ask("stacks", "n3", "n3: goroutine 1 [select, ")
		ask("request", "n3:8848/nacos/v1/ns/operator/metrics", `{"status":"UP"}`)
		ask("request", "--help", "the request must be")
		ask("instance", v.run(`document.querySelector("#timeline-instances option").value`), "registration")

		v.run(`document.querySelector("[name=seed]").value = "011"`)
		v.follow("Fork the run")
		await(t, ctx, "#timeline-forks a, #timeline-reruns :is(.fail, .bad)")
		v.sees("forks", "Open the fork at 13s with seed 11.")
		v.follow("Open the new run")
		await(t, ctx, `#timeline-forks a[href*="/runs/"]`)
		v.sees("forks", "Open the original run.")
		v.run(`history.back()`)
		v.soon(`location.pathname.includes("/runs/") && ` + moment + ` === "13"`)
		v.soon(`document.getElementById("timeline-forks").innerText.includes("seed 11")`)
	})
	require.Empty(t, complaints)
}
