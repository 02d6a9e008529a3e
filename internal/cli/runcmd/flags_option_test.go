package runcmd

import (
	"slices"
	"strings"
	"testing"
)

func TestCommasInsideBracketsSplitNothing(t *testing.T) {
	for text, want := range map[string][]string{
		``:                {``},
		`a,,b\,c`:         {`a`, ``, `b,c`},
		`["a","b"],["c"]`: {`["a","b"]`, `["c"]`},
		`{a:[1,2],b:3},x`: {`{a:[1,2],b:3}`, `x`},
		`[1\,2]`:          {`[1,2]`},
		`[::1]:1,[::1]:2`: {`[::1]:1`, `[::1]:2`},
		`[a,[b,c]`:        {`[a`, `[b,c]`},
		`a],{b,c]`:        {`a]`, `{b`, `c]`},
	} {
		if got := splitSweep(text); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", text, got, want)
		}
		if got := splitSweep(strings.ReplaceAll(text, ",", `\,`)); !slices.Equal(got, []string{text}) { // as in printed commands
			t.Errorf("%s, escaped: %q", text, got)
		}
	}
}
