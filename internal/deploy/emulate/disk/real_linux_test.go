package disk

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"golang.org/x/sys/unix"
)

// tryRules runs the rules on a real filesystem and prints the files that survive under
// each rule.
func tryRules(kind, dir string) error {
	image, copied := filepath.Join(dir, "image"), filepath.Join(dir, "copy")
	mounted, after := filepath.Join(dir, "real"), filepath.Join(dir, "after")
	run := func(command ...string) error {
		said, err := exec.Command(command[0], command[1:]...).CombinedOutput()
		if err != nil {
			return fmt.Errorf("%q: %w: %s", command, err, said)
		}
		return nil
	}
	force := map[string]string{"ext4": "-F", "xfs": "-f", "btrfs": "-f"}[kind]
	err := errors.Join(os.Mkdir(mounted, 0o700), os.Mkdir(after, 0o700), os.WriteFile(image, nil, 0o600), os.Truncate(image, 512<<20),
		run("mkfs."+kind, force, image), run("mount", "-o", "loop", image, mounted))
	if err != nil {
		return err
	}
	defer run("umount", mounted)
	for i, r := range rules {
		name := strconv.Itoa(i)
		if err := errors.Join(os.Mkdir(filepath.Join(mounted, name), 0o700), put(filepath.Join(mounted, name), r.before)); err != nil {
			return err
		}
		unix.Sync()
		for step := range strings.SplitSeq(r.do, ", ") {
			if err := perform(filepath.Join(mounted, name), strings.Fields(step)); err != nil {
				return err
			}
		}
		if err := run("cp", "--sparse=always", image, copied); err != nil {
			return err
		}
		options := "loop"
		if kind == "xfs" {
			options += ",nouuid"
		}
		if err := run("mount", "-o", options, copied, after); err != nil {
			return err
		}
		got, err := read(filepath.Join(after, name))
		if err := errors.Join(err, run("umount", after)); err != nil {
			return err
		}
		fmt.Println(got)
	}
	return nil
}
