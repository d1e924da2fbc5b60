package integration

import (
	"bufio"
	"bytes"
	"io"
	"net"
	"net/http"
	"strings"
	"sync"
)

// everyone stands for the id of any member.
const everyone = "*"

// gate is a proxy in front of a member's peer port that can refuse chosen members. It reads the caller
// from the headers of a connection's first request, so it cannot work with TLS. A connection whose first
// request names no caller carries only that request.
type gate struct {
	listener net.Listener
	target   string

	mu      sync.Mutex
	refused map[string]bool
	passing map[net.Conn]string
}

func newGate(target string) (*gate, error) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, err
	}
	g := &gate{
		listener: listener,
		target:   target,
		refused:  map[string]bool{},
		passing:  map[net.Conn]string{},
	}
	go func() {
		for {
			caller, err := listener.Accept()
			if err != nil {
				return
			}
			go g.pass(caller)
		}
	}()
	return g, nil
}

func (g *gate) pass(caller net.Conn) {
	defer caller.Close()
	var read bytes.Buffer
	request, err := http.ReadRequest(bufio.NewReader(io.TeeReader(caller, &read)))
	if err != nil {
		return
	}
	from := request.Header.Get("X-Server-From")
	if !g.admit(caller, from) {
		return
	}
	head := read.String()
	if from == "" {
		head = strings.Replace(head, "\r\n", "\r\nConnection: close\r\n", 1)
	}
	defer g.forget(caller)
	member, err := net.Dial("tcp", g.target)
	if err != nil {
		return
	}
	defer member.Close()
	go func() {
		_, _ = io.Copy(member, io.MultiReader(strings.NewReader(head), caller))
		member.Close()
	}()
	_, _ = io.Copy(caller, member)
}

func (g *gate) admit(caller net.Conn, from string) bool {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.isRefused(from) {
		return false
	}
	g.passing[caller] = from
	return true
}

func (g *gate) forget(caller net.Conn) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.passing, caller)
}

func (g *gate) isRefused(from string) bool { return g.refused[everyone] || g.refused[from] }

// refuse blocks a member, and closes its connections.
func (g *gate) refuse(from string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.refused[from] = true
	for caller, who := range g.passing {
		if g.isRefused(who) {
			caller.Close()
		}
	}
}

func (g *gate) welcome(from string) {
	g.mu.Lock()
	defer g.mu.Unlock()
	delete(g.refused, from)
}

func (g *gate) close() {
	g.listener.Close()
	g.refuse(everyone)
}
