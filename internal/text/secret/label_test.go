package secret

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

func TestOrdinaryLabelsAreKept(t *testing.T) {
	for label := range strings.FieldsSeq(`auth=rbac auth=webhook auth=SCRAM-SHA-256 pass=cold pass=run2 pass=120 secrets=1000 secrets=10k
		encrypt=aescbc encrypt=aes256gcm encrypt=chacha20-poly1305 authorization=Node+RBAC client-auth=strict token-bucket=large token=128
		password-hash=bcrypt secret-backend=vault tokens-per-node=256 password=none`) {
		name, value, _ := strings.Cut(label, "=")
		s := new(Set)
		inJSON := func(text string) string { return string((&Cache{Set: s}).JSON(json.RawMessage(text))) }
		for layout, mask := range map[string]func(string) string{
			"%[2]s":                             func(text string) string { return s.Label(name, text) },
			"with %s=%s":                        func(text string) string { return s.Label("note", text) },
			"run --label %s=%s":                 s.Command,
			"run --label=%s=%s":                 s.Command,
			"run --param %s=%s":                 s.Command,
			"runs label.%s:%s":                  s.Command,
			"no run has label.%s:%s":            s.Hide,
			"labels: {a: b, %s: %s}":            s.YAML,
			"labels: {a: b,\n  %s: %s\n}":       s.YAML,
			"labels:\n# note\n  %s: '%s'\na: b": s.YAML,
			`{"labels":{%q:%q}}`:                inJSON,
		} {
			text := fmt.Sprintf(layout, name, value)
			if got := mask(text); got != text || !s.Empty() {
				t.Fatalf("%q became %q, or was remembered as a secret", text, got)
			}
		}
	}
}

func TestSecretLabelsAreMasked(t *testing.T) {
	for _, label := range []string{"password=hunter", "db-pass=hunter", "api-key=hunter", "deploy-token=hunter", "pass=hunter2", "auth=root:hunter",
		"auth=Bearer hunterX9aQ2", "url=postgres://u:hunter@db/k", "flags=--password=hunter"} {
		name, value, _ := strings.Cut(label, "=")
		notices := LabelNotices(map[string]string{name: value, "disk": "ssd"})
		if got := Label(name, value); len(notices) != 1 || strings.Contains(got+notices[0], "hunter") {
			t.Errorf("%s became %q, with the notices %q", label, got, notices)
		}
	}
	for _, text := range []string{"labels:\n  token: PW!\nenv:\n  AUTH: PW!", "{labels: {a: b}, env: {AUTH: PW!}}"} {
		check(t, text, func(text string) string { return new(Set).YAML(text) })
	}
}

func TestFingerprintIsStable(t *testing.T) {
	if got, want := Label("token", "first"), "(secret)#0c4cfbc04de0"; got != want {
		t.Errorf("got %s, but archives have %s", got, want)
	}
}

func TestMaskedLabelsStayDistinct(t *testing.T) {
	lawtest.Check(t, 40, func(t *rapid.T) {
		name := rapid.SampledFrom([]string{"auth", "token", "password", "user", "note"}).Draw(t, "name")
		values := rapid.StringMatching(`(u:|pwd=|redis://:)?[aB1]{1,3}(@h:1)?`)
		a, b := values.Draw(t, "a"), values.Draw(t, "b")
		masked := Label(name, a)
		if (masked == Label(name, b)) != (a == b) || Label(name, masked) != masked {
			t.Fatalf("masked as %q and %q, and again as %q", masked, Label(name, b), Label(name, masked))
		}
	})
}
