package machine

import "testing"

func TestOneDiskHasOneMountPoint(t *testing.T) {
	mounts := []mount{
		{device: "0:1", point: "/", kind: "overlay"},
		{device: "8:1", point: "/etc/hosts", kind: "ext4"},
		{device: "8:1", point: "/data", kind: "ext4"},
		{device: "8:1", point: "/builds/17", kind: "ext4"},
		{device: "8:2", point: "/mnt/a", kind: "ext4"},
		{device: "8:2", point: "/mnt/bound", kind: "ext4"},
		{device: "8:3", point: "/mnt/a", kind: "ext4"},
		{device: "0:2", point: "/run/user/1000", kind: "tmpfs"},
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
