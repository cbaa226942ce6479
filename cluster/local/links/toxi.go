package links

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	toxiproxy "github.com/Shopify/toxiproxy/v2"
	"github.com/rs/zerolog"
)

// NewToxiproxy makes a Toxiproxy server in this process. Its HTTP API is not served: it has no
// passwords, so every user of the machine could change the links.
func NewToxiproxy() *toxiproxy.ApiServer {
	return toxiproxy.NewServer(toxiproxy.NewMetricsContainer(nil), zerolog.Nop())
}

// key returns a name for this link that is unique in the process.
func (l *Link) key() string { return fmt.Sprintf("%p", l) }

// addProxy makes the proxy of a link, with the gate in both directions. The proxy is never enabled,
// because the link itself accepts connections.
func (l *Link) addProxy(ctx context.Context) error {
	l.proxy = toxiproxy.NewProxy(l.toxi, l.name, l.Addr(), l.upstream)
	if err := l.toxi.Collection.Add(l.proxy, false); err != nil {
		return fmt.Errorf("%s: cannot add a proxy to Toxiproxy: %w", l.title, err)
	}
	return l.callToxiproxy(ctx, "install the gate", func() error {
		return l.addToxics(gateType, func(d direction) any { return gate{Link: l.key(), Direction: d} })
	})
}

// removeProxy removes the proxy. The link must close the connections itself.
func (l *Link) removeProxy(ctx context.Context) error {
	return l.callToxiproxy(ctx, "remove the proxy", func() error { return l.toxi.Collection.Remove(l.name) })
}

// streams are Toxiproxy's names for the directions.
var streams = [directions]string{requests: "upstream", replies: "downstream"}

// addToxics adds one toxic of the same kind to each direction.
func (l *Link) addToxics(kind string, attributes func(direction) any) error {
	for d, stream := range streams {
		b, err := json.Marshal(map[string]any{
			"name": kind + "_" + stream, "type": kind, "stream": stream, "toxicity": 1, "attributes": attributes(direction(d)),
		})
		if err == nil {
			_, err = l.proxy.Toxics.AddToxicJson(bytes.NewReader(b))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

const latencyType = "latency"

func (l *Link) addLatency(sum delay) error {
	return l.addToxics(latencyType, func(direction) any {
		return map[string]int64{"latency": (sum.latency + time.Millisecond - 1).Milliseconds(), "jitter": sum.jitter.Milliseconds()}
	})
}

// removeLatency removes the latency toxics, if there are any.
func (l *Link) removeLatency() error {
	for _, stream := range streams {
		err := l.proxy.Toxics.RemoveToxic(context.Background(), latencyType+"_"+stream) // Toxiproxy uses the context only for its log
		if err != nil && !errors.Is(err, toxiproxy.ErrToxicNotFound) {
			return err
		}
	}
	return nil
}
