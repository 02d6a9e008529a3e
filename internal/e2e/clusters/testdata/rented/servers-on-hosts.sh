#!/bin/bash
# Java and ZooKeeper are installed only on the node hosts, under other paths on each.
# needs: zookeeper
source "$(dirname "$0")/lab/lab.sh"
[ -e /usr/share/java/zookeeper.jar ] || untried "needs Debian's package of ZooKeeper"
lab 3
no_java laptop
install_java n1 n2 n3

# n2 has its own Java, which reports another version.
mkdir -p "$LAB/n2/srv/jdk/bin"
cat >"$LAB/n2/srv/jdk/bin/java" <<'END'
#!/bin/sh
[ "$1" != -fullversion ] || exec echo 'openjdk full version "99.0.1+1"'
touch /home/eng/own-java
exec /usr/bin/java "$@"
END
chmod 755 "$LAB/n2/srv/jdk/bin/java"
echo 'export JAVA_HOME=/srv/jdk' >"$LAB/n2/home/eng/.bashrc"

# n3 has an unpacked release instead of the package.
release=$LAB/n3/home/eng/apache-zookeeper/lib
mkdir -p "$release"
dependencies=$(python3 -c '
import re, zipfile
manifest = zipfile.ZipFile("/usr/share/java/zookeeper.jar").read("META-INF/MANIFEST.MF").decode()
print(*re.findall(r"\S+\.jar", re.sub(r"\r?\n ", "", manifest)))')
(cd /usr/share/java && cp -L zookeeper-[0-9]*.jar slf4j-simple.jar $dependencies "$release" 2>/dev/null)
on n3 mount -t tmpfs none /usr/share/java

bc run read-write --param reads=50 --store zookeeper --nodes 3 --threads 2 --param keys=10 --warmup 100ms --duration 1s \
	--ready-timeout 5m --node-hosts ssh:n1,ssh:n2,ssh:n3 --hosts ssh:load
expect_exit 0
expect_output 'different versions: .*Java 99.0.1 \(n2\)'
expect_no_output 'unknown Java'
[ -e "$LAB/n2/home/eng/own-java" ] || wrong "n2 did not use its own Java"
servers="from runs, json_each(guarantees, '\$.servers') where state = 'complete'"
expect_sql "select min(state), count(value ->> 'version'), count(distinct value ->> 'path') $servers" complete,6,4
expect_sql "select count(*) > 0 from runs where warnings like '%different versions%'" 1
expect_clean n1 n2 n3 load
echo RIGHT
