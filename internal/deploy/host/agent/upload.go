package agent

import (
	"context"
	"errors"
	"io"

	"github.com/benchctl/benchctl/internal/deploy/host"
)

// sendProgram sends a program that the host's cache lacks. Its errors name the host.
func (r *remote) sendProgram(ctx context.Context, stream io.ReadWriter, file Upload) error {
	var kept PartialUpload
	err := awaitReply(stream, &kept)
	if err != nil {
		return r.failed(ctx, err)
	}
	from := file.Resume(kept)
	err = send(stream, from)
	if err != nil {
		return r.failed(ctx, err)
	}
	c := newCompressor(stream)
	defer c.release()
	return file.Send(from, r.meter, func(part io.Reader) error {
		err := c.copyFrom(part)
		// This call follows the part on the link, so its reply shows that the part has arrived.
		arrivalErr := r.CheckPorts(ctx)
		if err != nil && !errors.Is(arrivalErr, host.ErrLost) {
			return r.failed(ctx, err)
		}
		return arrivalErr
	})
}
