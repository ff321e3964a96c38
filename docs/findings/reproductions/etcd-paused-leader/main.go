//go:build unix

// This program pauses the leader of an etcd cluster on the loopback interface, and renews a lease at its successor. It
// exits with 1 if the lease is revoked when the old leader resumes.
package main

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"time"
)

const ttl = 5 * time.Second

type member struct {
	url     string
	process *os.Process
}

// answer has the fields of all the answers that the program reads.
type answer struct {
	ID, TTL, Leader string
	Result          struct{ TTL string }
	Header          struct {
		Member string `json:"member_id"`
	}
}

func (m member) call(path, format string, arguments ...any) (a answer, _ error) {
	client := http.Client{Timeout: time.Second}
	response, err := client.Post(m.url+"/v3/"+path, "", strings.NewReader(fmt.Sprintf(format, arguments...)))
	if err != nil {
		return a, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return a, fmt.Errorf("%s: %s", path, response.Status)
	}
	err = json.NewDecoder(response.Body).Decode(&a)
	return a, err
}

func main() {
	etcd := flag.String("etcd", "etcd", "the server's executable")
	pauses := flag.Int("pauses", 40, "how often to pause the leader")
	flag.Parse()
	lost, err := run(*etcd, *pauses)
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(2)
	}
	fmt.Printf("%d of %d pauses revoked a renewed lease\n", lost, *pauses)
	os.Exit(min(lost, 1))
}

func run(etcd string, pauses int) (lost int, _ error) {
	dir, err := os.MkdirTemp("", "etcd")
	if err != nil {
		return 0, err
	}
	defer os.RemoveAll(dir)
	urls, err := freeURLs(6)
	if err != nil {
		return 0, err
	}
	var members []member
	for i := range 3 {
		peer, client := urls[i], urls[3+i]
		server := exec.Command(etcd, "--name", fmt.Sprint(i),
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
			"--listen-client-urls", client, "--advertise-client-urls", client,
			"--initial-cluster", fmt.Sprintf("0=%s,1=%s,2=%s", urls[0], urls[1], urls[2]))
		server.Dir = dir
		if err := server.Start(); err != nil {
			return 0, err
		}
		defer server.Wait()
		defer server.Process.Kill()
		members = append(members, member{client, server.Process})
	}
	for i := range pauses {
		revoked, err := pause(members)
		if err != nil {
			return 0, err
		}
		if revoked > 0 {
			lost++
			fmt.Printf("pause %d: a lease of %v is gone %v after its renewal\n", i+1, ttl, revoked)
		}
	}
	return lost, nil
}

func freeURLs(n int) (urls []string, _ error) {
	for range n {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, err
		}
		defer l.Close()
		urls = append(urls, "http://"+l.Addr().String())
	}
	return urls, nil
}

// roles waits for an election.
func roles(members []member) (leader, follower member, _ error) {
	for i := range 100 {
		if a, err := members[i%3].call("maintenance/status", "{}"); err == nil && a.Leader == a.Header.Member {
			return members[i%3], members[(i+1)%3], nil
		}
		time.Sleep(100 * time.Millisecond)
	}
	return member{}, member{}, errors.New("the cluster has no leader")
}

// pause pauses the leader once. If that revokes a lease early, it returns the time since the lease's last renewal.
func pause(members []member) (time.Duration, error) {
	leader, follower, err := roles(members)
	if err != nil {
		return 0, err
	}
	lease, err := leader.call("lease/grant", `{"TTL": %d}`, ttl/time.Second)
	if err != nil {
		return 0, err
	}
	if err := leader.process.Signal(syscall.SIGSTOP); err != nil {
		return 0, err
	}
	var renewed time.Time
	for end := time.Now().Add(ttl + time.Second); time.Now().Before(end); time.Sleep(200 * time.Millisecond) {
		sent := time.Now()
		if a, err := follower.call("lease/keepalive", `{"ID": %s}`, lease.ID); err == nil && a.Result.TTL != "" {
			renewed = sent
		}
	}
	if err := leader.process.Signal(syscall.SIGCONT); err != nil {
		return 0, err
	}
	time.Sleep(time.Second)
	left, err := follower.call("lease/timetolive", `{"ID": %s}`, lease.ID)
	if age := time.Since(renewed); left.TTL == "-1" && age < ttl {
		return age.Round(100 * time.Millisecond), nil
	}
	return 0, err
}
