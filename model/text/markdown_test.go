package text

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestMarkdown(t *testing.T) {
	for plain, want := range map[string]string{
		"calm [grpc] (failover_ms, etcd@3.6) & more": "calm [grpc] (failover_ms, etcd@3.6) & more",

		"![](http://a.test/b)":       `!\[\](http\://a.test/b)`,
		"(*Raft).run and (*Log).get": `(\*Raft).run and (\*Log).get`,
		"`a` _b_ ~~c~~ $d$":          "\\`a\\` \\_b\\_ \\~\\~c\\~\\~ \\$d\\$",
		"a\\|b\r\n# c":               `a\\\|b  # c`,
		"<img src=x> &amp; &#60;":    `&lt;img src=x> \&amp; \&#60;`,
		"www.a.test @all":            `www\.a.test @<!---->all`,
	} {
		require.Equal(t, want, Markdown(plain))
	}
}

func TestMarkdownCode(t *testing.T) {
	for plain, want := range map[string]string{
		"": "", "a <b> *c*": "`a <b> *c*`", "`a` ![](b)\nc": "`` `a` ![](b) c ``", "a``b": "``` a``b ```",
	} {
		require.Equal(t, want, MarkdownCode(plain))
	}
}
