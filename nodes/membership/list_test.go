package membership

import (
	"log/slog"
	"os"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/text/encoding/unicode"
)

func TestMembersComeAndGo(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, nodes, events := cluster(t)
		n.set(isolated("b:2", errRefused))
		time.Sleep(15 * time.Second)
		requireState(t, nodes["a:1"], "b:2", Down)
		var changes [][]string
		nodes["a:1"].OnChange(func(listed []string) { changes = append(changes, listed) })

		require.NoError(t, nodes["a:1"].Set([]string{"a:1", "b:2", "d:4"}))
		requireState(t, nodes["a:1"], "b:2", Down)
		requireState(t, nodes["a:1"], "d:4", Up)
		_, known := nodes["a:1"].State("c:3")
		require.False(t, known)
		require.Equal(t, []string{"a:1", "d:4"}, servers(nodes["a:1"]), "ownership follows")
		require.Equal(t, []string{"b:2", "d:4"}, nodes["a:1"].Peers())
		require.Equal(t, [][]string{{"a:1", "b:2", "d:4"}}, changes)
		require.Contains(t, events.String(),
			`"msg":"member.list","node":"a:1","members":["a:1","b:2","d:4"],"added":["d:4"],"removed":["c:3"]`)

		n.mu.Lock()
		require.Contains(t, n.resets, "a:1>c:3", "the connection to a former member is closed")
		n.reaches = func(_, to string) error {
			if to == "d:4" {
				return errRefused
			}
			return nil
		}
		n.mu.Unlock()
		time.Sleep(30 * time.Second)
		requireState(t, nodes["a:1"], "d:4", Down)
		requireState(t, nodes["a:1"], "b:2", Up)
	})
}

func TestNodeThatIsTakenOffItsListStaysInItsOwnView(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes, events := cluster(t)
		require.NoError(t, nodes["a:1"].Set([]string{"b:2", "c:3"}))
		require.Len(t, nodes["a:1"].Members(), 3)
		require.Contains(t, events.String(), "this node is not in its own member list")
	})
}

func TestSetRefusesAndChangesNothing(t *testing.T) {
	m, err := New(Config{Self: "a:1", Members: members, Logger: slog.New(slog.DiscardHandler)})
	require.NoError(t, err)
	for want, listed := range map[string][]string{
		"is empty":                   nil,
		`member "b"`:                 {"a:1", "b"},
		"member a:1 is listed twice": {"a:1", "a:1"},
	} {
		require.ErrorContains(t, m.Set(listed), want)
		require.Len(t, m.Members(), 3)
	}
}

func TestMemberThatWasAloneReportsToNewOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n, nodes, _ := cluster(t)
		require.NoError(t, nodes["a:1"].Set([]string{"a:1"}))
		time.Sleep(time.Minute)
		require.NoError(t, nodes["a:1"].Set(members))
		n.set(isolated("b:2", errRefused))
		time.Sleep(12 * time.Second)
		state, _ := nodes["a:1"].State("b:2")
		require.NotEqual(t, Up, state)
	})
}

