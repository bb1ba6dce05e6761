// What one server without faults would answer: the model that each history must fit.
package main

import (
	"fmt"
	"hash/maphash"
	"maps"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

const mostOrderedClients = 8

// An operation is one command, one transaction or one script. Its Replies are nil if its outcome is unknown.
type operation struct {
	Client, Port int
	Call, End    int64 // nanoseconds since 1970
	Commands     [][]string
	Replies      []string
	Wrapper      string // such as MULTI or EVAL; the model does not need it
	OnlyReads    bool   `json:"only_reads"` // an explanation may leave it out

	isOrdered bool
	place     int // the number of its client's earlier operations that have replies
}

func (o operation) String() string {
	clock := func(nanoseconds int64) string { return time.Unix(0, nanoseconds).Format("15:04:05.000000") }
	outcome := "unknown"
	if o.Replies != nil {
		outcome = fmt.Sprintf("%q at %s", o.Replies, clock(o.End))
	}
	request := strings.TrimSpace(fmt.Sprintf("%s %v", o.Wrapper, o.Commands))
	return fmt.Sprintf("%s client %d, port %d: %s -> %s", clock(o.Call), o.Client, o.Port, request, outcome)
}

type server struct {
	keys keyspace
	done [mostOrderedClients]int // for each client, the number of its operations with replies that have taken effect
}

// step keeps each client's order, which Porcupine cannot tell from the times of a pipeline. An operation with an unknown outcome
// follows its client's earlier operations too. The later ones do not wait for it, since it may never take effect.
func step(state, input, _ any) (bool, any) {
	s, o := state.(server), input.(*operation)
	if o.isOrdered {
		if s.done[o.Client] < o.place {
			return false, state
		}
		if o.Replies != nil {
			s.done[o.Client]++
		}
	}
	for index, command := range o.Commands {
		var reply string
		if s.keys, reply = s.keys.execute(command); o.Replies != nil && o.Replies[index] != reply {
			return false, state
		}
	}
	return true, s
}

var seed = maphash.MakeSeed()

// Porcupine compares only states that the same operations have led to, so `done` is equal in them.
var model = porcupine.Model{
	Init:  func() any { return server{keys: keyspace{}} },
	Step:  step,
	Equal: func(one, other any) bool { return maps.Equal(one.(server).keys, other.(server).keys) },
	Hash: func(state any) (sum uint64) {
		for key, value := range state.(server).keys {
			sum += maphash.Comparable(seed, [2]string{key, value.text})
		}
		return sum
	},
	DescribeOperation: func(input, _ any) string { return input.(*operation).String() },
	DescribeState:     func(state any) string { return state.(server).keys.String() },
}
