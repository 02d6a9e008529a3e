package launch

import (
	"io"
	"os"

	"github.com/benchctl/benchctl/internal/deploy/client"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/prereq"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
)

// FindFor returns the path of a store's plugin for a platform, as in [host.About]. The build
// for another platform has that platform at the end of its name, such as
// benchctl-plugin-etcd-linux-arm64. A script serves every platform that has no such build.
func (s Search) FindFor(store, target string) (string, error) {
	local, err := s.Find(store)
	if err != nil || prereq.IsLocalPlatform(target) {
		return local, err
	}
	path := s.Builds(store)[target]
	switch {
	case path != "":
		return path, checkBuild(path)
	case isScript(local):
		return local, nil
	}
	return "", client.Failf(nil, "%v", prereq.BuildNotFound(protocol.BinaryPrefix+store, target))
}

// Builds returns the paths of a store's plugin for other platforms, by platform.
func (s Search) Builds(store string) map[string]string {
	builds := map[string]string{}
	for _, found := range s.files() {
		name, target := prereq.SplitPlatform(found.Name)
		if name == store && !prereq.IsLocalPlatform(target) && !found.Hidden {
			builds[target] = found.Path
		}
	}
	return builds
}

// checkBuild checks a build as [Launch] checks a plugin, because nodes run that build without a launch.
func checkBuild(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return client.Failf(err, "read plugin %s: %v", path, err)
	}
	if info.Mode()&0o111 == 0 {
		return notExecutable(path)
	}
	return checkTrust(path, info)
}

func isScript(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, err := io.ReadAll(io.LimitReader(file, 2))
	return err == nil && string(head) == "#!"
}

// platformOf returns the platform of a host, which is nil for this machine.
func platformOf(on host.Host) string {
	if on == nil {
		return ""
	}
	return on.About().Platform
}

// explainLibraries returns an error if the plugin failed to start because its host lacks a
// shared library, and nil otherwise.
func (p *Plugin) explainLibraries(err error) error {
	on := p.process.remoteProcess
	missing := prereq.MissingLibrary(p.stderr.String() + "\n" + err.Error())
	if on == nil || missing == "" {
		return nil
	}
	return client.Failf(err, "%s needs a library that host %s lacks (%s): %s", p.process.binary.path, on.host.About().Name, missing, prereq.StaticRemedy)
}
