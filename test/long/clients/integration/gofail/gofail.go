// Package gofail replaces go.etcd.io/gofail/runtime in etcd's integration tests. It sets failpoints in
// running members by gofail's HTTP protocol, and in later ones by their environment.
package gofail

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
)

// ErrDisabled says that a failpoint is not set.
var ErrDisabled = errors.New("failpoint: failpoint is disabled")

var (
	mu       sync.Mutex
	isWanted bool
	members  = map[string]bool{}
	terms    = map[string]string{}
)

// Want enables failpoints in members that start from now on.
func Want() {
	mu.Lock()
	defer mu.Unlock()
	isWanted = true
}

// IsWanted is whether some test asked for failpoints.
func IsWanted() bool {
	mu.Lock()
	defer mu.Unlock()
	return isWanted
}

// Join registers a member's failpoint address, and returns its environment.
func Join(address string) []string {
	mu.Lock()
	defer mu.Unlock()
	members[address] = true
	var set []string
	for name, term := range terms {
		set = append(set, name+"="+term)
	}
	return []string{"GOFAIL_HTTP=" + address, "GOFAIL_FAILPOINTS=" + strings.Join(set, ";")}
}

// Leave unregisters a member that has exited.
func Leave(address string) {
	mu.Lock()
	defer mu.Unlock()
	delete(members, address)
}

// Enable sets a failpoint in all members.
func Enable(name, term string) error {
	mu.Lock()
	defer mu.Unlock()
	terms[name] = term
	return tellAll(http.MethodPut, name, term)
}

// Disable takes back what Enable did.
func Disable(name string) error {
	mu.Lock()
	defer mu.Unlock()
	if _, isSet := terms[name]; !isSet {
		return ErrDisabled
	}
	delete(terms, name)
	return tellAll(http.MethodDelete, name, "")
}

func tellAll(method, name, term string) error {
	for address := range members {
		if err := tell(address, method, name, term); err != nil {
			return err
		}
	}
	return nil
}

func tell(address, method, name, term string) error {
	request, err := http.NewRequest(method, "http://"+address+"/"+name, strings.NewReader(term))
	if err != nil {
		return err
	}
	// The last one is long ago, and its connection may end at this moment.
	request.Close = true
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode == http.StatusNoContent {
		return nil
	}
	text, _ := io.ReadAll(answer.Body)
	return fmt.Errorf("%s %s: %s", method, name, strings.TrimSpace(string(text)))
}
