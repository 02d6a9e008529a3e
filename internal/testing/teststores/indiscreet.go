package teststores

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/plugins/memory"
)

// Marked begins every password. Each way of passing one adds its own suffix, so that
// recognizing one password cannot hide a failure to recognize another.
const Marked = "Zq7marked"

// Indiscreet is the memory store, with a driver that repeats its passwords wherever it can. It
// writes them to the file $RECEIVED, and fails until that file exists.
type Indiscreet struct {
	driver.Driver
	name string
}

// Info declares options that can hold a password.
func (i Indiscreet) Info() driver.Info {
	info := i.Driver.Info()
	info.Name, info.Session = i.name, (*indiscreetSession)(nil)
	info.Options = append(driver.ExternalOptions(i.name), info.Options[0],
		driver.Option{Name: "flag.*", Type: driver.String, Help: "any flag"}, driver.Option{Name: "jvm-flags", Type: driver.String, Help: "more flags"})
	info.Secrets = []string{"flag.unlock", "env.SALT"}
	return info
}

// passwords returns the passwords in the plugin's input, without their names.
func passwords(setup driver.Setup) string {
	all := append([]string{os.Getenv("PGPASSWORD"), os.Getenv("API_TOKEN"), os.Getenv("JAVA_TOOL_OPTIONS"), os.Getenv("DATABASE_URL"),
		os.Getenv("BENCHCTL_INDISCREET_CREDENTIALS"), setup.Option("flag.requirepass"), setup.Option("jvm-flags"),
		setup.Option("flag.unlock"), os.Getenv("SALT"), os.Getenv("GH_PAT")}, setup.Endpoints...)
	var found []string
	for _, word := range strings.FieldsFunc(strings.Join(all, " "), func(r rune) bool { return strings.ContainsRune(" =:@&", r) }) {
		if strings.Contains(word, Marked) || strings.Contains(word, secret.Mask) {
			found = append(found, word)
		}
	}
	return strings.Join(found, " ")
}

// Guarantees repeats the passwords in the log and in a note.
func (i Indiscreet) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	if err := setup.CheckExternal(i.name); err != nil {
		return driver.Guarantees{}, err
	}
	said := passwords(setup)
	fmt.Fprintln(os.Stderr, "[WARN] preparing with", said)
	setup.External = false
	g, err := i.Driver.Guarantees(ctx, setup)
	g.Notes = append(g.Notes, "logs in with "+said)
	return g, err
}

// Open writes the passwords to the file $RECEIVED. If that does not exist, it returns them in an error.
func (i Indiscreet) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	said, file := passwords(setup), os.Getenv("RECEIVED")
	if _, err := os.Stat(file); err != nil {
		return nil, driver.Refused(errors.New("cannot log in with " + said))
	}
	store, err := i.Driver.Open(ctx, setup)
	return indiscreetStore{store, said}, errors.Join(err, os.WriteFile(file, []byte(said), 0o600))
}

type indiscreetStore struct {
	driver.Store
	said string
}

func (s indiscreetStore) Session(ctx context.Context, thread int) (driver.Session, error) {
	session, err := s.Store.Session(ctx, thread)
	return &indiscreetSession{Session: session, said: s.said}, err
}

type indiscreetSession struct {
	driver.Session
	said   string
	failed bool
}

func (s *indiscreetSession) Set(ctx context.Context, key, value []byte) error {
	if !s.failed {
		s.failed = true
		return errors.New("denied for " + s.said)
	}
	return s.Session.Set(ctx, key, value)
}

// Talkative deploys a server that logs its password and exits.
type Talkative struct{ Indiscreet }

// Ports asks for one port.
func (Talkative) Ports(context.Context, driver.Setup) (int, error) { return 1, nil }

// Provision returns one node, which prints $PGPASSWORD, writes it to the file $RECEIVED, and exits.
func (Talkative) Provision(_ context.Context, _ driver.Setup, places []driver.Place) ([]driver.Node, error) {
	return []driver.Node{{
		Name: "a", Command: []string{"/bin/sh", "-c", `echo "server got $PGPASSWORD"; printf %s "$PGPASSWORD" >"$RECEIVED"; exit 1`},
		Endpoint: places[0].Address(0), Ready: driver.Probe{Address: places[0].Address(0)},
	}}, nil
}

// NewIndiscreet returns an [Indiscreet] driver with the given name.
func NewIndiscreet(name string) Indiscreet { return Indiscreet{memory.Driver(), name} }
