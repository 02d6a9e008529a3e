package zookeeper

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/serverbinary"
)

// FindServers implements driver.ServerFinder.
func (zookeeper) FindServers(ctx context.Context, setup driver.Setup) []driver.InstalledServer {
	server := driver.InstalledServer{Name: "ZooKeeper"}
	home, err := findHome(setup)
	if err != nil {
		server.Missing = err.Error()
	} else {
		server.Path = home
		server.Version = releaseVersion(home)
	}
	return []driver.InstalledServer{describeJava(ctx, setup), server}
}

func describeJava(ctx context.Context, setup driver.Setup) driver.InstalledServer {
	java, err := findJava(setup)
	return serverbinary.Describe(ctx, "Java", "-fullversion", java, err) // unlike -version, it starts no JVM
}

// javaNotes returns a note with the Java version of deployed servers. It is not a part of the
// store's version, which users select runs by.
func javaNotes(ctx context.Context, setup driver.Setup) []string {
	if setup.OnNodeHost || len(setup.Servers) > 0 {
		return nil // benchctl writes one note for all hosts
	}
	version := describeJava(ctx, setup).Version
	if version == "" || !onThisMachine(setup) {
		return []string{"unknown Java version"}
	}
	return []string{"Java " + version}
}

// findInstallation returns the Java runtime and ZooKeeper's class path, or an error that explains
// what to install.
func findInstallation(setup driver.Setup) (java, jars string, err error) {
	java, err = findJava(setup)
	if err != nil {
		return "", "", err
	}
	jars, err = findJars(setup)
	return java, jars, err
}

// getenv returns a variable as the servers see it. The plugin's own environment lacks those of zookeeper.env.NAME.
func getenv(setup driver.Setup, variable string) string {
	return cmp.Or(setup.Env[variable], os.Getenv(variable))
}

func findJava(setup driver.Setup) (string, error) {
	if home := getenv(setup, "JAVA_HOME"); home != "" {
		if !filepath.IsAbs(home) { // a server starts in its own directory
			return "", fmt.Errorf("$JAVA_HOME is %s: give an absolute path", home)
		}
		java := filepath.Join(home, "bin", "java")
		if _, err := os.Stat(java); err != nil {
			return "", fmt.Errorf("$JAVA_HOME is %s, which contains no Java runtime (%w): correct it, or unset it and put java on PATH", home, err)
		}
		return java, nil
	}
	for _, dir := range filepath.SplitList(getenv(setup, "PATH")) {
		java, err := exec.LookPath(filepath.Join(dir, "java"))
		if err == nil && filepath.IsAbs(dir) {
			return java, nil
		}
	}
	return "", errors.New("ZooKeeper needs Java, which is neither on PATH nor in $JAVA_HOME: " +
		"install a runtime, on Debian with `apt-get install default-jre-headless`")
}

// These are the directories of the Debian package's libraries and scripts.
const (
	debianJars = "/usr/share/java"
	debianHome = "/usr/share/zookeeper"
)

// findJars returns the class path of a release or of Debian's package. Debian's main jar
// references all its dependencies except a logger and a Netty jar that TLS needs.
func findJars(setup driver.Setup) (string, error) {
	home, err := findHome(setup)
	if err != nil {
		return "", err
	}
	jars := []string{"lib/*", "*"}
	if home == debianJars {
		jars = []string{"zookeeper.jar", "slf4j-simple.jar", "netty-codec.jar"}
	}
	for i, jar := range jars {
		jars[i] = filepath.Join(home, jar)
	}
	return strings.Join(jars, string(os.PathListSeparator)), nil
}

// optionBinary names an installation. It has the type of a program, so that a value without a slash never refers
// to the working directory. That matters because a resumed plan may have such a value without the user's consent.
const optionBinary = "binary"

// namedHome returns the directory of the jars that an option or a variable refers to.
func namedHome(setting, path string) (string, error) {
	if !filepath.IsAbs(path) { // a node host receives a bare name as it was given
		return "", fmt.Errorf("%s is %s: give the absolute path of an unpacked release", setting, path)
	}
	if path == debianHome {
		path = debianJars
	}
	return path, checkHome(setting, path)
}

func checkHome(setting, home string) error {
	if strings.ContainsRune(home, os.PathListSeparator) {
		return fmt.Errorf("%s is %s, but a directory on the class path cannot contain %q: move the release elsewhere", setting, home, os.PathListSeparator)
	}
	if len(serverJars(home)) == 0 {
		return fmt.Errorf("%s is %s, which contains no zookeeper-*.jar: "+
			"set it to the directory of an unpacked release, or unset it and install Debian's package with `apt-get install zookeeper`", setting, home)
	}
	return nil
}

// findHome returns the directory of ZooKeeper's jars. It tries the option `binary`, $ZOOKEEPER_HOME,
// Debian's package and an unpacked release, in that order.
func findHome(setup driver.Setup) (string, error) {
	if named := setup.Option(optionBinary); named != "" {
		return namedHome(name+"."+optionBinary, named)
	}
	if home := getenv(setup, "ZOOKEEPER_HOME"); home != "" {
		return namedHome("$ZOOKEEPER_HOME", home)
	}
	if _, err := os.Stat(filepath.Join(debianJars, "zookeeper.jar")); err == nil {
		return debianJars, nil
	}
	return findRelease("/opt", "/usr/local", os.Getenv("HOME"))
}

// findRelease returns the release whose zkServer.sh is on PATH, or else the only release in the
// given directories.
func findRelease(parents ...string) (string, error) {
	script, err := exec.LookPath("zkServer.sh")
	if err == nil {
		script, err = filepath.EvalSymlinks(script)
	}
	if home := filepath.Dir(filepath.Dir(script)); err == nil && len(serverJars(home)) > 0 {
		return home, nil
	}
	var homes []string
	for _, parent := range parents {
		entries, _ := os.ReadDir(parent) // an unreadable directory has no usable release
		for _, entry := range entries {
			if !strings.Contains(entry.Name(), "zookeeper") {
				continue
			}
			home, err := filepath.EvalSymlinks(filepath.Join(parent, entry.Name()))
			if err == nil && len(serverJars(home)) > 0 && !slices.Contains(homes, home) {
				homes = append(homes, home)
			}
		}
	}
	switch len(homes) {
	case 0:
		return "", errors.New("ZooKeeper's libraries are missing: " +
			"install Debian's package with `apt-get install zookeeper`, or set ZOOKEEPER_HOME to the directory of an unpacked release")
	case 1:
		return homes[0], nil
	}
	return "", fmt.Errorf("several ZooKeeper releases are installed (%s): set ZOOKEEPER_HOME to one of them", strings.Join(homes, ", "))
}

// serverJars returns the names of ZooKeeper's own jars in a release.
func serverJars(home string) (names []string) {
	for _, dir := range []string{filepath.Join(home, "lib"), home} {
		entries, _ := os.ReadDir(dir) // an unreadable directory has no usable jars
		for _, entry := range entries {
			if strings.HasPrefix(entry.Name(), "zookeeper-") && strings.HasSuffix(entry.Name(), ".jar") {
				names = append(names, entry.Name())
			}
		}
	}
	return names
}

var mainJar = regexp.MustCompile(`^zookeeper-([0-9][0-9.]*(?:-alpha|-beta|-SNAPSHOT)?)\.jar$`)

// releaseVersion returns the version in the name of the main jar, or "".
func releaseVersion(home string) string {
	for _, jar := range serverJars(home) {
		if match := mainJar.FindStringSubmatch(jar); match != nil {
			return match[1]
		}
	}
	return ""
}
