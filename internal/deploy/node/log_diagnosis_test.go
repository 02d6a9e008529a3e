package node

import (
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

const goStack = `
goroutine 1 [running]:
go.etcd.io/etcd/server/v3/etcdmain.Main({0x1a92e36c2800, 0x1f, 0x20})
	/src/etcdmain/main.go:40 +0xf3
main.main()
	/src/main.go:9 +0x25
`

// The logs that name a server are shortened copies of its real output.
func TestCauseInALog(t *testing.T) {
	const (
		full, port, flag, setting = "the disk is full", "a port is in use", "the server does not know a flag", "the server rejects a setting"
		progress                  = "INFO loading\n"
	)
	for name, c := range map[string]struct {
		log     string
		running bool
		cause   string // empty if the log shows none
		quoted  string
	}{
		"etcd, full disk": {
			log:   `{"level":"panic","msg":"failed to create WAL","error":"no space left on device","stacktrace":"a\n\tb"}` + "\npanic: failed to create WAL\n" + strings.Repeat(goStack, 9),
			cause: full, quoted: "failed to create WAL: no space left on device",
		},
		"kine, full disk": {log: "\x1b[36mINFO\x1b[0m[2026] Configuring\n\x1b[31mFATA\x1b[0m[2026] setup db: database or disk is full", cause: full, quoted: "FATA[2026] setup db"},
		"nats, full disk": {log: `[1] [WRN] Healthcheck failed: "write error: write 1.blk: no space left on device"`, running: true, cause: full},
		"nats, port":      {log: `[1] [FTL] Error listening on port: 127.0.0.1:4, "listen tcp 127.0.0.1:4: bind: address already in use"`, cause: port},
		"nats, setting":   {log: `nats-server: n.conf:1:0: unknown field "nope"`, cause: setting, quoted: "nope"},
		"redis, port": {
			log:   "1:M # Warning: Could not create server TCP listening socket 127.0.0.1:4: bind: Address already in use\n1:M # Failed listening on port 4 (TCP), aborting.",
			cause: port,
		},
		"redis, setting":  {log: "Reading the configuration file, at line 2\n>>> 'nope \"1\"'\nBad directive or wrong number of arguments", cause: setting, quoted: "nope"},
		"consul, port":    {log: "2026 [ERROR] agent: Error starting agent: error=\"listen tcp 127.0.0.1:4: bind: address already in use\"\n2026 [INFO]  agent: Exit code: code=1", cause: port},
		"consul, flag":    {log: "flag provided but not defined: -nope\n" + strings.Repeat("  -ui-dir value\n", 60), cause: flag, quoted: "-nope"},
		"consul, setting": {log: "==> Error parsing flags-0.hcl: 1 error occurred:\n\t* invalid config key nope", cause: setting, quoted: "nope"},
		"java, flag":      {log: "Unrecognized option: -Xnope\nError: Could not create the Java Virtual Machine.", cause: flag, quoted: "-Xnope"},
		"a long line":     {log: strings.Repeat("é", 5000) + ": no space left on device" + strings.Repeat("x", 5000), cause: full, quoted: "no space left on device"},

		"an unknown panic":          {log: "panic: bad state\n" + strings.Repeat(goStack, 9), quoted: "panic: bad state"},
		"a mention":                 {log: `{"level":"info","msg":"will stop if there is no space left on device"}` + "\nbye"},
		"an early warning":          {log: "WARN admin port: address already in use\na\nb\nc\nd\nERROR bad state"},
		"an error that it survived": {log: "ERROR cache: permission denied\n" + strings.Repeat(progress, 4) + "ERROR bad state"},
		"a server that went on":     {log: "ERROR cache: permission denied\n" + progress, running: true},
	} {
		failure := errors.New("exited")
		if c.running {
			failure = usererr.Errorf(ErrNotReady, "late")
		}
		explained, err := explainLog(c.log, failure)
		text := err.Error()
		if explained != (c.cause != "") || !strings.HasPrefix(text, c.cause) || !strings.Contains(text, c.quoted) || !errors.Is(err, failure) ||
			explained && (strings.Contains(text, "\n") || len(text) > 1000) || strings.Contains(text, "main.go") {
			t.Errorf("%s: %v, %s", name, explained, text)
		}
		if refused := errors.Is(err, ErrRefused); (c.cause == flag || c.cause == setting) && !refused || (c.cause == full || c.cause == port) && refused {
			t.Errorf("%s: refused is %t", name, refused)
		}
	}
}
