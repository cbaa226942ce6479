package etcd

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"lockchaos/internal/cluster/local/service"
	"lockchaos/internal/history"
	"lockchaos/internal/testkit/testtier"
)

var _ = testtier.Race

// version is a Lease as kube-apiserver 1.36.8 stores it. Its last writer has set acquireTime and
// renewTime.
const version = `{"kind":"Lease","apiVersion":"coordination.k8s.io/v1","metadata":{"name":"L","namespace":"default","managedFields":[` +
	`{"manager":"%s","operation":"Update","apiVersion":"coordination.k8s.io/v1","time":"2026-12-24T12:00:00Z","fieldsType":"FieldsV1",` +
	`"fieldsV1":{"f:spec":{"f:acquireTime":{},"f:renewTime":{}}}},` +
	`{"manager":"w3","operation":"Update","apiVersion":"coordination.k8s.io/v1","time":"2026-12-24T11:00:00Z","fieldsType":"FieldsV1",` +
	`"fieldsV1":{"f:spec":{"f:leaseDurationSeconds":{}}}}]},` +
	`"spec":{"holderIdentity":"%s","leaseDurationSeconds":2,"acquireTime":"2026-12-24T12:00:%sZ","renewTime":"2026-12-24T12:00:%sZ","leaseTransitions":1}}`

// A Lease ends when its holder releases it, or when another candidate has waited for the whole
// duration.
func TestLease(t *testing.T) {
	for _, c := range []struct{ name, versions, want string }{
		{"renewed and released", "w1 a 01.000000 01.000000; w1 a 01.000000 02.500000; w1 - 03.000000 03.000000; w2 b 03.100000 03.100000",
			"set a by w1; delete a by w1; set b by w2"},
		{"taken over", "w1 a 01.000000 01.000000; w1 a 01.000000 02.500000; w2 b 04.500000 04.500000",
			"set a by w1; expire a by ; set b by w2"},
		{"taken over too early", "w1 a 01.000000 01.000000; w1 a 01.000000 02.500000; w2 b 04.499999 04.499999",
			"set a by w1; set b by w2"},
		{"released by another host", "w2 b 01.000000 01.000000; w1 - 02.000000 02.000000",
			"set b by w2; delete b by w1"},
		{"an unknown client", "kubectl b 01.000000 01.000000; kubectl - 02.000000 02.000000",
			"set b by ; delete b by  maybe w1 w2"},
		{"deleted", "w1 a 01.000000 01.000000; deleted",
			"set a by w1; delete a by  maybe w1 w2"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var kept history.History
			rec, err := history.NewRecorder(io.Discard, history.Header{})
			if err != nil {
				t.Fatal(err)
			}
			rec.Keep(&kept)
			o := &Observer{Target: service.Target{Rec: rec, Key: "L", Hosts: []string{"w1", "w2"}}, Lease: true}
			o.progress.L = &o.mu
			for i, v := range strings.Split(c.versions, "; ") {
				kv := &mvccpb.KeyValue{Key: []byte("/registry/leases/default/L"), ModRevision: int64(2*i + 1)}
				e := &clientv3.Event{Type: mvccpb.DELETE, Kv: kv}
				if f := strings.Fields(v); len(f) == 4 {
					e.Type = mvccpb.PUT
					kv.Value = fmt.Appendf(nil, version, f[0], strings.Trim(f[1], "-"), f[2], f[3])
				}
				other := &mvccpb.KeyValue{Key: []byte("/registry/leases/default/L2"), Value: fmt.Appendf(nil, version, "w2", "x", "00", "00"), ModRevision: int64(2*i + 2)}
				o.handle(nil, []*clientv3.Event{e, {Type: mvccpb.PUT, Kv: other}})
			}
			if err := rec.Close(); err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, e := range kept.Events {
				if e.Kind == history.Record {
					line := fmt.Sprintf("%s %s by %s", e.Change.How, e.Owner, e.Host)
					if len(e.Change.Maybe) > 0 {
						line += " maybe " + strings.Join(e.Change.Maybe, " ")
					}
					got = append(got, line)
				}
			}
			if got := strings.Join(got, "; "); got != c.want {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
