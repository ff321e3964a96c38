// Command serftags is an agent on hashicorp/serf that serves the members' tags as keys. Each key belongs to one member.
// A put sets that member's tag, and a range lists the tags of all members that the agent sees alive.
//
//	serftags SETTINGS OWN-IP MEMBER-IP…
//
// SETTINGS is a JSON object with fields of serf.Config. The agent keeps its tags and Serf's snapshot in the working
// folder, joins all members at its start, and leaves at SIGTERM.
package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io/fs"
	"log"
	"maps"
	"net/http"
	"os"
	"os/signal"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/hashicorp/serf/serf"
)

const tagsFile = "tags.json"

type agent struct {
	serf    *serf.Serf
	own     string
	members []string

	mutex sync.Mutex
	tags  map[string]string
}

type entry struct{ Key, Value string }

func main() {
	if len(os.Args) < 4 {
		log.Fatal("usage: serftags SETTINGS OWN-IP MEMBER-IP…")
	}
	terminated := make(chan os.Signal, 1)
	signal.Notify(terminated, syscall.SIGTERM)
	a := &agent{own: os.Args[2], members: os.Args[3:], tags: map[string]string{}}
	if err := a.start([]byte(os.Args[1])); err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /put", a.put)
	http.HandleFunc("POST /range", a.list)
	go func() { log.Fatal(http.ListenAndServe(a.own+":8080", nil)) }()
	<-terminated
	if err := errors.Join(a.serf.Leave(), a.serf.Shutdown()); err != nil {
		log.Print(err)
	}
}

func (a *agent) start(settings []byte) error {
	saved, err := os.ReadFile(tagsFile)
	if err == nil {
		err = json.Unmarshal(saved, &a.tags)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	config := serf.DefaultConfig()
	config.NodeName = fmt.Sprint("n", 1+slices.Index(a.members, a.own))
	config.MemberlistConfig.BindAddr, config.SnapshotPath, config.Tags = a.own, "snapshot", maps.Clone(a.tags)
	if err := json.Unmarshal(settings, config); err != nil {
		return err
	}
	if a.serf, err = serf.Create(config); err != nil {
		return err
	}
	for _, member := range a.members {
		if member != a.own {
			go a.join(member)
		}
	}
	return nil
}

// join retries until it has reached a member once.
func (a *agent) join(member string) {
	for {
		if _, err := a.serf.Join([]string{member}, false); err == nil {
			return
		}
		time.Sleep(5 * time.Second)
	}
}

func (a *agent) put(w http.ResponseWriter, r *http.Request) {
	var e entry
	if err := json.NewDecoder(r.Body).Decode(&e); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if owner := a.members[crc32.ChecksumIEEE([]byte(e.Key))%uint32(len(a.members))]; owner != a.own {
		http.Error(w, e.Key+" belongs to "+owner, http.StatusMisdirectedRequest)
		return
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	a.tags[e.Key] = e.Value
	if err := errors.Join(a.save(), a.serf.SetTags(maps.Clone(a.tags))); err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	fmt.Fprintln(w, "{}")
}

// save replaces the file of tags, atomically and durably.
func (a *agent) save() error {
	file, err := os.Create(tagsFile + ".new")
	if err != nil {
		return err
	}
	if err := errors.Join(json.NewEncoder(file).Encode(a.tags), file.Sync(), file.Close()); err != nil {
		return err
	}
	folder, err := os.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(os.Rename(file.Name(), tagsFile), folder.Sync(), folder.Close())
}

func (a *agent) list(w http.ResponseWriter, _ *http.Request) {
	entries := []entry{}
	for _, member := range a.serf.Members() {
		if member.Status != serf.StatusAlive {
			log.Printf("not listed: %s is %s", member.Name, member.Status)
			continue
		}
		for key, value := range member.Tags {
			entries = append(entries, entry{key, value})
		}
	}
	answer := map[string]any{"node": a.serf.LocalMember().Name, "entries": entries}
	_ = json.NewEncoder(w).Encode(answer) // the client may have gone
}
