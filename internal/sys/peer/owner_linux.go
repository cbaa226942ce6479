package peer

import (
	"encoding/binary"
	"errors"
	"net"
	"net/netip"
	"sync"

	"golang.org/x/sys/unix"
)

// socket is the kernel's entry for one end of a connection.
type socket struct{ uid, inode, unacknowledged uint64 }

func find(client, server netip.AddrPort) (socket, error) {
	s, err := askKernel(client, server)
	if err != nil { // some kernels and sandboxes lack sock_diag
		return readTables(client, server)
	}
	return s, nil
}

func ownedBy(uid int, client, server netip.AddrPort) (bool, error) {
	s, err := find(client, server)
	// A closed socket shows user 0 and inode 0. It must not pass as root's.
	return (s.uid != 0 || s.inode != 0) && s.uid == uint64(uid), err
}

// endOf believes a kernel that knows no such connection. A client may have given up hundreds of them, and a search of
// /proc for each would take a busy machine most of a minute.
func endOf(client, server netip.AddrPort) (End, error) {
	s, err := askKernel(client, server)
	if err != nil && hasSockDiag() {
		return End{}, nil
	}
	if err != nil {
		s, err = readTables(client, server)
	}
	return End{IsOpen: s.inode != 0, Unacknowledged: int(s.unacknowledged)}, err
}

// hasSockDiag asks for a socket that exists, because a kernel without sock_diag for TCP knows no connection either.
var hasSockDiag = sync.OnceValue(func() bool {
	l, err := net.Listen("tcp4", "127.0.0.1:0")
	if err != nil {
		return false
	}
	defer l.Close()
	_, err = askKernel(endpoint(l.Addr()), netip.AddrPortFrom(netip.IPv4Unspecified(), 0))
	return err == nil
})

// diagID is inet_diag_sockid of sock_diag(7). Ports and addresses are in network byte order.
type diagID struct {
	FromPort, ToPort [2]byte
	From, To         [16]byte
	Interface        uint32
	Cookie           uint64
}

// askKernel looks up one socket. Its cost does not grow with the number of connections.
func askKernel(client, server netip.AddrPort) (socket, error) {
	fd, err := unix.Socket(unix.AF_NETLINK, unix.SOCK_DGRAM|unix.SOCK_CLOEXEC, unix.NETLINK_SOCK_DIAG)
	if err != nil {
		return socket{}, err
	}
	defer unix.Close(fd)
	request := struct {
		Header                 unix.NlMsghdr
		Family, Protocol, _, _ uint8
		States                 uint32
		ID                     diagID
	}{Family: unix.AF_INET6, Protocol: unix.IPPROTO_TCP, States: ^uint32(0), ID: diagID{Cookie: ^uint64(0)}}
	request.Header = unix.NlMsghdr{Len: uint32(binary.Size(request)), Type: unix.SOCK_DIAG_BY_FAMILY, Flags: unix.NLM_F_REQUEST}
	if client.Addr().Is4() {
		request.Family = unix.AF_INET
	}
	binary.BigEndian.PutUint16(request.ID.FromPort[:], client.Port())
	binary.BigEndian.PutUint16(request.ID.ToPort[:], server.Port())
	copy(request.ID.From[:], client.Addr().AsSlice())
	copy(request.ID.To[:], server.Addr().AsSlice())
	b, _ := binary.Append(nil, binary.NativeEndian, request) // the request has a fixed size
	if err := unix.Sendto(fd, b, 0, &unix.SockaddrNetlink{Family: unix.AF_NETLINK}); err != nil {
		return socket{}, err
	}
	b = make([]byte, 1024)
	n, _, err := unix.Recvfrom(fd, b, unix.MSG_DONTWAIT) // the kernel answers within Sendto
	if err != nil {
		return socket{}, err
	}
	var reply struct {
		Header     unix.NlMsghdr
		_          [4]byte
		ID         diagID
		_          [2]uint32
		SendQueue  uint32
		UID, Inode uint32
	}
	// Without such a connection, the kernel may answer with a listener on the client's port.
	if _, err := binary.Decode(b[:n], binary.NativeEndian, &reply); err != nil || reply.Header.Type != unix.SOCK_DIAG_BY_FAMILY || reply.ID.ToPort != request.ID.ToPort {
		return socket{}, errors.New("sock_diag does not know the connection")
	}
	return socket{uint64(reply.UID), uint64(reply.Inode), uint64(reply.SendQueue)}, nil
}

// readTables looks for the socket in /proc. It returns the zero socket if there is none.
func readTables(client, server netip.AddrPort) (socket, error) {
	for range 3 { // a read can skip lines while other connections close
		all, err := Table()
		if err != nil {
			return socket{}, err
		}
		for _, s := range all {
			if s.Local == client && s.Remote == server {
				return socket{s.UID, s.Inode, s.SendQueue}, nil
			}
		}
	}
	return socket{}, nil
}
