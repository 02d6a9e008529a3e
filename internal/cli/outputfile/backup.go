package outputfile

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
)

// backUp copies a file to the first free name of NAME.bak, NAME.2.bak and so on, unless one of these
// has the same content, and returns that name. The extension keeps a copy out of patterns such as *.png.
func backUp(path string) (string, error) {
	sum, readable := checksumOfFile(path)
	backup := path + ".bak"
	for n := 2; ; n++ {
		if present, _ := checksumOfFile(backup); readable && present == sum {
			return backup, nil
		}
		err := copyToNewFile(path, backup)
		if err == nil {
			return backup, nil
		}
		if !errors.Is(err, fs.ErrExist) {
			return "", fmt.Errorf("keep a copy of %s: %w", path, err)
		}
		backup = fmt.Sprintf("%s.%d.bak", path, n)
	}
}

func copyToNewFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	info, err := source.Stat()
	if err != nil {
		return err
	}
	target, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, info.Mode().Perm())
	if err != nil {
		return err
	}
	_, err = io.Copy(target, source)
	err = errors.Join(err, target.Sync(), target.Close())
	if err != nil {
		return errors.Join(err, os.Remove(to))
	}
	return nil
}
