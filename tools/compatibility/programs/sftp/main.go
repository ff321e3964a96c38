// Sftp is the smoke test of github.com/pkg/sftp over golang.org/x/crypto/ssh.
package main

import (
	"bytes"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/pkg/sftp"
	"golang.org/x/crypto/ssh"

	"programs/internal/serving"
	"programs/internal/smoke"
)

func main() { smoke.Run(test) }

func newKey() ssh.Signer {
	_, private, err := ed25519.GenerateKey(nil)
	return smoke.Must(ssh.NewSignerFromKey(smoke.Must(private, err)))
}

// serve serves files to one connection of the user with this key.
func serve(listener net.Listener, host ssh.Signer, user ssh.PublicKey) {
	config := &ssh.ServerConfig{PublicKeyCallback: func(_ ssh.ConnMetadata, k ssh.PublicKey) (*ssh.Permissions, error) {
		if !bytes.Equal(k.Marshal(), user.Marshal()) {
			return nil, errors.New("unknown key")
		}
		return nil, nil
	}}
	config.AddHostKey(host)
	_, channels, requests, err := ssh.NewServerConn(smoke.Must(listener.Accept()), config)
	smoke.Check(err)
	go ssh.DiscardRequests(requests)
	channel, requests, err := smoke.Receive(channels).Accept()
	smoke.Check(err)
	smoke.Check(smoke.Receive(requests).Reply(true, nil))
	smoke.Check(smoke.Must(sftp.NewServer(channel)).Serve())
}

func test() {
	listener, host, user := serving.Listen(), newKey(), newKey()
	go serve(listener, host, user.PublicKey())
	client := smoke.Must(sftp.NewClient(smoke.Must(ssh.Dial("tcp", listener.Addr().String(), &ssh.ClientConfig{
		Auth: []ssh.AuthMethod{ssh.PublicKeys(user)}, HostKeyCallback: ssh.FixedHostKey(host.PublicKey()),
	}))))

	smoke.Check(client.MkdirAll("a/b"))
	file := smoke.Must(client.Create("a/upload"))
	smoke.Must(file.Write(smoke.Bytes(1, 1<<20)))
	smoke.Check(file.Truncate(500_000))
	smoke.Check(file.Close())
	smoke.Check(client.PosixRename("a/upload", "a/file"))
	smoke.Check(client.Chmod("a/file", 0o640))
	smoke.Check(client.Chown("a/file", os.Getuid(), os.Getgid()))
	smoke.Check(client.Chtimes("a/file", time.Unix(1e9, 0), time.Unix(1e9, 0)))
	smoke.Check(client.Link("a/file", "a/hard"))
	smoke.Check(client.Symlink("hard", "a/soft"))

	for _, name := range []string{"a/b", "a/file", "a/hard", "a/soft"} {
		info := smoke.Must(client.Lstat(name))
		fmt.Println(name, info.Mode(), "is ours:", int(info.Sys().(*sftp.FileStat).UID) == os.Getuid())
	}
	fmt.Println("entries:", len(smoke.Must(client.ReadDir("a"))))
	fmt.Println("link:", smoke.Must(client.ReadLink("a/soft")), smoke.Must(client.Stat("a/soft")).ModTime().UTC())
	fmt.Println("download:", smoke.Digest(smoke.Must(io.ReadAll(smoke.Must(client.Open("a/soft"))))))
	fmt.Println("the disk has room:", smoke.Must(client.StatVFS(".")).FreeSpace() > 0)
	fmt.Println("removing a full folder:", client.RemoveDirectory("a"))
	smoke.Check(client.RemoveAll("a"))
	_, err := client.Stat("a")
	fmt.Println("removed:", err)
}
