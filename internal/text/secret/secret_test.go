package secret

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"strings"
	"testing"
)

// check masks a template in which PW stands for a secret. It wants the mask in each such
// place, no other change, and the same result from masking again.
func check(t *testing.T, template string, mask func(string) string) {
	t.Helper()
	want := strings.ReplaceAll(template, "PW!", Mask)
	for _, password := range []string{"x", "Zq7-marked", "p@ss/w0rd=$"} {
		if got := mask(strings.ReplaceAll(template, "PW!", password)); got != want {
			t.Errorf("with %q: got %q, want %q", password, got, want)
		}
	}
	if again := mask(want); again != want {
		t.Errorf("masked again: got %q, want %q", again, want)
	}
}

func TestValue(t *testing.T) {
	for _, setting := range []string{
		"PGPASSWORD=PW!", "MYSQL_PWD=PW!", "DB_PASS=PW!", "CONSUL_HTTP_TOKEN=PW!", "AWS_SECRET_ACCESS_KEY=PW!", "API_KEY=PW!", "REDISCLI_AUTH=PW!",
		"nats.config.jetstream.key=PW!", "config.jetstream.ek=PW!", "config.jetstream.prev_key=PW!", "config.JetStream.PREV_EK=PW!", "config.prev-ek=PW!",
		"config.jetstream.prev_encryption_key=PW!", `config.jetstream={"ek":"PW!"}`, "WEEK=3", "config.jetstream.cipher=aes",
		"PASSWORD_2=PW!", "apiKey=PW!", "config.requirepass=PW!", "config.masterauth=PW!", "config.ssl.keyStore.password=PW!", "flag.auth-token=PW!",
		"credentials=bench:PW!", "ETCDCTL_USER=root:PW!", "config.DigestAuthenticationProvider.superDigest=PW!",
		"jvm-flags=-Xmx1g -Dzookeeper.ssl.keyStore.password=PW! -Dx.token=PW! -Da=b", `jvm-flags=-Dx.password="PW!" -ea`, `jvm-flags="-Dx.password=PW!" -ea`,
		"args=--port 1 --requirepass PW! --save no", "args=--verbose --password PW!", "args=--password=PW!", "config=requirepass PW!",
		"URL=postgres://bench:PW!@db/k?sslmode=disable", "URL=postgres://db/k?user=u&password=PW!&sslmode=disable", "URL=redis://:PW!@h:6379",
		"URL=nats://u:PW!@a:4222,nats://u:PW!@b:4222", "URL=https://h/?access_token=PW!", "DSN=host=db password=PW! user=u", "DSN=host=db password = 'PW!' user=u",
		"DSN=Server=db;Pwd=PW!;Port=1", "DSN=root:PW!@tcp(db:3306)/k", "endpoints=u:PW!@db:2379", `CONFIG={"token":"PW!","tokens":{"n":1}}`,

		"tls-key=client.pem", "TLS_KEY=/etc/k", "credentials=secret.txt", "credentials=creds", "credentials=/a:b/c", "PASSWORD_FILE=/run/pw", "PGPASSFILE=pgpass",
		"key-prefix=/team", "keys=1000", "key=a", "flag.auth-token=simple", "flag.auth-token=jwt,priv-key=/k.pem,ttl=5m", "flag.auth-token-ttl=300", "flag.client-cert-auth=true",
		"config.ssl.clientAuth=need", "config.ssl.keyStore.passwordPath=/p", "config.ssl.keyStore.location=/k", "auth=mtls", "pass=2", "bypass=cache", "author=me", "PWD=/home",
		"PASSWORD=", "ALLOW_EMPTY_PASSWORD=yes", "USER=me", "URL=postgres://bench@db/k", "URL=http://h:80/a@b", "hosts=ssh:me@n1:22", "faults=kill:leader@5s",
		"args=--password --verbose", "GOGC=50",
	} {
		name, value, _ := strings.Cut(setting, "=")
		t.Run(setting, func(t *testing.T) { check(t, value, func(v string) string { return Value(name, v) }) })
	}
	if got := Value("URL", "nats://t0ken@h"); got != "nats://"+Mask+"@h" {
		t.Errorf("a token as the user: %s", got)
	}
}

