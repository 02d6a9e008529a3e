package launch

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"sync"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// binary is a plugin's executable. The file stays open from before it is hashed until the
// handshake. The hashed bytes are therefore the bytes that run, even if the file at the
// path is replaced.
type binary struct {
	path   string
	file   *os.File
	sha256 string // in hexadecimal
	runs   string // path to execute: a link to the open file, or a copy
}

// openBinary opens and hashes a plugin's executable. It fails if other users can write to
// the file, or if the optional `admit` callback rejects the hash. `directory` is a private
// directory that exists while the plugin starts.
func openBinary(path, directory string, admit func(sha256 string) error) (*binary, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, client.Failf(err, "read plugin %s: %v", path, err)
	}
	b := &binary{path: path, file: file, runs: filepath.Join(directory, filepath.Base(path))}
	err = b.read()
	if err == nil && admit != nil {
		err = admit(b.sha256)
	}
	if err != nil {
		b.close()
		return nil, err
	}
	return b, nil
}

// held returns a path to the open file that stays valid if the file is renamed or
// replaced.
func (b *binary) held() string {
	if byDescriptor {
		return fmt.Sprintf("/proc/self/fd/%d", b.file.Fd())
	}
	return b.runs
}

// close closes the file and releases the lease that blocks writers.
func (b *binary) close() {
	letGo(b.file)
	b.file.Close()
}

func (b *binary) read() error {
	info, err := b.file.Stat()
	switch {
	case err != nil:
		return client.Failf(err, "read plugin %s: %v", b.path, err)
	case !info.Mode().IsRegular():
		return client.Failf(nil, "plugin %s is not a regular file", b.path)
	case info.Mode()&0o111 == 0:
		return notExecutable(b.path)
	}
	if err := checkTrust(b.path, info); err != nil {
		return err
	}
	hold(b.file)
	content, known := contentOf(b.file)
	if sum, hashed := hashes.Load(content); known && hashed {
		b.sha256 = sum.(string)
		return nil
	}
	hash := sha256.New()
	into := io.Writer(hash)
	if !byDescriptor {
		clone, err := os.OpenFile(b.runs, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o700)
		if err != nil {
			return client.Failf(err, "copy plugin %s: %v", b.path, err)
		}
		defer clone.Close()
		into = io.MultiWriter(hash, clone)
	}
	if _, err := io.Copy(into, b.file); err != nil {
		return client.Failf(err, "read plugin %s: %v", b.path, err)
	}
	b.sha256 = hex.EncodeToString(hash.Sum(nil))
	if after, _ := contentOf(b.file); known && after == content {
		hashes.Store(content, b.sha256)
	}
	return nil
}

// hashes caches the SHA-256 of each file version, because a plugin is usually launched
// once per run.
var hashes sync.Map

// start runs the binary as cmd. It sets argv[0] to the original path so that process
// listings are readable.
func (b *binary) start(cmd *exec.Cmd) error {
	if byDescriptor {
		// A script needs the descriptor too, because its interpreter reads the script
		// through the link.
		cmd.ExtraFiles = []*os.File{b.file}
		if err := os.Symlink(ownDescriptor, b.runs); err != nil {
			return err
		}
	}
	cmd.Path, cmd.Args = b.runs, []string{b.path}
	err := cmd.Start()
	var at *os.PathError
	if errors.As(err, &at) && at.Path == b.runs {
		at.Path = b.path
	}
	return prereq.Exec(b.path, err)
}
