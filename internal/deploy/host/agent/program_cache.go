package agent

import (
	"context"
	"crypto/sha256"
	"debug/elf"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/hashicorp/yamux"

	"github.com/benchctl/benchctl/internal/deploy/tempdir"
)

// cache is a directory of uploaded programs, each stored as <SHA-256>/<name>. The start of an
// interrupted upload is <SHA-256>.part.
type cache struct {
	directory string
	mu        sync.Mutex        // held during an upload, so that a program is uploaded only once
	whole     map[string]string // paths of the programs verified since the agent started, by hash
}

// program links a path to a cached program, receiving the program first on a cache miss.
func (s *server) program(_ context.Context, call *yamux.Stream, p program) error {
	c := s.programs
	c.mu.Lock()
	defer c.mu.Unlock()
	there := c.has(p.SHA256)
	if err := reply(call, there, nil); err != nil {
		return err
	}
	if !there {
		if err := c.take(p, call); err != nil {
			_ = reply(call, nil, fmt.Errorf("save the uploaded program %s: %w", p.Name, err))
			_, _ = io.Copy(io.Discard, call) // the client reads the reply only after sending everything
			return err
		}
	}
	err := os.Symlink(c.whole[p.SHA256], p.Path)
	if errors.Is(err, fs.ErrExist) {
		err = nil
	}
	return reply(call, struct{}{}, err)
}

// has reports whether the cache holds an intact program with the given hash.
func (c *cache) has(sum string) bool {
	if c.whole[sum] != "" {
		return true
	}
	entries, err := os.ReadDir(filepath.Join(c.directory, sum))
	if err != nil {
		return false
	}
	for _, entry := range entries {
		path := filepath.Join(c.directory, sum, entry.Name())
		if is, err := sumOf(path); err == nil && is == sum {
			c.whole[sum] = path
			return true
		}
	}
	return false
}

func sumOf(path string) (string, error) {
	file, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	hash := sha256.New()
	_, err = io.Copy(hash, file)
	return hex.EncodeToString(hash.Sum(nil)), err
}

// take stores a program in the cache. The file gets its final name only after it is
// verified.
func (c *cache) take(p program, call io.ReadWriter) error {
	if err := os.MkdirAll(c.directory, 0o700); err != nil {
		return err
	}
	tempdir.Sweep(c.directory)
	directory, err := tempdir.MakeWithoutNote(c.directory, "program")
	if err != nil {
		return err
	}
	defer directory.Remove() //nolint:errcheck // what is left is removed by the next
	partial := filepath.Join(directory.Path, "program")
	kept := filepath.Join(c.directory, p.SHA256+".part")
	_ = os.Rename(kept, partial) // if it exists; other agents may share the cache, and only one gets it
	err = receiveProgram(call, p, partial)
	if errors.Is(err, errInterrupted) {
		_ = os.Rename(partial, kept) // otherwise the next upload starts from the beginning
	}
	if err != nil {
		return err
	}
	sum, err := sumOf(partial)
	if err != nil {
		return err
	}
	if sum != p.SHA256 {
		return fmt.Errorf("corrupt upload: received %d bytes with SHA-256 %s", p.Size, sum)
	}
	awaitWritten(partial)
	path := filepath.Join(c.directory, p.SHA256, filepath.Base(p.Name))
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := os.Rename(partial, path); err != nil {
		return err
	}
	c.whole[p.SHA256] = path
	return nil
}

var errInterrupted = errors.New("incomplete upload")

// receiveProgram completes the file at a path, which may not exist yet.
func receiveProgram(call io.ReadWriter, p program, path string) (err error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR|os.O_APPEND, 0o700)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	hash := sha256.New()
	size, err := io.Copy(hash, file)
	if err != nil {
		return err
	}
	var from int64
	err = reply(call, PartialUpload{Size: size, SHA256: hex.EncodeToString(hash.Sum(nil))}, nil)
	if err == nil {
		err = receive(call, &from)
	}
	if err != nil {
		return fmt.Errorf("%w: %w", errInterrupted, err)
	}
	err = file.Truncate(from)
	if err != nil {
		return err
	}
	_, err = io.CopyN(file, decompressed(call), p.Size-from)
	if _, ofDisk := errors.AsType[*fs.PathError](err); err != nil && !ofDisk {
		return fmt.Errorf("%w: %w", errInterrupted, err)
	}
	return err
}

// ownMachine returns the ELF machine code of this executable, or 0 if it is not an ELF
// file.
func ownMachine() uint16 {
	self, err := os.Executable()
	if err != nil {
		return 0
	}
	return machineOf(self)
}

// nameOf returns the common name of an ELF machine code, such as x86_64.
func nameOf(machine uint16) string {
	return strings.ToLower(strings.TrimPrefix(elf.Machine(machine).String(), "EM_"))
}

func machineOf(path string) uint16 {
	file, err := elf.Open(path)
	if err != nil {
		return 0 // may be a script
	}
	defer file.Close()
	return uint16(file.Machine)
}
