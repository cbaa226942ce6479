package servers

import (
	"cmp"
	"fmt"
	"regexp"

	"lockchaos/internal/commands/explore/stepping"
)

var _, _ stepping.Versioned = (*conn)(nil), (*sqlConn)(nil)

var changeCount = regexp.MustCompile(`rdb_changes_since_last_save:\d+`)

func (c *conn) DataVersion() string {
	control := c.stage.control(c.node)
	err := control.send("INFO", "persistence")
	var info []byte
	if err == nil {
		info, err = control.receive()
	}
	c.stage.err = cmp.Or(c.stage.err, err)
	return string(changeCount.Find(info))
}

// A transaction gets its number at its first write, so its later writes do not show.
const dataVersion = `SELECT txid_current_snapshot() || ' ' || count(*) FILTER (WHERE locktype = 'advisory') FROM pg_locks
HAVING count(*) FILTER (WHERE locktype = 'transactionid' AND pid = %d) = 0`

func (c *sqlConn) DataVersion() string {
	if c.session == nil {
		return ""
	}
	version, _ := c.stage.askSQL(fmt.Sprintf(dataVersion, c.session.pid)) // the stage keeps the error
	return version
}
