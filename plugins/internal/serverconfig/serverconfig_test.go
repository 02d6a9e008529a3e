package serverconfig

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode"

	"github.com/benchctl/benchctl/core/driver"
)

func TestCheck(t *testing.T) {
	family := Family{Store: "s", Option: "config.*", Nested: true, Refused: []Refusal{UpperCase, Refuse(Addresses, `port`, `block$`)}}
	for keys, accepted := range map[string]bool{
		"port": false, "port.http": false, "Port": false, "block": false, "a a.b": false, "a..b": false, "a.": false,
		"portal": true, "a.port": true, "block.a": true, "a ab.c ab.d": true,
	} {
		setup := driver.Setup{Options: map[string]string{}}
		for key := range strings.FieldsSeq(keys) {
			setup.Options["config."+key] = "1"
		}
		if err := family.Check(setup); (err == nil) != accepted {
			t.Errorf("%s: %v", keys, err)
		}
	}
}

func TestLiteral(t *testing.T) {
	for value, want := range map[string]string{
		`-1.5`: `-1.5`, `true`: `true`, `"1"`: `"1"`, `["a"]`: `["a"]`,
		`5s`: `"5s"`, `007`: `"007"`, `null`: `"null"`, `[{}]`: `"[{}]"`,
	} {
		if got := Literal(value); got != want {
			t.Errorf("%s: got %s, want %s", value, got, want)
		}
	}
}

func FuzzValueAddsNoKey(f *testing.F) {
	for _, seed := range []string{`1`, `"a", "port": "b"`, `{"port": 1}`, `\`, `[], "port": []`} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		if strings.ContainsFunc(value, unicode.IsControl) {
			return // driver.FillOptions rejects it
		}
		text := "{" + Nest(map[string]string{"a.b": Literal(value), "a.c": "1"}) + "}"
		var got map[string]map[string]json.RawMessage
		if err := json.Unmarshal([]byte(text), &got); err != nil || len(got) != 1 || len(got["a"]) != 2 || got["a"]["b"][0] == '{' {
			t.Errorf("%s: %v", text, err)
		}
	})
}
