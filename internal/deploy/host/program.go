package host

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"sync"
)

// Program is a local executable that can be sent to hosts.
type Program struct {
	Name string // path used in commands; the file may since have been moved or deleted
	Path string // where the file can be read, such as /proc/17/exe
	// Builds may be nil if the program exists only for this machine's platform.
	Builds Builds

	once sync.Once
	sum  string
	err  error
}

// Builds finds the builds of a program for other platforms.
type Builds interface {
	For(on Host) (*Program, error)
}

// SHA256 returns the hash of the file in hexadecimal. The file is read once.
func (p *Program) SHA256() (string, error) {
	p.once.Do(func() {
		file, err := os.Open(p.Path)
		if err != nil {
			p.err = err
			return
		}
		defer file.Close()
		hash := sha256.New()
		if _, err := io.Copy(hash, file); err != nil {
			p.err = fmt.Errorf("read %s: %w", p.Path, err)
			return
		}
		p.sum = hex.EncodeToString(hash.Sum(nil))
	})
	return p.sum, p.err
}

// Open opens the file and returns it with its hash and size.
func (p *Program) Open() (file *os.File, sum string, size int64, err error) {
	if sum, err = p.SHA256(); err != nil {
		return nil, "", 0, err
	}
	if file, err = os.Open(p.Path); err != nil {
		return nil, "", 0, err
	}
	info, err := file.Stat()
	if err != nil {
		file.Close()
		return nil, "", 0, err
	}
	return file, sum, info.Size(), nil
}

// PlaceProgram creates a symbolic link, because the file is already on this machine.
func (l *local) PlaceProgram(_ context.Context, p *Program, path string) error {
	if err := os.Symlink(p.Path, path); err != nil && !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}
