package kine

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/core/driver"
)

const (
	commandPostgres = "postgres"
	commandRelease  = "release-postgres"
	// postgresData is the data directory, relative to the node's directory.
	postgresData = "postgres"
	// passwordVariable is read by kine's PostgreSQL client and by runPostgres.
	passwordVariable = "PGPASSWORD"
	// postgresConnections stays below PostgreSQL's default max_connections of 100. kine's
	// pool is unbounded by default.
	postgresConnections = "90"
)

// addPostgres gives the node a PostgreSQL server as a helper, and points kine at it.
func addPostgres(node *driver.Node, setup driver.Setup, place driver.Place) error {
	postgres, err := findPostgres(setup)
	if err != nil {
		return err
	}
	self, err := os.Executable()
	if err != nil {
		return fmt.Errorf("find the plugin's own binary: %w", err)
	}
	address := place.Address(portPostgres)
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return err
	}
	node.Env = []string{passwordVariable + "=" + setup.Secret}
	node.Command = append(node.Command,
		"--endpoint", "postgres://kine@"+address+"/postgres?sslmode=disable",
		"--datastore-max-open-connections", cmp.Or(setup.Env["KINE_DATASTORE_MAX_OPEN_CONNECTIONS"], postgresConnections))
	node.Finally = []string{self, commandRelease}
	node.Helpers = []driver.Process{{
		Name: backendPostgres,
		Command: []string{
			self, commandPostgres, postgres, "-h", host, "-p", port, "-c", "unix_socket_directories=",
			"-c", "synchronous_commit=" + strconv.FormatBool(setup.Bool(optionSync)),
			"-c", "dynamic_shared_memory_type=mmap", // a killed server would leave files in /dev/shm
		},
		Env:   node.Env,
		Ready: driver.Probe{Address: address},
	}}
	return nil
}

func (kine) Commands() []driver.Command {
	return []driver.Command{{Name: commandPostgres, Run: runPostgres}, {Name: commandRelease, Run: releaseSegment}}
}

// runPostgres creates the database on the first start, and then replaces this process with
// the PostgreSQL command line in args.
func runPostgres(ctx context.Context, args []string) error {
	if len(args) == 0 || os.Getenv(passwordVariable) == "" {
		return errors.New("usage: " + passwordVariable + "=PASSWORD benchctl-plugin-kine postgres SERVER [ARGUMENT...]")
	}
	binary, err := filepath.EvalSymlinks(args[0]) // initdb is in the same directory
	if err != nil {
		return err
	}
	if err := os.MkdirAll(postgresData, 0o700); err != nil {
		return err
	}
	data := postgresData
	if os.Geteuid() == 0 {
		if data, err = dropRoot(data); err != nil {
			return fmt.Errorf("switch to another user, because PostgreSQL does not run as root: %w", err)
		}
	}
	if _, err := os.Stat(filepath.Join(data, "PG_VERSION")); errors.Is(err, fs.ErrNotExist) {
		if err := initDatabase(ctx, filepath.Join(filepath.Dir(binary), "initdb"), data); err != nil {
			return err
		}
	}
	return fmt.Errorf("run %s: %w", binary, syscall.Exec(binary, append([]string{binary, "-D", data}, args[1:]...), os.Environ()))
}

// initDatabase creates a database that accepts only password logins from this machine.
func initDatabase(ctx context.Context, initdb, data string) error {
	command := exec.CommandContext(ctx, initdb, "--pgdata", data, "--username", "kine", "--pwfile", "/dev/stdin",
		"--auth", "scram-sha-256", "--encoding", "UTF8", "--no-locale")
	command.Stdin = strings.NewReader(os.Getenv(passwordVariable) + "\n")
	if printed, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", initdb, err, printed)
	}
	return os.WriteFile(filepath.Join(data, "pg_hba.conf"), []byte("host all all samehost scram-sha-256\n"), 0o600)
}

// dropRoot makes the user postgres the owner of a directory, and switches this process to
// that user. If there is no such user, it uses the user `nobody`. Only root can enter the
// directory's parents, so dropRoot returns a path that reaches the directory through an
// inherited file descriptor.
func dropRoot(dir string) (path string, err error) {
	account, err := user.Lookup("postgres")
	if err != nil {
		if account, err = user.Lookup("nobody"); err != nil {
			return "", err
		}
	}
	uid, invalidUID := strconv.Atoi(account.Uid)
	gid, invalidGID := strconv.Atoi(account.Gid)
	if err := errors.Join(invalidUID, invalidGID); err != nil {
		return "", err
	}
	if err := os.Chown(dir, uid, gid); err != nil {
		return "", err
	}
	fd, err := syscall.Open(dir, syscall.O_RDONLY|syscall.O_DIRECTORY, 0) // os.Open would close it on exec
	if err != nil {
		return "", err
	}
	err = errors.Join(os.Chdir("/"), syscall.Setgroups(nil), syscall.Setgid(gid), syscall.Setuid(uid))
	return "/proc/self/fd/" + strconv.Itoa(fd), err
}
