package nextcommand

import "testing"

func TestOnRemoteHostsMovesTheLoadToo(t *testing.T) {
	const want = "benchctl suite run sizing --node-hosts ssh:HOST1,ssh:HOST2 --hosts ssh:LOAD"
	for _, flags := range []string{"", " --hosts local,local", " --node-hosts=ssh:a --hosts=ssh:a"} {
		if got := OnRemoteHosts("benchctl suite run sizing"+flags, 2); got != want {
			t.Errorf("%q: got %s", flags, got)
		}
	}
}
