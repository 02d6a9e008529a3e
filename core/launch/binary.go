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

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/internal/prereq"
)

// binary is a plugin's file, held open from before it is hashed until it speaks:
// whatever becomes of its name meanwhile, the bytes that run are those that were
// hashed.
type binary struct {
	path   string
	file   *os.File
	sha256 string // in hexadecimal
	runs   string // what is executed: a link to the open file, or a copy
}

// openBinary opens a plugin's file, unless somebody else can write to it, and hashes
// it. admit, if there is one, refuses it by its hash. folder is one of our own, for as
// long as the plugin starts.
func openBinary(path, folder string, admit func(sha256 string) error) (*binary, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, client.Failf(err, "read plugin %s: %v", path, err)
	}
	b := &binary{path: path, file: file, runs: filepath.Join(folder, filepath.Base(path))}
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

// held is a path by which the open file can be read, whatever has become of its name.
func (b *binary) held() string {
	if byDescriptor {
		return fmt.Sprintf("/proc/self/fd/%d", b.file.Fd())
	}
	return b.runs
}

// close lets others write to the file again.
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
		return client.Failf(nil, "plugin %s is no file", b.path)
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

// hashes has the hash of each content that this process has read, as most plugins are launched
// for one run after the other.
var hashes sync.Map

// start starts the binary as a command, whose first argument is the path, for people
// who look at what runs.
func (b *binary) start(cmd *exec.Cmd) error {
	if byDescriptor {
		// A script needs the descriptor too: its interpreter reads it by the link.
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