// All these files start the same cluster.
func TestReadList(t *testing.T) {
	encoder := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder()
	utf16, err := encoder.String("10.0.0.1\r\n10.0.0.2:8848\r\n")
	require.NoError(t, err)
	path := filepath.Join(t.TempDir(), "cluster.conf")
	for name, content := range map[string]string{
		"as Nacos's example":   "#it is ip\n#example\n10.0.0.1:8848\n10.0.0.2:8848\n",
		"no ports":             "10.0.0.1\n10.0.0.2",
		"blank lines, CRLF":    "\r\n10.0.0.1:8848\r\n\r\n  10.0.0.2:8848\t\r\n\r\n",
		"comments behind":      "10.0.0.1:8848 # the first\n10.0.0.2:8848#the second\n",
		"doubles":              "10.0.0.1:8848\n10.0.0.2\n10.0.0.1\n10.0.0.2:8848\n",
		"in one line":          "10.0.0.1:8848, 10.0.0.2:8848,",
		"ports of Raft":        "10.0.0.1:8848?raft_port=7848\n10.0.0.2?raft_port=7848\n",
		"UTF-8 with a mark":    "\ufeff10.0.0.1:8848\n10.0.0.2:8848\n",
		"UTF-16 with a mark":   utf16,
		"typed in Chinese":     "10.0.0.1：8848，10.0.0.2：8848",
		"lines of an old Mac":  "10.0.0.1:8848\r10.0.0.2:8848\r",
		"blanks that are none": "\u00a010.0.0.1:8848\u00a0\n10.0.0.2:8848",
	} {
		require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
		listed, err := ReadList(path, "8848")
		require.NoError(t, err, name)
		require.Equal(t, []string{"10.0.0.1:8848", "10.0.0.2:8848"}, listed, name)
	}
	listed, err := ParseList("Node.local, ::1, [2001:DB8::1]:8858", "8848")
	require.NoError(t, err)
	require.Equal(t, []string{"Node.local:8848", "[::1]:8848", "[2001:DB8::1]:8858"}, listed)

	for content, want := range map[string]string{
		"":                      "no members are listed; write one ip:port per line",
		"# nobody\n":            "no members are listed",
		"10.0.0.1:8848\n10.0.0": `line 2: member "10.0.0" must be ip:port`,
		"\n10.0.0.1:8848 the first": `line 2: member "10.0.0.1:8848 the first" must be ip:port or name:port, ` +
			`for example 10.0.0.1:8848; comments start with #`,
		"\nhttp://10.0.0.1:8848/nacos":   "line 2: member",
		"10.0.0.2:8848\n10.0.0.1:500\n":  "line 2: member \"10.0.0.1:500\": the port must be a number",
		"10.0.0.2:8848\n10.0.0.1:port\n": "line 2: member \"10.0.0.1:port\": the port must be a number",
	} {
		require.NoError(t, os.WriteFile(path, []byte(content), 0o666))
		_, err := ReadList(path, "8848")
		require.ErrorContains(t, err, path+": ")
		require.ErrorContains(t, err, want)
	}
}

func FuzzParseList(f *testing.F) {
	f.Add("10.0.0.1:8848\n# x\na:2000,b:3000")
	f.Fuzz(func(t *testing.T, content string) {
		if listed, err := ParseList(content, "8848"); err == nil {
			require.NotEmpty(t, listed)
			require.NoError(t, check(listed))
		}
	})
}

// A list of the others is one that this node belongs to, as long as it was never named there.
func TestFollowAddsThisNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes, _ := cluster(t)
		m := nodes["a:1"]
		path := filepath.Join(t.TempDir(), "cluster.conf")
		require.NoError(t, os.WriteFile(path, []byte("b:2002\n"), 0o666))
		var changes [][]string
		m.OnChange(func(listed []string) { changes = append(changes, listed) })
		go m.Follow(t.Context(), path, 3*time.Second, nil)
		synctest.Wait()
		require.NoError(t, os.WriteFile(path, []byte("a:2001\n"), 0o666))
		time.Sleep(5 * time.Second)
		synctest.Wait()
		require.Equal(t, [][]string{{"b:2002", "a:1"}, {"a:2001", "a:1"}}, changes)
	})
}

func TestFollowReadsTheFileAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, nodes, events := cluster(t)
		m := nodes["a:1"]
		require.NoError(t, m.Set([]string{"a:1"}))
		path := filepath.Join(t.TempDir(), "cluster.conf")
		write := func(text string) { require.NoError(t, os.WriteFile(path, []byte(text), 0o666)) }
		write("a:2001\nb:2002")
		now := make(chan os.Signal, 1)
		go m.Follow(t.Context(), path, 3*time.Second, now)
		synctest.Wait()
		require.Equal(t, []string{"a:2001", "b:2002"}, m.Peers())

		write("a:2001\nb:2002\nc:2003")
		time.Sleep(2 * time.Second)
		require.Equal(t, []string{"a:2001", "b:2002"}, m.Peers())
		time.Sleep(2 * time.Second)
		require.Equal(t, []string{"a:2001", "b:2002", "c:2003"}, m.Peers())

		write("non sense")
		time.Sleep(10 * time.Second)
		require.Equal(t, []string{"a:2001", "b:2002", "c:2003"}, m.Peers())
		require.Contains(t, events.String(), "failed to reload the member list; keeping the previous one")
		write("b:2002")
		now <- os.Interrupt
		synctest.Wait()
		require.Equal(t, []string{"b:2002"}, m.Peers(), "at once when asked to")
	})
}
