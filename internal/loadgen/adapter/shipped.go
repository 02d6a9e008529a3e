package adapter

import (
	"context"
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

//go:embed shipped
var sources embed.FS

// A shippedAdapter is a script that works by name.
type shippedAdapter struct {
	driver, name, file string
	// findRuntime returns the command without the script, or an error that says what to install.
	findRuntime func(ctx context.Context, script string, env []string) ([]string, error)
}

var shippedAdapters = []shippedAdapter{
	{"zookeeper", "java", "zookeeper-java", findJava},
	{"zookeeper", "kazoo", "zookeeper-kazoo.py", findPython},
	{"etcd", "etcd3", "etcd-etcd3.cjs", findNode},
}

// Debian's files are the last resort, so that installing its packages helps whatever PATH holds.
var (
	debianJava   = "/usr/lib/jvm/default-java/bin/java"
	debianJar    = "/usr/share/java/zookeeper.jar"
	debianPython = "/usr/bin/python3"
	debianNode   = "/usr/bin/node"
)

// runtimeTimeout limits the search for a runtime.
const runtimeTimeout = time.Minute

// ShippedNames returns the names of the adapters that benchctl has for a driver.
func ShippedNames(driver string) (names []string) {
	for _, s := range shippedAdapters {
		if s.driver == driver {
			names = append(names, s.name)
		}
	}
	return names
}

// DriverOf returns the driver of a shipped adapter, or "".
func DriverOf(name string) string {
	for _, s := range shippedAdapters {
		if s.name == name {
			return s.driver
		}
	}
	return ""
}

// Shipped reports whether a name refers to one of benchctl's own adapters, and not to a program.
func Shipped(driver, name string) bool { return slices.Contains(ShippedNames(driver), name) }

// Command returns the command that starts a shipped adapter or a program. It tries a shipped adapter's
// runtime in the environment env, or in this process's if that is nil.
func Command(ctx context.Context, driver, name string, env []string) ([]string, error) {
	for _, s := range shippedAdapters {
		if s.driver == driver && s.name == name {
			return s.command(ctx, env)
		}
	}
	path, err := exec.LookPath(name)
	if err != nil {
		return nil, err
	}
	path, err = filepath.Abs(path)
	return []string{path}, err
}

func (s shippedAdapter) command(ctx context.Context, env []string) ([]string, error) {
	script, err := s.unpack()
	if err != nil {
		return nil, fmt.Errorf("unpack the adapter: %w; set XDG_CACHE_HOME to a writable directory", err)
	}
	ctx, cancel := context.WithTimeout(ctx, runtimeTimeout)
	defer cancel()
	command, err := s.findRuntime(ctx, script, env)
	if ctx.Err() != nil {
		return nil, fmt.Errorf("find the adapter's runtime: %w", ctx.Err())
	}
	if err != nil {
		return nil, err
	}
	return append(command, script), nil
}

// unpack writes the script into the user's cache. Python and Node look for libraries next to a script, so
// neither the working directory nor a shared temporary one would be safe.
func (s shippedAdapter) unpack() (string, error) {
	source, err := sources.ReadFile("shipped/" + s.file)
	if err != nil {
		return "", err
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	dir := filepath.Join(cache, "benchctl", "adapters", fmt.Sprintf("%.8x", sha256.Sum256(source)))
	err = os.MkdirAll(dir, 0o700)
	if err != nil {
		return "", err
	}
	file, err := os.CreateTemp(dir, "") // another benchctl may be reading the script
	if err != nil {
		return "", err
	}
	defer os.Remove(file.Name())
	_, err = file.Write(source)
	err = errors.Join(err, file.Close())
	if err != nil {
		return "", err
	}
	script := filepath.Join(dir, s.file)
	return script, os.Rename(file.Name(), script)
}

// firstWorking returns the path of the first program that succeeds with these arguments, or "".
func firstWorking(ctx context.Context, env, programs []string, arguments ...string) string {
	for _, program := range programs {
		cmd := exec.CommandContext(ctx, program, arguments...)
		cmd.Env = env
		err := cmd.Run()
		if err == nil {
			return cmd.Path
		}
	}
	return ""
}

func findJava(ctx context.Context, _ string, env []string) ([]string, error) {
	programs := []string{"java", debianJava}
	home := os.Getenv("JAVA_HOME")
	if filepath.IsAbs(home) {
		programs = slices.Insert(programs, 0, filepath.Join(home, "bin", "java"))
	}
	// A JRE may lack the compiler, or its tables of earlier releases.
	java := firstWorking(ctx, env, programs, "-m", "jdk.compiler/com.sun.tools.javac.Main", "--release", "11", "-version")
	var packages []string
	if java == "" {
		packages = append(packages, "default-jdk-headless")
	}
	_, err := os.Stat(debianJar)
	if err != nil {
		packages = append(packages, "zookeeper")
	}
	if len(packages) > 0 {
		return nil, fmt.Errorf("a JDK and %s are required: run `apt-get install %s`", debianJar, strings.Join(packages, " "))
	}
	const withoutLog = ":/usr/share/java/slf4j-nop.jar" // otherwise a complaint on stderr hides the cause of a failure
	return []string{java, "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-cp", debianJar + withoutLog, "--source", "11"}, nil
}

func findPython(ctx context.Context, script string, env []string) ([]string, error) {
	python := firstWorking(ctx, env, []string{"python3", debianPython}, script)
	if python == "" {
		return nil, errors.New("no python3 can import kazoo: run `apt-get install python3-kazoo`")
	}
	return []string{python}, nil
}

func findNode(ctx context.Context, script string, env []string) ([]string, error) {
	node := firstWorking(ctx, env, []string{"node", debianNode}, script)
	if node != "" {
		return []string{node}, nil
	}
	install := "npm install --ignore-scripts --prefix ~/.local/share/benchctl etcd3@1.1.2"
	// Debian's npm brings Node with it, but conflicts with other packages of Node, which have their own npm.
	_, err := exec.LookPath("npm")
	if err != nil {
		install = "apt-get install npm && " + install
	}
	return nil, fmt.Errorf("no node can load the package etcd3: as this user, run `%s`", install)
}
