package secret

import (
	"slices"
	"testing"
)

func TestVariable(t *testing.T) {
	const stored = "(secret)#ae67ecd7765d" // archives have it, so it must never change
	for name, c := range map[string]struct{ name, value, want string }{
		"ordinary name":      {"GH_PAT", "example", stored},
		"already masked":     {"GH_PAT", stored, stored},
		"secret name":        {"PGPASSWORD", "example", Mask},
		"user and password":  {"DB_CREDENTIALS", "alice:example", Mask},
		"declared elsewhere": {"SEED", Mask, Mask},
		"empty":              {"GH_PAT", "", ""},
		"password in a URL":  {"DB", "postgres://u:one@db/k", Variable("DB", "postgres://u:"+Mask+"@db/k")},
	} {
		if got := Variable(c.name, c.value); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
	if Variable("GH_PAT", "other") == stored {
		t.Error("two values have one fingerprint")
	}
	if method := Variable("AUTH", "simple"); !IsFingerprint(method) || Value("AUTH", method) != method {
		t.Errorf("the fingerprint %q of a value that is no secret is lost", method)
	}
}

func TestPassOn(t *testing.T) {
	s := new(Set)
	s.PassOn("GH_PAT", "JOB")
	masked := s.Values(map[string]string{"GH_PAT": "Zq7x9Zq7x9\nKw3v8Kw3v8", "JOB": "read-write", "GOGC": "150"})
	if !IsFingerprint(masked["GH_PAT"]) || !IsFingerprint(masked["JOB"]) || masked["GOGC"] != "150" {
		t.Errorf("masked as %q", masked)
	}
	const text = "Kw3v8Kw3v8 read-write"
	if got := s.Hide(text); got != Mask+" "+Mask {
		t.Errorf("a log has %q", got)
	}
	if got := s.HideExact(text); got != Mask+" read-write" {
		t.Errorf("the output has %q", got)
	}
}

func TestPassedOn(t *testing.T) {
	got := PassedOn(`benchctl bisect --env A --env B=1 --env=C '--env=D=a b' --env 'E' --build 'docker run --env F x' --env G=`)
	if want := []string{"A", "C", "E"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
