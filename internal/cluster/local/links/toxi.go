package links

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"

	toxiproxy "github.com/Shopify/toxiproxy/v2"
	"github.com/rs/zerolog"

	"lockchaos/internal/protocol/toxic"
)

// NewToxiproxy makes a Toxiproxy server in this process. It does not listen: see API.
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
	return l.callToxiproxy(ctx, "install the gate", l.addGates)
}

// removeProxy removes the proxy. The link must close the connections itself.
func (l *Link) removeProxy(ctx context.Context) error {
	return l.callToxiproxy(ctx, "remove the proxy", func() error { return l.toxi.Collection.Remove(l.name) })
}

// streams are Toxiproxy's names for the directions.
var streams = [directions]string{requests: toxic.Upstream, replies: toxic.Downstream}

// addGates adds the gate to each direction. It does not use the API, which most runs never start.
func (l *Link) addGates() error {
	for d, stream := range streams {
		b, err := json.Marshal(map[string]any{
			"name": gateType + "_" + stream, "type": gateType, "stream": stream, "toxicity": 1, "attributes": gate{Link: l.key(), Direction: direction(d)},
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
