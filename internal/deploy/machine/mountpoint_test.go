package machine

import "testing"

func TestOneDiskHasOneMountPoint(t *testing.T) {
	mounts := []Mount{
		{Device: "0:1", Point: "/", Kind: "overlay"},
		{Device: "8:1", Point: "/etc/hosts", Kind: "ext4"},
		{Device: "8:1", Point: "/data", Kind: "ext4"},
		{Device: "8:1", Point: "/builds/17", Kind: "ext4"},
		{Device: "8:2", Point: "/mnt/a", Kind: "ext4"},
		{Device: "8:2", Point: "/mnt/bound", Kind: "ext4"},
		{Device: "8:3", Point: "/mnt/a", Kind: "ext4"},
		{Device: "0:2", Point: "/run/user/1000", Kind: "tmpfs"},
	}
	for dir, want := range map[string]string{
		"/tmp/x":           "/",
		"/data":            "/data",
		"/database":        "/",
		"/builds/17/tmp":   "/data",
		"/mnt/a/x":         "/mnt/a",
		"/mnt/bound/x":     "/mnt/bound", // another disk hides its first mount
		"/run/user/1000/x": "tmpfs",
	} {
		if got := firstMountPoint(mounts, dir, func(point string) bool { return point != "/etc/hosts" }); got != want {
			t.Errorf("%s is on %q, want %q", dir, got, want)
		}
	}
	if got := MountPoint(t.TempDir() + "/missing"); got != "" {
		t.Errorf("a missing directory is on %q", got)
	}
}
