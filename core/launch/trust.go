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

	"github.com/benchctl/benchctl/core/client"
	"github.com/benchctl/benchctl/internal/escape"
)

// checkTrust refuses a plugin that another user can change, or put another in the
// place of. Others are all but root, the user, and whoever benchctl's own binary
// belongs to, who needs no plugin to make it do anything.
//
// In a sticky folder, such as /tmp, others can add files, and neither change nor
// replace yours; what they add is theirs, and refused as that.
func checkTrust(path string, file fs.FileInfo) error {
	if who := writer(file); who != "" {
		return distrust(path, who, path)
	}
	followed, err := filepath.EvalSymlinks(path)
	if err != nil {
		return client.Failf(err, "read plugin %s: %v", path, err)
	}
	for _, path := range slices.Compact([]string{path, followed}) {
		for folder, above := filepath.Dir(path), ""; folder != above; folder, above = filepath.Dir(folder), folder {
			info, err := os.Stat(folder)
			if err != nil {
				return client.Failf(err, "read plugin %s: %v", path, err)
			}
			// Whose a folder further above is says little: to a container without root, / is nobody's.
			who := admitted(info)
			if above == "" && who == "" && info.Mode()&fs.ModeSticky == 0 {
				who = owner(info)
			}
			if who != "" {
				return distrust(path, who, folder)
			}
		}
	}
	return nil
}

func distrust(path, who, where string) error {
	return client.Failf(nil, "plugin %s is not used, as %s can write to %s: take that right away, or make a copy of your own with `benchctl plugin install %s`", path, who, where, escape.Shell(path))
}

// writer says who else can write to a file; empty: nobody.
func writer(info fs.FileInfo) string {
	if who := admitted(info); who != "" {
		return who
	}
	return owner(info)
}

// admitted says whom the mode of a file or folder lets write who is not its owner.
func admitted(info fs.FileInfo) string {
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

// owner says whose a file or folder is, if that is another user.
func owner(info fs.FileInfo) string {
	uid := info.Sys().(*syscall.Stat_t).Uid
	if uid == 0 || int(uid) == os.Geteuid() || uid == ofBenchctl() {
		return ""
	}
	return "the user " + nameOf(user.LookupId, uid, func(u *user.User) string { return u.Username })
}

// ofBenchctl is the user whom benchctl's own binary belongs to.
func ofBenchctl() uint32 {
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

// shared reports whether a group has other members than root and the user. Many
// systems give every user a group of his own, and let it write to what he makes.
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
		for _, member := range strings.Split(fields[3], ",") {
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

// accounts reads a file of the system's whose fields have colons between them.
func accounts(path string) (lines [][]string) {
	text, _ := os.ReadFile(path) // without it nobody is known
	for _, line := range strings.Split(string(text), "\n") {
		lines = append(lines, strings.Split(line, ":"))
	}
	return lines
}
