package redis

import (
	"context"

	"github.com/benchctl/benchctl/core/driver"
)

// links are the connections of one session, or of all sessions that share them. Unless reads are
// stale, the reader is the client.
type links struct{ client, reader *link }

// openLinks connects to the primary. For stale reads it also connects to a node chosen
// round-robin.
func (s *store) openLinks(ctx context.Context, index int) (links, error) {
	client, err := s.openLink(ctx, s.primary(), s.primaryAfter)
	if err != nil {
		s.suspectPrimary()
		return links{}, err
	}
	endpoints := s.setup.Endpoints
	if s.setup.Reads != driver.Stale || len(endpoints) == 1 {
		return links{client, client}, nil
	}
	for i := range endpoints {
		var reader *link
		reader, err = s.openLink(ctx, endpoints[(index+i)%len(endpoints)], s.endpointAfter)
		if err == nil {
			return links{client, reader}, nil
		}
	}
	client.Close()
	return links{}, err
}

// openLink opens a link for sessions, which reports its incidents.
func (s *store) openLink(ctx context.Context, address string, next func(context.Context, string) string) (*link, error) {
	shared := s.setup.Int(driver.OptionConnections) > 0
	size := smallBuffers
	if shared {
		size = buffers{}
	}
	l, err := s.connect(ctx, address, size, next)
	if err != nil {
		return nil, err
	}
	if shared {
		l.share()
	}
	l.report(true)
	return l, nil
}

// Close closes both links.
func (l links) Close() error {
	l.client.Close()
	if l.reader != l.client {
		l.reader.Close()
	}
	return nil
}
