package reports

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"golang.org/x/net/html"

	"muster/checker/verdict"
	"muster/model/run"
)

func TestHeadline(t *testing.T) {
	const holds, violated, undecided = verdict.Holds, verdict.Violated, verdict.Undecided
	// judged takes pairs of outcome and expectation, for the properties a, b, c and so on.
	judged := func(outcomes ...verdict.Outcome) Result {
		r := Result{Judged: true}
		for i := 0; i < len(outcomes); i += 2 {
			r.Verdicts = append(r.Verdicts, verdict.Verdict{
				Property: verdict.Property(rune('a' + i/2)), Outcome: outcomes[i], Expected: outcomes[i+1],
			})
		}
		return r
	}
	interrupted := judged(holds, holds)
	interrupted.Run.Interrupted = "Ctrl-C"
	five := judged(violated, holds, violated, holds, violated, holds, violated, holds, violated, holds)
	for want, r := range map[string]Result{
		"good Passed: 2 properties hold":              judged(holds, holds, holds, "", undecided, ""),
		"quiet Passed, but b is violated":             judged(holds, holds, violated, ""),
		"bad As expected: b is violated":              judged(holds, holds, violated, violated),
		"bad Failed: c is violated":                   judged(undecided, holds, violated, violated, violated, holds),
		"bad Failed: a, b, c and 2 more are violated": five,
		"bad Failed: a holds, but should be violated": judged(holds, violated),
		"unsure Undecided: a has no verdict":          judged(undecided, holds),

		"unsure Interrupted: 1 property holds until then": interrupted,
		"unsure Not checked":                              {},
	} {
		text, mood := headline(r)
		require.Equal(t, want, mood+" "+text)
	}
}

func TestPageOpensWithTheSummaryAndTheViolations(t *testing.T) {
	folder, _, root := reportOf(t, newFixture(1))
	require.Contains(t, textOf(byID(t, root, "opening")), "Failed: converged is violated")
	require.FileExists(t, folder.Path(run.PlotsFolder, "overview.svg"))
	var order []string
	for _, n := range elements(root, func(n *html.Node) bool {
		return strings.HasPrefix(attribute(n, "id"), "verdict-")
	}) {
		order = append(order, n.Data+" "+strings.TrimPrefix(attribute(n, "id"), "verdict-"))
	}
	require.Equal(t, []string{
		"article converged", "article no-loss", "article local-reads-linearizable",
		"details linearizable", "details durable", "details expiry",
	}, order)

	require.Contains(t, textOf(byID(t, root, "brief")), "At 55.0 s: n3 lists 8 of 10")
}

func TestAReportReadsFromTheTop(t *testing.T) {
	_, _, root := reportOf(t, newFixture(1))
	want := []string{"brief", "paths", "overview", "lists", "findings", "pictures", "timeline", "verdicts"}
	var order []string
	for _, n := range elements(root, func(n *html.Node) bool { return slices.Contains(want, attribute(n, "id")) }) {
		order = append(order, attribute(n, "id"))
	}
	require.Equal(t, want, order)
}

func TestOtherSystemsAreNotNamedByANacosProfile(t *testing.T) {
	for want, options := range map[string]map[string]string{
		"nacos2":            nil,
		"etcd@3.6.16":       {run.OptionRegistry: "etcd@3.6.16"},
		"etcd@3.5.7":        {"server": "etcd@3.5.7"},
		"a running cluster": {"target": "127.0.0.1:2379"},
		"Go test":           {run.OptionTest: "TestShop"},
	} {
		require.Equal(t, want, Result{Run: run.Run{Profile: "nacos2", Options: options}}.subject().Value)
	}
}
