//go:build unix

package main

import (
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"muster/model/testing/slow"
)

// trio is a cluster of three processes on loopback.
type trio struct {
	t                  *testing.T
	addresses, folders []string
	nodes              [3]*process
	// written counts the acknowledged instances.
	written int
}

func newTrio(t *testing.T) *trio {
	c := &trio{t: t}
	for range c.nodes {
		c.addresses, c.folders = append(c.addresses, freeAddress(t)), append(c.folders, t.TempDir())
	}
	return c
}

// start starts a program as a node that lists all three.
func (c *trio) start(i int, program string, flags ...string) {
	c.nodes[i] = launchProgram(c.t, program, c.addresses[i], append([]string{
		"--members", strings.Join(c.addresses, ","), "--data", c.folders[i], "--health-checks=false",
	}, flags...)...)
}

func (c *trio) stop(i int) {
	require.NoError(c.t, c.nodes[i].Process.Signal(syscall.SIGTERM))
	require.NoError(c.t, c.nodes[i].Wait())
}

// write registers one more persistent instance through a node.
func (c *trio) write(i int) {
	c.t.Helper()
	c.written++
	url := fmt.Sprintf("http://%s/nacos/v1/ns/instance?serviceName=db&ip=127.0.0.1&port=%d&ephemeral=false",
		c.addresses[i], c.written)
	require.Eventually(c.t, func() bool {
		status, _ := asks("POST", url, "")
		return status == http.StatusOK
	}, waitLimit, 50*time.Millisecond, url)
}

// requireAgreement waits until each node lists all instances.
func (c *trio) requireAgreement() {
	c.t.Helper()
	for _, address := range c.addresses {
		require.Eventually(c.t, func() bool {
			_, body := asks("GET", "http://"+address+"/nacos/v1/ns/instance/list?serviceName=db&read=linearizable", "")
			return strings.Count(body, `"port":`) == c.written
		}, waitLimit, 50*time.Millisecond, address)
	}
}

// requireRefusal lets the third node run alone with an empty folder, and then starts it with that folder among the
// others.
func (c *trio) requireRefusal() {
	c.t.Helper()
	c.stop(2)
	c.folders[2] = c.t.TempDir()
	c.start(2, os.Args[0], "--members", c.addresses[2])
	c.write(2)
	c.written--
	c.stop(2)

	c.start(2, os.Args[0])
	defer time.AfterFunc(waitLimit, func() { _ = c.nodes[2].Process.Kill() }).Stop()
	require.EqualError(c.t, c.nodes[2].Wait(), "exit status 1")
	log, err := os.ReadFile(c.nodes[2].Stderr.(*os.File).Name())
	require.NoError(c.t, err)
	require.Contains(c.t, string(log), "the data folder belongs to another cluster: "+c.folders[2])
	require.NotContains(c.t, string(log), `"node.ready"`)
}

func TestFolderOfAnotherClusterIsRefused(t *testing.T) {
	c := newTrio(t)
	for i := range c.nodes {
		c.start(i, os.Args[0])
	}
	c.write(0)
	c.requireAgreement()
	c.requireRefusal()

	c.folders[2] = t.TempDir()
	c.start(2, os.Args[0])
	c.write(2)
	c.requireAgreement()
}

// buildRelease builds the node of the release that tools.mk names.
func buildRelease(t *testing.T) string {
	root, folder := filepath.Join("..", ".."), t.TempDir()
	tools, err := os.ReadFile(filepath.Join(root, "tools.mk"))
	require.NoError(t, err)
	release := string(regexp.MustCompile(`(?m)^RELEASE +:= (\S+)`).FindSubmatch(tools)[1])
	if exec.Command("git", "cat-file", "-e", release).Run() != nil {
		t.Skipf("run this in a Git checkout that has the commit %s", release)
	}
	archive := filepath.Join(folder, "release.tar")
	for _, command := range [][]string{
		{"git", "-C", root, "archive", "-o", archive, release, "go.mod", "go.sum", "model", "nodes", "cmd/registry"},
		{"tar", "-xf", archive, "-C", folder},
		// With -trimpath, the go command's cache also serves the next folder.
		{"go", "build", "-C", folder, "-modfile=go.mod", "-trimpath", "-o", "released", "./cmd/registry"},
	} {
		output, err := exec.Command(command[0], command[1:]...).CombinedOutput()
		require.NoError(t, err, "%s", output)
	}
	return filepath.Join(folder, "released")
}

func TestRollingUpgrade(t *testing.T) {
	slow.Test(t, "it builds the last release")
	released := buildRelease(t)
	// Without snapshots the cluster gets its ID while older members still run, and with them only afterwards.
	for name, every := range map[string]string{"whole logs": "2048", "snapshots": "4"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newTrio(t)
			for i := range c.nodes {
				c.start(i, released, "--snapshot-every", every)
			}
			for range 10 {
				c.write(0)
			}
			for _, program := range []string{os.Args[0], released, os.Args[0]} {
				for i := range c.nodes {
					c.stop(i)
					c.write((i + 1) % 3)
					c.start(i, program, "--snapshot-every", every)
					c.write(i)
					c.requireAgreement()
				}
			}
			c.requireRefusal()
		})
	}
}
