package sweep

import (
	"testing"

	"github.com/nats-io/nats.go/jetstream"
	"github.com/stretchr/testify/require"
)

func TestOnlyExhaustedStorageIsFull(t *testing.T) {
	for description, want := range map[string]bool{
		"maximum bytes exceeded":                true,
		"maximum messages exceeded":             true,
		"write 1.blk: no space left on device":  true,
		"maximum messages per subject exceeded": false, // a duplicate
		"store is closed":                       false,
	} {
		require.Equal(t, want, full(&jetstream.APIError{ErrorCode: codeNotStored, Description: description}),
			description)
	}
}

func TestCommasInAddresses(t *testing.T) {
	for address, want := range map[string]string{
		"nats://muster:a,b@h:1":                "nats://muster:a%2Cb@h:1",
		"nats://muster:1,b:,@h:1":              "nats://muster:1%2Cb:%2C@h:1",
		"tls://u:a,b@h:1,tls://u:a,b@i:1":      "tls://u:a%2Cb@h:1,tls://u:a%2Cb@i:1",
		"nats://h:1,nats://u:p@i:1":            "",
		"nats://muster:4222, nats://u:p@i:1":   "",
		"nats://h:1,u:p@i:1":                   "",
		"nats://u:p@h:1,i:1":                   "",
		"nats://muster:a@h:1,muster:a@i:1,j:1": "",
	} {
		if want == "" {
			want = address
		}
		require.Equal(t, want, escapeCommas(address))
	}
}