func TestKeyThatLooksLikeAFileName(t *testing.T) {
	for _, name := range []string{"key", "ek", "encryption_key", "prev_key", "prev_ek", "prev_encryption_key"} {
		if got := Value("config.jetstream."+name, "/k3+base64="); got != Mask {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

func TestDeclare(t *testing.T) {
	Declare("mine", []string{"unlock", "config.*.salt", "env.MINE_*"})
	for name, secret := range map[string]bool{
		"unlock": true, "config.a.b.SALT": true, "env.MINE_SEED": true, "MINE_SEED": true,
		"config.unlock": false, "unlocked": false, "config.salt": false, "other.unlock": false, "SEED": false,
	} {
		if got := Value(name, "a.pem"); (got == Mask) != secret {
			t.Errorf("%s: got %q", name, got)
		}
	}
	check(t, "run --option 'mine.unlock=PW!' '--option=mine/b.unlock=PW!' --env 'MINE_SEED=PW!' --label unlock=Zq7x9Zq7x9", new(Set).Command)
	check(t, "options: {mine.unlock: PW!, mine/b.unlock: PW!}\nenv:\n  MINE_SEED: PW!", func(text string) string { return new(Set).YAML(text) })
}

func TestCommand(t *testing.T) {
	for _, line := range []string{
		"benchctl run --env 'PGPASSWORD=PW!' --env PGPASSWORD --nodes 1", "benchctl run '--env=PGPASSWORD=PW!' '--label=token=PW!'",
		"benchctl run --option 'zookeeper.jvm-flags=-Dx.password=PW! -Xmx1g' --option 'etcd.credentials=bench:PW!'",
		"benchctl run --endpoints 'postgres://h/k?password=PW!' --password 'PW!'", "benchctl run --env 'PGPASSWORD:PW!'", "benchctl runs 'env.PGPASSWORD:PW!'",
		"benchctl run read-write@2 --fault kill:leader@5s --key-prefix /a --param keys=5 --option secrets.delay=5ms --label 'a=b c'",
	} {
		t.Run(line, func(t *testing.T) { check(t, line, new(Set).Command) })
	}
	if got, want := new(Set).Command(`run --env 'TOKEN=it'\''s two' -v`), "run --env 'TOKEN="+Mask+"' -v"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestYAML(t *testing.T) {
	for _, text := range []string{
		"env:\n  PGPASSWORD: PW! # note\n  GOGC: 50\n", "env: {PGPASSWORD: PW!, GOGC: 50}\nthreads: 1", "env: {\n  TOKEN: 'PW!', A: b,\n  C: d}",
		`"PGPASSWORD": "PW!"`, "PGPASSWORD:PW!", "# PGPASSWORD: PW!\n  a: b", "TOKEN: |\n  PW!\n\n  PW!\nA: b", "- TOKEN:\n    PW!\n  A: b\n- B: c",
		"x.password:\n- PW!\n- PW!\nx.delay: 1s", "etcd.credentials: bench:PW!", "options: {z.jvm-flags: \"-Dx.password=PW!\", z.heap: 1g}",
		"endpoints:\n  kine: [\"postgres://u:PW!@h/k\", 'postgres://h/k?password=PW!']", "z.jvm-flags: >\n  --requirepass\n  PW!\n",
		"{env: {TOKEN: PW!\n    PW!\n    PW!, A: b,\n  PGPASSWORD: PW!\n}, threads: 1}", "env: {TOKEN: PW!\n  PW!, PGPASSWORD: PW!}\nA: b",
		"summary: cost of the token: a study\nkey_prefix: /a\nparams: {keys: 5}\noptions: {etcd.tls-key: k.pem, etcd.credentials: secret.txt}",
	} {
		t.Run(text, func(t *testing.T) { check(t, text, func(text string) string { return new(Set).YAML(text) }) })
	}
}

func TestYAMLWithWrappedQuotes(t *testing.T) {
	masked := new(Set).YAML("env: {TOKEN: 'first, second\n  third}, fourth', GOGC: 50}\nthreads: 1")
	if !strings.HasSuffix(masked, "', GOGC: 50}\nthreads: 1") || regexp.MustCompile("first|second|third|fourth").MatchString(masked) {
		t.Error(masked)
	}
}

func TestJSON(t *testing.T) {
	const plan = `{"source":"env:\n  TOKEN: PW!\n","labels":{"token":"PW!"},"skipped":[{"reason":"bad password=PW!"}],` +
		`"runs":[{"options":{"a":"b","x.password":"PW!"}, "env" : {"TOKEN":"PW!"},"endpoints":["h:1","h:2?token=PW!"],"params":{"token":"5"}}]}`
	check(t, plan, func(text string) string { return string((&Cache{Set: new(Set)}).JSON(json.RawMessage(text))) })
}

func TestHide(t *testing.T) {
	for _, c := range []struct{ name, secret, text, want, exact string }{
		{"anywhere", "Zq7-marked", "aZq7-markedb", "a(secret)b", "a(secret)b"},
		{"quoted", `Zq7"<mark ed`, `"Zq7\"<mark ed" Zq7%22%3Cmark+ed`, `"(secret)" (secret)`, `"(secret)" (secret)`},
		{"very short", "1", "run 1 of 10: TOKEN=1", "run 1 of 10: TOKEN=(secret)", "run 1 of 10: TOKEN=(secret)"},
		{"a store's name", "etcd", "plugin etcd failed", "plugin etcd failed", "plugin etcd failed"},
		{"a word", "dragon", "dragon, dragonfly", "(secret), dragonfly", "dragon, dragonfly"},
		{"part of the mask", "secret", "TOKEN=secret", "TOKEN=(secret)", "TOKEN=(secret)"},
		{"not remembered", "", `open "h?password=abc": no`, `open "h?password=(secret)": no`, `open "h?password=abc": no`},
		{"a sentence", "Zq7-marked", "x.requirepass cannot be set", "x.requirepass cannot be set", "x.requirepass cannot be set"},
		{"a sentence about a flag", "", "--password needs an argument", "--password needs an argument", "--password needs an argument"},
		{"a word in a sentence", "dragon", "requirepass dragon is weak", "requirepass (secret) is weak", "requirepass dragon is weak"},
		{"a word as an argument", "", "--password dragon --port 1", "--password (secret) --port 1", "--password dragon --port 1"},
		{"no word in a sentence", "", "requirepass Zq7 is weak", "requirepass (secret) is weak", "requirepass Zq7 is weak"},
		{"advice", "", "wrong password: write --option STORE.KEY=VALUE", "wrong password: write --option STORE.KEY=VALUE", "wrong password: write --option STORE.KEY=VALUE"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := new(Set)
			s.Value("TOKEN", c.secret)
			if got, exact := s.Hide(c.text), s.HideExact(c.text); got != c.want || exact != c.exact {
				t.Errorf("got %q and %q, want %q and %q", got, exact, c.want, c.exact)
			}
		})
	}
}

func TestErrorKeepsItsCause(t *testing.T) {
	s := new(Set)
	s.Value("credentials", "bench:x")
	err := s.Error(fmt.Errorf("stat /home/bench:x: %w", fs.ErrNotExist))
	if !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), "/home/bench:"+Mask+":") {
		t.Error(err)
	}
}

func FuzzMask(f *testing.F) {
	f.Add(`{"env":{"TOKEN":"a"},"source":"x.password: ['a"}`)
	f.Add(`--password 'a b' a://u:p@h?token="x "token": u:p@h:1`)
	f.Fuzz(func(t *testing.T, text string) {
		s := new(Set)
		s.Hide(s.YAML(s.Command(s.Value("a", text))))
		if masked := (&Cache{Set: s}).JSON(json.RawMessage(text)); json.Valid([]byte(text)) && !json.Valid(masked) {
			t.Errorf("invalid JSON: %s", masked)
		}
	})
}
