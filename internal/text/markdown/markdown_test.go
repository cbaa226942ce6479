package markdown

import "testing"

func TestTextStaysText(t *testing.T) {
	const text = "a|b\n# <i> @all a@1 $x$ [y](https://z) \\"
	const escaped = `a\|b &#35; &lt;i&gt; &#64;all a@1 \$x\$ \[y\]\(https&#58;//z\) \\`
	for _, c := range []struct{ got, want string }{
		{Head(text, ""), "| " + escaped + " |  |\n| --- | --- |\n"},
		{TextRow(text, "1"), "| " + escaped + " | 1 |\n"},
	} {
		if c.got != c.want {
			t.Errorf("%q, expected %q", c.got, c.want)
		}
	}
}
