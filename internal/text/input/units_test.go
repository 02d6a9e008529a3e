package input

import (
	"strings"
	"testing"
)

func TestExpandCount(t *testing.T) {
	for text, want := range map[string]string{
		"5k": "5000", "5 K": "5000", "1.1k": "1100", "2.5M": "2500000", "2k/s": "2000/s", "2k ops/s": "2000 ops/s",
		"5": "5", "5m": "5m", "5kB": "5kB", "k": "k", "5kk": "5kk", "1,5k": "1,5k",
	} {
		if got := ExpandCount(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

func TestCheckList(t *testing.T) {
	for list, ambiguous := range map[string]bool{
		"1,024": true, "10, 000": true, "1,000KB": true, "0,05ms": true, "01,2": true, "1,000/s": true,
		"024": false, "1,24": false, "0,100": false, "1,0": false, "0s,0.5ms": false, "1,0x10": false, "a,01-b": false,
	} {
		if err := CheckList(strings.Split(list, ",")); (err != nil) != ambiguous {
			t.Errorf("%s: %v", list, err)
		}
	}
}

func FuzzExpandCount(f *testing.F) {
	f.Add("1.5k/s")
	f.Fuzz(func(t *testing.T, text string) {
		once := ExpandCount(text)
		if twice := ExpandCount(once); twice != once {
			t.Errorf("%q became %q and then %q", text, once, twice)
		}
	})
}
