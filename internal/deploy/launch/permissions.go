package launch

import (
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/text/escape"
)

// checkTrust rejects a plugin that an untrusted user can modify or replace. The trusted
// users are root, the current user and the owner of benchctl's binary, who could change
// benchctl itself.
//
// A sticky directory such as /tmp is safe: other users cannot change or replace files that
// they do not own, and the files that they add are rejected because of their owner.
func checkTrust(path string, file fs.FileInfo) error {
	if who := writer(file); who != "" {
		return distrust(path, who, path)
	}
	followed, err := filepath.EvalSymlinks(path)
	if err != nil {
		return client.Failf(err, "read plugin %s: %v", path, err)
	}
	for _, path := range slices.Compact([]string{path, followed}) {
		// Walk up to the root, which is its own parent.
		for directory, child := filepath.Dir(path), ""; directory != child; directory, child = filepath.Dir(directory), directory {
			info, err := os.Stat(directory)
			if err != nil {
				return client.Failf(err, "read plugin %s: %v", path, err)
			}
			// Check the owner of the immediate parent only. In a rootless container, /
			// belongs to the user "nobody".
			who := otherWriter(info)
			if child == "" && who == "" && info.Mode()&fs.ModeSticky == 0 {
				who = owner(info)
			}
			if who != "" {
				return distrust(path, who, directory)
			}
		}
	}
	return nil
}

func distrust(path, who, where string) error {
	return client.Failf(nil, "plugin %s is not trusted because %s can write to %s: "+
		"remove that write permission, or install your own copy with `benchctl plugin install %s`", path, who, where, escape.Shell(path))
}

// writer describes an untrusted user or group that can write to a file. It returns "" if
// there is none.
func writer(info fs.FileInfo) string {
	if who := otherWriter(info); who != "" {
		return who
	}
	return owner(info)
}

// otherWriter describes who has write permission besides the owner. It returns "" if nobody
// does.
func otherWriter(info fs.FileInfo) string {
	mode := info.Mode()
	group := info.Sys().(*syscall.Stat_t).Gid
	switch {
	case mode.IsDir() && mode&fs.ModeSticky != 0:
		return ""
	case mode&0o002 != 0:
		return "everybody"
	case mode&0o020 != 0 && shared(group):
		return "the group " + nameOf(user.LookupGroupId, group, func(g *user.Group) string { return g.Name })
	}
	return ""
}

// owner describes a file's owner. It returns "" if the owner is trusted.
func owner(info fs.FileInfo) string {
	uid := info.Sys().(*syscall.Stat_t).Uid
	if uid == 0 || int(uid) == os.Geteuid() || uid == benchctlOwner() {
		return ""
	}
	return "the user " + nameOf(user.LookupId, uid, func(u *user.User) string { return u.Username })
}

// benchctlOwner returns the user ID that owns benchctl's binary.
func benchctlOwner() uint32 {
	if self, err := os.Executable(); err == nil {
		if info, err := os.Stat(self); err == nil {
			return info.Sys().(*syscall.Stat_t).Uid
		}
	}
	return 0
}

func nameOf[Entry any](look func(string) (*Entry, error), id uint32, name func(*Entry) string) string {
	number := strconv.Itoa(int(id))
	if entry, err := look(number); err == nil {
		return name(entry)
	}
	return number
}

// shared reports whether a group has members other than root and the current user. Many
// systems give each user a private group and make new files group-writable.
func shared(group uint32) bool {
	me, err := user.Current()
	if err != nil {
		return true
	}
	trusted := []string{"root", me.Username}
	id := strconv.Itoa(int(group))
	listed := false
	for _, fields := range accounts("/etc/group") { // name:password:id:members
		if len(fields) < 4 || fields[2] != id {
			continue
		}
		listed = true
		for member := range strings.SplitSeq(fields[3], ",") {
			if member != "" && !slices.Contains(trusted, member) {
				return true
			}
		}
	}
	for _, fields := range accounts("/etc/passwd") { // name:password:id:group:…
		if len(fields) > 3 && fields[3] == id && !slices.Contains(trusted, fields[0]) {
			return true
		}
	}
	return !listed
}

// accounts reads a colon-separated file such as /etc/passwd.
func accounts(path string) (lines [][]string) {
	text, _ := os.ReadFile(path) // treat an unreadable file as empty
	for line := range strings.SplitSeq(string(text), "\n") {
		lines = append(lines, strings.Split(line, ":"))
	}
	return lines
}
