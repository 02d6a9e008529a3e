package ssh

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/klauspost/compress/gzip"

	"github.com/benchctl/benchctl/internal/deploy/host/agent"
)

// receive is the part of the [begin] script that receives the agent. It offers to continue the longest
// earlier upload, which it copies because a host that shares the home directory may still be writing
// it. Such a host removes the copy when it has finished, so the copy may be missing at any time.
// The script acknowledges each part, so head never finds more input than it should read. The status of the
// pipeline is that of cat, which fails if the disk does, but not if the connection ends.
const receive = `unpack=cat; command -v gzip >/dev/null && unpack="gzip -d"; : >"$part"; ` +
	`for old in "$agent".*; do [ $(wc -c <"$old") -gt $(wc -c <"$part") ] && cat "$old" >"$part"; done 2>/dev/null; ` +
	`say send $(cat "$part" 2>/dev/null | wc -c) $(cat "$part" 2>/dev/null | sha256sum) $unpack; ` +
	`read -r from || exit; [ "$from" -gt 0 ] || : >"$part"; ` +
	`while read -r n || exit; [ "$n" -gt 0 ]; do head -c "$n" | $unpack | cat >>"$part" || { rm -f "$part"; exit 1; }; say got; done; ` +
	`{ is "$part" && chmod 700 "$part" && mv "$part" "$agent" || is "$agent"; } 2>/dev/null || ` +
	`{ rm -f "$part"; fail "the uploaded agent is corrupt, or cannot be saved in $cache"; }; rm -f "$agent".*; `

// sendAgent runs the client side of the [receive] script, whose first reply is `offer`.
func (s *session) sendAgent(file agent.Upload, offer string, meter *agent.UploadMeter) error {
	var kept agent.PartialUpload
	_, err := fmt.Sscanf(offer, "send %d %s", &kept.Size, &kept.SHA256)
	if err != nil {
		return fmt.Errorf("host %s: unexpected reply %q", s.name, offer)
	}
	from := file.Resume(kept)
	err = s.tell(from, nil)
	if err != nil {
		return err
	}
	var packed bytes.Buffer
	packer := gzip.NewWriter(&packed)
	err = file.Send(from, meter, func(part io.Reader) error {
		packed.Reset()
		var err error
		if strings.HasSuffix(offer, "gzip -d") {
			packer.Reset(&packed)
			_, err = io.Copy(packer, part)
			_ = packer.Close() // writes to memory
		} else {
			_, err = packed.ReadFrom(part)
		}
		if err == nil {
			err = s.tell(int64(packed.Len()), packed.Bytes())
		}
		if err == nil {
			_, err = s.reply()
		}
		return err
	})
	if err != nil {
		return err
	}
	return s.tell(0, nil)
}

// tell sends a line with a number, and then the data.
func (s *session) tell(number int64, data []byte) error {
	_, err := input{s}.Write(append(fmt.Appendln(nil, number), data...))
	if err != nil {
		return s.failure()
	}
	return nil
}
