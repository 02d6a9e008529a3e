package pgserver

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// unfinished is the data directory until it is complete, so that a node that is killed early can start again.
const unfinished = Data + ".new"

// logins lets other hosts in too, because a server listens only on its node's address.
const logins = "host all,replication all all scram-sha-256\n"

// run creates the data directory if it is missing, and then replaces this process with the server.
func run(ctx context.Context, args []string) error {
	s := Server{Password: os.Getenv(passwordVariable)}
	flags := flag.NewFlagSet(commandRun, flag.ContinueOnError)
	flags.StringVar(&s.Role, "role", "", "the superuser")
	flags.StringVar(&s.Address, "address", "", "the host:port to listen on")
	flags.StringVar(&s.LogDir, "log-dir", "", "the directory for the write-ahead log")
	flags.StringVar(&s.Primary, "primary", "", "the host:port of a standby's primary")
	flags.StringVar(&s.Slot, "slot", "", "a standby's replication slot")
	flags.StringVar(&s.ConfigFile, "config-file", "", "the server's settings")
	err := flags.Parse(args)
	if err != nil {
		return err
	}
	host, port, err := net.SplitHostPort(s.Address)
	if err != nil || flags.NArg() == 0 || s.Password == "" {
		return errors.New("usage: " + passwordVariable + "=PASSWORD PLUGIN postgres -role ROLE -address HOST:PORT SERVER [ARGUMENT...]")
	}
	s.Binary, err = filepath.EvalSymlinks(flags.Arg(0)) // its tools are in the same directory
	if errors.Is(err, fs.ErrPermission) {
		return fmt.Errorf("the server runs as user %d, who cannot reach %s: install PostgreSQL where every user can", os.Geteuid(), flags.Arg(0))
	}
	if err != nil {
		return err
	}
	s.dir, err = workingDirectory()
	if err != nil {
		return err
	}
	_, err = os.Stat(s.path(Data))
	if errors.Is(err, fs.ErrNotExist) {
		err = s.createData(ctx)
	}
	if err != nil {
		return err
	}
	command := []string{s.Binary, "-D", s.path(Data), "-h", host, "-p", port, "-c", "unix_socket_directories=", "-c", memoryInData}
	if s.ConfigFile != "" {
		command = append(command, "--config-file="+s.path(s.ConfigFile))
	}
	return fmt.Errorf("run %s: %w", s.Binary, syscall.Exec(s.Binary, append(command, flags.Args()[1:]...), os.Environ()))
}

// workingDirectory returns a path of the node's directory that PostgreSQL can use. The server makes every path
// absolute, so if this user cannot enter a parent, as in root's home, the path leads through an inherited descriptor.
func workingDirectory() (string, error) {
	dir, err := syscall.Getwd()
	if err != nil {
		return "", err
	}
	_, err = os.Stat(dir)
	if !errors.Is(err, fs.ErrPermission) {
		return ".", err
	}
	fd, err := syscall.Open(".", syscall.O_RDONLY|syscall.O_DIRECTORY, 0) // os.Open would close it on exec
	if err != nil {
		return "", err
	}
	return "/proc/self/fd/" + strconv.Itoa(fd), os.Chdir("/")
}

func (s Server) path(names ...string) string { return filepath.Join(s.dir, filepath.Join(names...)) }

func (s Server) createData(ctx context.Context) error {
	where := []string{"--pgdata", s.path(unfinished)}
	err := os.RemoveAll(s.path(unfinished))
	if s.LogDir != "" {
		log := filepath.Join(s.LogDir, "wal")
		where = append(where, "--waldir", log)
		err = errors.Join(err, os.RemoveAll(log))
	}
	if err != nil {
		return err
	}
	if s.Primary == "" {
		err = s.initialize(ctx, where)
	} else {
		err = s.copyPrimary(ctx, where)
	}
	if err != nil {
		return err
	}
	return errors.Join(os.Rename(s.path(unfinished), s.path(Data)), syncFile(s.dir))
}

func (s Server) initialize(ctx context.Context, where []string) error {
	inputs, err := s.linkInputs(ctx)
	if err != nil {
		return fmt.Errorf("prepare the input files of initdb: %w", err)
	}
	// Without --no-clean, initdb would delete the data directory of a killed server, which releaseSegments needs.
	_, err = s.tool(ctx, "initdb", append(where, "-L", inputs, "--no-clean", "--username", s.Role, "--pwfile", "/dev/stdin",
		"--auth", "scram-sha-256", "--encoding", "UTF8", "--no-locale")...)
	err = errors.Join(err, os.RemoveAll(inputs))
	if err != nil {
		return err
	}
	rules := s.path(unfinished, "pg_hba.conf")
	return errors.Join(os.WriteFile(rules, []byte(logins), 0o600), syncFile(rules))
}

// copyPrimary creates a standby. Its slot keeps the primary from discarding log that the standby
// has not received. The copy needs no sync, because a server syncs such a directory when it starts.
func (s Server) copyPrimary(ctx context.Context, where []string) error {
	host, port, err := net.SplitHostPort(s.Primary)
	if err != nil {
		return err
	}
	source := []string{"--host", host, "--port", port, "--username", s.Role, "--no-password"}
	// The slot reserves the log immediately, or the checkpoint for another standby's copy could remove it.
	createSlot := fmt.Sprintf("SELECT pg_create_physical_replication_slot('%s', true) "+
		"WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = '%[1]s')", s.Slot)
	_, err = s.tool(ctx, "psql", append(source, "--no-psqlrc", "--dbname", "postgres", "--command", createSlot)...)
	if err != nil {
		return err
	}
	_, err = s.tool(ctx, "pg_basebackup", slices.Concat(source, where, []string{"--slot", s.Slot, "--checkpoint", "fast", "--no-sync"})...)
	if err != nil {
		return err
	}
	return os.WriteFile(s.path(unfinished, "standby.signal"), nil, 0o600)
}

// tool runs a program of the server's installation, with the password as its input, and returns its output.
func (s Server) tool(ctx context.Context, name string, args ...string) (string, error) {
	command := exec.CommandContext(ctx, filepath.Join(filepath.Dir(s.Binary), name), args...)
	command.Stdin = strings.NewReader(s.Password + "\n")
	printed, err := command.CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", command.Path, err, printed)
	}
	return string(printed), nil
}

func syncFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	return errors.Join(file.Sync(), file.Close())
}
