// What one server without faults would answer: the model that each history must fit.
package main

import (
	"fmt"
	"hash/maphash"
	"log"
	"maps"
	"strconv"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
)

// An operation is one command or one transaction. Its Replies are nil if its outcome is unknown.
type operation struct {
	Client, Port int
	Call, End    int64 // nanoseconds since 1970
	Commands     [][]string
	Replies      []string
}

func (o operation) String() string {
	clock := func(nanoseconds int64) string { return time.Unix(0, nanoseconds).Format("15:04:05.000000") }
	outcome := "unknown"
	if o.Replies != nil {
		outcome = fmt.Sprintf("%q at %s", o.Replies, clock(o.End))
	}
	return fmt.Sprintf("%s client %d, port %d: %v -> %s", clock(o.Call), o.Client, o.Port, o.Commands, outcome)
}

// A list is its elements with spaces between them. The empty string stands for an absent key, and for a null reply.
type keyspace map[string]string

// execute returns the key's new value, and the reply.
func execute(command []string, old string) (value, reply string) {
	switch command[0] {
	case "GET", "LRANGE":
		return old, old
	case "SET": // with GET
		return command[2], old
	case "APPEND":
		return old + command[2], strconv.Itoa(len(old) + len(command[2]))
	case "INCR":
		number, _ := strconv.Atoi(old) // an absent key counts as 0
		return strconv.Itoa(number + 1), strconv.Itoa(number + 1)
	case "RPUSH":
		elements := append(strings.Fields(old), command[2])
		return strings.Join(elements, " "), strconv.Itoa(len(elements))
	case "LPOP":
		first, rest, _ := strings.Cut(old, " ")
		return rest, first
	}
	log.Fatalf("the model lacks the command %v", command)
	return
}

func step(state, input, _ any) (bool, any) {
	keys, o := maps.Clone(state.(keyspace)), input.(operation)
	for index, command := range o.Commands {
		value, reply := execute(command, keys[command[1]])
		if o.Replies != nil && o.Replies[index] != reply {
			return false, state
		}
		keys[command[1]] = value
	}
	return true, keys
}

var seed = maphash.MakeSeed()

func hash(state any) (sum uint64) {
	for key, value := range state.(keyspace) {
		sum += maphash.Comparable(seed, [2]string{key, value})
	}
	return sum
}

var model = porcupine.Model{
	Init:              func() any { return keyspace{} },
	Step:              step,
	Equal:             func(one, other any) bool { return maps.Equal(one.(keyspace), other.(keyspace)) },
	Hash:              hash,
	DescribeOperation: func(input, _ any) string { return input.(operation).String() },
}
