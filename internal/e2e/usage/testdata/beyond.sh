# Usage: beyond.sh NAME N
# Runs benchctl in the current directory with an input of size N for the limit NAME in
# docs/reference/limits.md. $ADDRESS is an address on which the caller is listening.
n=$2

repeat() { awk -v n="$1" -v f="$2" 'BEGIN { for (i = 1; i <= n; i++) printf f, i }'; }
blank() { dd if=/dev/null of="$1" bs=1 seek="$n" 2>/dev/null; }
check() { cat >w.yaml && benchctl workload check w.yaml; }
plan() { benchctl run read-write --dry-run --store memory --nodes 1 "$@"; }
workload() {
	check <<-END
		name: ${name:-w}
		version: ${version:-1}
		summary: s
		source: s
		keys: {space: shared, count: ${count:-1000}$keys}
		values: {${values:-size: 1}}
		phases: [$phases{name: p, mix: {${op:-put}: 1}, for: ${time:-1s}$phase}]
	END
}
grouped() { echo "{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 1}, phases: [$phases]}" | check; }
archive() { printf 'store,op,throughput\ns,get,5\n' >in.csv && benchctl import in.csv >/dev/null 2>&1; }

case $1 in
"YAML file size") blank w.yaml && benchctl workload check w.yaml ;;
"YAML nesting depth") { repeat "$n" '["]",' && repeat "$n" ']'; } | check ;;
"number of YAML fields") repeat "$n" 'f%d: 1\n' | check ;;
"number of YAML list items") repeat "$n" '- %d\n' | check ;;
"name length") name=$(repeat "$n" x) && workload ;;
"note length") archive && benchctl archive note 1 "$(repeat "$n" x)" ;;
"value length") plan --label "k=$(repeat "$n" x)" ;;
"workload version") version=$n && workload ;;
"number of phases") phases=$(repeat $((n - 1)) '{name: p%d, mix: {get: 1}, for: 1s}, ') && workload ;;
"number of keys") count=$n && workload ;;
"key tree depth") keys=", fan-out: 2, depth: $n" && workload ;;
"key tree fan-out") keys=", depth: 1, fan-out: $n" && workload ;;
"skew") keys=", choose: zipfian, skew: $n" && workload ;;
"value size") values="size: $n" && workload ;;
"number of value sizes") values="sizes: {$(repeat "$n" '%d: 1, ')}" && workload ;;
"keys per transaction") op="put: 1, transaction" phase=", keys-per-transaction: $n" && workload ;;
"requests in flight per session") phase=", in-flight: $n" && workload ;;
"number of watchers") phase=", watchers: $n" && workload ;;
"arrival rate") phase=", rate: $n" && workload ;;
"number of steps") phase=", rate: 1, rate-to: 2, steps: $n" && workload ;;
"number of faults") phase=", faults: [$(repeat "$n" '{do: kill, to: any, at: %dms}, ')]" && workload ;;
"number of groups") phases="{name: g, for: 1s, groups: [$(repeat "$n" '{name: g%d, threads: 1, mix: {list: 1}}, ')]}" && grouped ;;
"group name length") phases="{name: g, for: 1s, groups: [{name: $(repeat "$n" x), threads: 1, mix: {list: 1}}]}" && grouped ;;
"key length") keys=", length: $n" && workload ;;
"duration") plan --duration "${n}ns" ;;
"round-trip time") plan --distance "${n}ns" ;;
"sync duration") plan --fsync "${n}ns" ;;
"total duration of the experiment") plan --repeat 100 --warmup 1s --duration "$((n / 100))ns" ;;
"number of runs") plan --repeat "$n" ;;
"number of threads") plan --threads "$n" ;;
"number of nodes") plan --nodes "$n" ;;
"number of nodes on an emulated network") plan --distance 1ms --nodes "$n" ;;
"number of pods") plan --node-hosts "kube:$n" ;;
"number of labels") plan $(repeat "$n" '--label k%d=v ') ;;
"number of blocks") plan --until-decided 5% --repeat "$n" ;;
"number of pairs to decide") plan --until-decided 5% --store a --threads "$(repeat $((n - 1)) '%d,')$n" ;;
"number of paired sides") plan --paired --repeat 1 $(repeat $((n - 1)) '--store s%d ') ;;
"key prefix length") plan --key-prefix "/$(repeat $((n - 1)) x)" ;;
"number of key prefix parts") plan --key-prefix "$(repeat "$n" /x)" ;;
"number of key parts")
	keys=", fan-out: 2, depth: 16" && workload >/dev/null &&
		benchctl run w.yaml --dry-run --store memory --nodes 1 --key-prefix "$(repeat $((n - 19)) /x)"
	;;
"credentials file size") blank c && benchctl run --dry-run --store etcd --endpoints "http://$ADDRESS" --option etcd.credentials=c ;;
"lock file size") blank benchctl-plugins.lock && plan --locked ;;
"chart file size") archive && blank c.svg && benchctl plot --from c.svg -o d.svg ;;
"selection length") archive && benchctl runs "store:$(repeat $((n - 6)) x)" ;;
"number of selection keys") archive && benchctl runs "$(repeat "$n" 'label.k%d:x ')" ;;
"SQL value size") archive && benchctl sql "select zeroblob($n)" ;;
"chart width or height") archive && benchctl plot throughput --size "${n}x500" -o d.svg ;;
"review file size") repeat "$n" x >r.md && benchctl report --from r.md ;;
"number of a review's sections") repeat "$n" '# S%d\n' >r.md && benchctl report --from r.md ;;
"number of a section's rows or items") { printf '# S\n\n' && repeat "$n" '- %d\n'; } >r.md && benchctl report --from r.md ;;
"number of a picture's pixels") # the header of a JPEG with 8,000 by 8,000 pixels
	printf '\377\330\377\340\0\20JFIF\0\1\1\0\0\1\0\1\0\0\377\300\0\13\10\37\100\37\100\1\1\21\0' >p.jpg &&
		printf '# S\n\n![p](p.jpg)\n' >r.md && benchctl report --from r.md
	;;
"import size") yes s,get,5 | head -c "$n" >in.csv && benchctl import in.csv ;;
"number of imported lines") { echo store,op,throughput && repeat "$n" 's,get,%d\n'; } >in.csv && benchctl import in.csv ;;
"number of imported cells")
	{ echo "store,op,throughput$(repeat 997 ',c%d')" && repeat $((n / 1000 + 1)) '%d\n' | sed "s/.*/s,get,5$(repeat 997 ,)/"; } >in.csv &&
		benchctl import in.csv
	;;
"length of an imported line") { echo 'store: s' && repeat "$n" x && echo; } >in.txt && benchctl import in.txt ;;
"number of imported labels and parameters")
	{ echo "store,op,throughput$(repeat 20 ',param.p%d')" && repeat $((n / 20 + 1)) '%d\n' | sed "s/.*/s,get,5$(repeat 20 ',x&')/"; } >in.csv &&
		benchctl import in.csv
	;;
"imported operation count") printf 'store,op,throughput,ops\ns,get,5,%s\n' "$n" >in.csv && benchctl import in.csv ;;
*) echo "beyond.sh has no case for the limit $1" >&2 && exit 99 ;;
esac
