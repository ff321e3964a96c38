package jackson_test

import (
	"encoding/json"
	"math"
	"testing"

	"github.com/stretchr/testify/require"

	"muster/nodes/jackson"
)

func TestAppendDouble(t *testing.T) {
	for value, want := range map[float64]string{
		0: "0.0", 1: "1.0", -2.5: "-2.5", 0.001: "0.001", 0.0001: "1.0E-4", 9999999: "9999999.0", 1e7: "1.0E7",
		1.5e10:      "1.5E10",
		math.Inf(1): `"Infinity"`, math.Inf(-1): `"-Infinity"`,
	} {
		require.Equal(t, want, string(jackson.AppendDouble(nil, value)))
	}
	require.Equal(t, `"NaN"`, string(jackson.AppendDouble(nil, math.NaN())))
	require.Equal(t, "0.3", string(jackson.AppendFloat(nil, 0.3)), "a float's own digits")
}

func TestAppendTextAndMap(t *testing.T) {
	for _, text := range []string{"", "plain", `quoted "and" \`, "line\nbreak", "Grüße", "地址"} {
		encoded := jackson.AppendText(nil, text)
		var decoded string
		require.NoError(t, json.Unmarshal(encoded, &decoded))
		require.Equal(t, text, decoded)
	}
	require.Equal(t, `{}`, string(jackson.AppendMap(nil, nil)))
	require.Equal(t, `{"a":"1","b":"\""}`, string(jackson.AppendMap(nil, map[string]string{"b": `"`, "a": "1"})))
}

// instance has a field of every kind.
type instance struct {
	IP        string             `json:"ip"`
	Port      int                `json:"port"`
	Weight    float64            `json:"weight"`
	Ephemeral bool               `json:"ephemeral"`
	Since     int64              `json:"since"`
	Cluster   *string            `json:"clusterName"`
	Metadata  map[string]string  `json:"metadata"`
	Nullable  map[string]*string `json:"nullable"`
	Others    []instance         `json:"others"`
}

func TestUnmarshal(t *testing.T) {
	cluster := "5"
	usual := instance{IP: "192.0.2.1", Port: 80, Weight: 1, Ephemeral: true}
	for _, test := range []struct {
		text string
		want instance
		err  string
	}{
		// as the SDKs for Python and Node send it
		{text: `{"ip":"192.0.2.1","port":"80","weight":"1","ephemeral":"true"}`, want: usual},
		{text: `{"ip":"192.0.2.1","port":80.0,"weight":1,"ephemeral":1}`, want: usual},
		{text: `{"clusterName":5,"metadata":{"a":1,"b":true,"c":1.50,"d":null,"e":"x"}}`,
			want: instance{
				Cluster: &cluster, Metadata: map[string]string{"a": "1", "b": "true", "c": "1.50", "e": "x"},
			}},
		{text: "\ufeff {\"ip\":\"192.0.2.1\",\"port\":\" +80 \",\"weight\":\"1.0f\",\"ephemeral\":\"True\"} and more",
			want: usual},
		{text: `{"ip":null,"port":null,"weight":"","ephemeral":" ","since":"null","clusterName":null,` +
			`"metadata":null,"others":null}`},
		{text: `{"port":7.9,"ephemeral":0,"since":-9.5,"IP":"other case","unknown":[{}]}`,
			want: instance{Port: 7, Since: -9}},
		{text: `{"port":1,"port":2,"others":[{"ip":1},{"port":"3"}]}`,
			want: instance{Port: 2, Others: []instance{{IP: "1"}, {Port: 3}}}},
		{text: `{"metadata":{},"nullable":{"a":null}}`,
			want: instance{Metadata: map[string]string{}, Nullable: map[string]*string{"a": nil}}},
		{text: `null`},

		{text: `{"port":"abc"}`, err: `port: must be a 32-bit integer, got "abc"`},
		{text: `{"port":"80.0"}`, err: `port: must be a 32-bit integer, got "80.0"`},
		{text: `{"port":1e10}`, err: `port: must be a 32-bit integer, got 1e10`},
		{text: `{"port":true}`, err: `port: must be a 32-bit integer, got true`},
		{text: `{"others":[{},{"weight":"much"}]}`, err: `others: element 2: weight: must be a number, got "much"`},
		{text: `{"ephemeral":"yes"}`, err: `ephemeral: must be true or false, got "yes"`},
		{text: `{"ephemeral":1.0}`, err: `ephemeral: must be true or false, got 1.0`},
		{text: `{"ip":{}}`, err: `ip: must be a string, got {}`},
		{text: `{"metadata":{"k":[1]}}`, err: `metadata: "k": must be a string, got [1]`},
		{text: `{"metadata":""}`, err: `metadata: must be an object, got ""`},
		{text: `{"others":{}}`, err: `others: must be an array, got {}`},
		{text: `[]`, err: `must be an object, got []`},
		{text: ``, err: `invalid JSON: unexpected end of input`},
		{text: `{"ip":`, err: `invalid JSON: unexpected end of input`},
		{text: `hello`, err: `invalid JSON: invalid character 'h' looking for beginning of value`},
	} {
		var got instance
		err := jackson.Unmarshal([]byte(test.text), &got)
		if test.err != "" {
			require.EqualError(t, err, test.err, test.text)
			continue
		}
		require.NoError(t, err, test.text)
		require.Equal(t, test.want, got, test.text)
	}
}

// An absent field keeps its value.
func TestUnmarshalDefaults(t *testing.T) {
	got := instance{Weight: 1, Ephemeral: true}
	require.NoError(t, jackson.Unmarshal([]byte(`{"port":80,"ephemeral":null}`), &got))
	require.Equal(t, instance{Port: 80, Weight: 1}, got)
}

// A decoded value survives a round trip.
func FuzzUnmarshal(f *testing.F) {
	for _, text := range []string{
		`{"port":"8080","weight":"2.5","ephemeral":"true","metadata":{"k":1,"n":null}}`,
		`{"port":1e10,"weight":"NaN","ephemeral":2}`,
		`{"metadata":{"k":[1]}}`, `{"since":-0.5,"weight":1e400}`, `null`, `{"others":[{},null]}`,
	} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		var first, second instance
		if jackson.Unmarshal(text, &first) != nil {
			return
		}
		written, err := json.Marshal(first)
		if err != nil {
			return // a weight that JSON has no number for
		}
		require.NoError(t, jackson.Unmarshal(written, &second), "%s", written)
		require.Equal(t, first, second)
	})
}
