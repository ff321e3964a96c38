package entries

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"

	"muster/registries"
)

func readNATS(ctx context.Context, dial registries.Dial, address, service string) (entries []string, _ error) {
	conn, err := dial(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	deadline, _ := ctx.Deadline()
	if err := conn.SetDeadline(deadline); err != nil {
		return nil, err
	}
	// Readers at other nodes would get the responses to a shared subject.
	api := jetStream{conn, bufio.NewReader(conn), fmt.Sprintf("_INBOX.%x", conn.LocalAddr().String()+address)}
	if _, err := fmt.Fprintf(conn, "CONNECT {\"verbose\":false}\r\nSUB %s 1\r\n", api.inbox); err != nil {
		return nil, err
	}
	var names struct{ Streams []string }
	if err := api.request("STREAM.NAMES", `{"subject":"$KV.>"}`, &names); err != nil {
		return nil, err
	}
	for _, stream := range names.Streams {
		more, err := api.entries(stream, service)
		if err != nil {
			return nil, err
		}
		entries = append(entries, more...)
	}
	return entries, nil
}

// jetStream makes requests to JetStream's API, one at a time, in NATS's text protocol.
type jetStream struct {
	to   io.Writer
	from *bufio.Reader
	// inbox is the subject for responses.
	inbox string
}

// entries returns a service's entries in the stream of one bucket.
func (j jetStream) entries(stream, service string) (entries []string, _ error) {
	var info struct {
		State struct{ Subjects map[string]int }
	}
	if err := j.request("STREAM.INFO."+stream, `{"subjects_filter":">"}`, &info); err != nil {
		return nil, err
	}
	for _, subject := range slices.Sorted(maps.Keys(info.State.Subjects)) {
		key := strings.TrimPrefix(subject, "$KV.")
		if service == "" {
			entries = append(entries, key)
		}
		if service == "" || !HasPart(key, service, ".") {
			continue
		}
		var last struct {
			Message struct{ Hdrs, Data []byte }
		}
		if err := j.request("STREAM.MSG.GET."+stream, fmt.Sprintf(`{"last_by_subj":%q}`, subject), &last); err != nil {
			return nil, err
		}
		// A key that was deleted or has expired may leave a marker.
		headers := last.Message.Hdrs
		if !bytes.Contains(headers, []byte("KV-Operation")) && !bytes.Contains(headers, []byte("Nats-Marker-Reason")) {
			entries = append(entries, fmt.Sprintf("%s = %s", key, last.Message.Data))
		}
	}
	return entries, nil
}

func (j jetStream) request(method, body string, into any) error {
	_, err := fmt.Fprintf(j.to, "PUB $JS.API.%s %s %d\r\n%s\r\n", method, j.inbox, len(body), body)
	if err != nil {
		return err
	}
	payload, err := j.receive()
	var response struct{ Error *struct{ Description string } }
	if err == nil {
		err = json.Unmarshal(payload, &response)
	}
	switch {
	case err != nil:
		return fmt.Errorf("%s: %w", method, err)
	case response.Error != nil:
		return fmt.Errorf("%s: %s", method, response.Error.Description)
	}
	return json.Unmarshal(payload, into)
}

// maxPayload is the server's default limit for a message, in bytes.
const maxPayload = 1 << 20

// receive returns the payload of the next message. The connection is too short-lived to need to answer pings.
func (j jetStream) receive() ([]byte, error) {
	for {
		line, err := j.from.ReadString('\n')
		if err != nil {
			return nil, err
		}
		switch words := strings.Fields(line); {
		case strings.HasPrefix(line, "-ERR"):
			return nil, fmt.Errorf("the server sent %q", strings.TrimSpace(line))
		case strings.HasPrefix(line, "MSG "):
			size, err := strconv.Atoi(words[len(words)-1])
			if err != nil || size < 0 || size > maxPayload {
				return nil, fmt.Errorf("the line %q must end in the size of a message", strings.TrimSpace(line))
			}
			payload := make([]byte, size)
			_, err = io.ReadFull(j.from, payload)
			return payload, err
		}
	}
}
