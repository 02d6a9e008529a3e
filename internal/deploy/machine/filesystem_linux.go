package machine

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// filesystem returns the type of the filesystem that holds dir. It looks for a mount of
// dir's device in this process's mount namespace, and falls back to statfs.
func filesystem(dir string) (string, error) {
	var stat unix.Stat_t
	if err := unix.Stat(dir, &stat); err != nil {
		return "", err
	}
	var itself unix.Statfs_t
	if err := unix.Statfs(dir, &itself); err != nil {
		return "", err
	}
	device := fmt.Sprintf("%d:%d", unix.Major(stat.Dev), unix.Minor(stat.Dev))
	mounts := here.mounts()
	i := slices.IndexFunc(mounts, func(m Mount) bool { return m.Device == device })
	if i < 0 {
		return magic(itself), nil // for example on a btrfs subvolume, or without /proc
	}
	return layered(mounts[i]), nil
}

// layered returns a mount's filesystem type. For an overlay it adds the type of the upper
// layer, if that is visible.
func layered(m Mount) string {
	if m.Kind != "overlay" {
		return m.Kind
	}
	for option := range strings.SplitSeq(m.Options, ",") {
		upper, ok := strings.CutPrefix(option, "upperdir=")
		var below unix.Statfs_t
		if ok && unix.Statfs(plain(upper), &below) == nil {
			return "overlay on " + magic(below)
		}
	}
	return m.Kind
}

// magic returns the filesystem name for a statfs magic number.
func magic(s unix.Statfs_t) string {
	// The field's width and signedness depend on the architecture.
	number := int64(uint32(s.Type))
	if name := magics[number]; name != "" {
		return name
	}
	return fmt.Sprintf("filesystem %#x", number)
}

var magics = map[int64]string{
	unix.EXT4_SUPER_MAGIC:      "ext4", // also ext2 and ext3
	unix.XFS_SUPER_MAGIC:       "xfs",
	unix.BTRFS_SUPER_MAGIC:     "btrfs",
	unix.TMPFS_MAGIC:           "tmpfs",
	unix.RAMFS_MAGIC:           "ramfs",
	unix.F2FS_SUPER_MAGIC:      "f2fs",
	unix.NFS_SUPER_MAGIC:       "nfs",
	unix.OVERLAYFS_SUPER_MAGIC: "overlay",
	unix.FUSE_SUPER_MAGIC:      "fuse",
	unix.V9FS_MAGIC:            "9p",
	unix.SMB2_SUPER_MAGIC:      "smb",
	unix.CIFS_SUPER_MAGIC:      "cifs",
	unix.CEPH_SUPER_MAGIC:      "ceph",
	unix.ECRYPTFS_SUPER_MAGIC:  "ecryptfs",
	0x2fc12fc1:                 "zfs",
	0xca451a4e:                 "bcachefs",
}
