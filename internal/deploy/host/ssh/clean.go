package ssh

import (
	"context"
	"fmt"
	"path"
)

// Program is a binary in the cache of a host.
type Program struct {
	Name  string
	Bytes int64
}

// clean is a script that lists the cache and removes it.
const clean = `need wc rm; cd "$cache" 2>/dev/null || { say removed; exit; }; ` +
	`for file in */*; do [ -f "$file" ] && say file "$(wc -c <"$file")" "$file"; done; ` +
	`cd / && why=$(rm -rf "$cache" 2>&1) || fail "remove its programs:" $why; say removed`

// Clean removes the programs cached on a machine and returns a list of them.
func Clean(ctx context.Context, t Target) ([]Program, error) {
	s, reply, err := open(ctx, t.Destination, clean, "")
	if err != nil {
		return nil, err
	}
	var programs []Program
	for reply != "removed" {
		var p Program
		if _, err := fmt.Sscanf(reply, "file %d %s", &p.Bytes, &p.Name); err != nil {
			return nil, s.abort(ctx, fmt.Errorf("host %s: unexpected reply %q", t.Destination, reply))
		}
		p.Name = path.Base(p.Name) // the directory name is the hash
		programs = append(programs, p)
		if reply, err = s.reply(); err != nil {
			return nil, s.abort(ctx, err)
		}
	}
	s.established()
	return programs, s.Close()
}
