// Package halfclose passes the end of one direction through the wrappers of a connection.
package halfclose

import "net"

// Write ends the sending side of c. If c cannot end one side alone, Write closes it.
func Write(c net.Conn) error {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		return half.CloseWrite()
	}
	return c.Close()
}
