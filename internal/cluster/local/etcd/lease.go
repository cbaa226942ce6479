package etcd

import (
	"encoding/json"
	"slices"
	"time"

	"lockchaos/internal/history"
)

// leases is the prefix of the keys under which Kubernetes stores the Leases of the namespace
// default.
const leases = "/registry/leases/default/"

// lease is a Lease as Kubernetes stores it, with --storage-media-type=application/json.
type lease struct {
	Metadata struct {
		// ManagedFields lists the fields that each client has set.
		ManagedFields []struct {
			Manager  string
			FieldsV1 struct {
				Spec map[string]any `json:"f:spec"`
			}
		}
	}
	Spec struct {
		HolderIdentity         string
		LeaseDurationSeconds   int
		AcquireTime, RenewTime time.Time
	}
}

// applyLease records a new version of the Lease. version is empty if the Lease was deleted.
//
// A Lease does not expire by itself. A candidate may take over the Lease after it has seen no
// renewal for the whole duration. Holders write the times of acquiring and renewing into the Lease,
// so the observer need not measure them.
func (o *Observer) applyLease(version []byte) {
	was := o.lease.Spec
	o.lease = lease{}
	_ = json.Unmarshal(version, &o.lease) // the API server has checked the JSON
	now := o.lease.Spec
	if now.HolderIdentity == was.HolderIdentity {
		return
	}
	if was.HolderIdentity != "" {
		if now.HolderIdentity == "" {
			o.record(history.ChangeDelete, was.HolderIdentity, o.writer())
		} else if !now.AcquireTime.Before(was.RenewTime.Add(time.Duration(was.LeaseDurationSeconds) * time.Second)) {
			o.record(history.ChangeExpire, was.HolderIdentity, "")
		}
	}
	if now.HolderIdentity != "" {
		o.record(history.ChangeSet, now.HolderIdentity, o.writer())
	}
}

// writer returns the host that wrote the last version, or "" if the host is unknown. Each writer
// sets renewTime, so the last writer is the client that owns this field.
func (o *Observer) writer() string {
	for _, m := range o.lease.Metadata.ManagedFields {
		if _, last := m.FieldsV1.Spec["f:renewTime"]; last && slices.Contains(o.Hosts, m.Manager) {
			return m.Manager
		}
	}
	return ""
}
