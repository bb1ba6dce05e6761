// The keys of one server, and what each command does to them.
package main

import (
	"fmt"
	"log"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// The text of a list is its elements with spaces between them. No text is empty.
type value struct {
	text   string
	isList bool
}

// A keyspace is never changed in place, because the search returns to earlier ones.
type keyspace map[string]value

// The empty string stands for a null reply, and an array is its elements with spaces between them.
const (
	null      = ""
	wrongType = "WRONGTYPE"
)

func (keys keyspace) String() string {
	var parts []string
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		parts = append(parts, fmt.Sprintf("%s=%q", key, keys[key].text))
	}
	return "[" + strings.Join(parts, " ") + "]"
}

// with deletes the key if the text is empty.
func (keys keyspace) with(key, text string, isList bool) keyspace {
	changed := maps.Clone(keys)
	if text == "" {
		delete(changed, key)
	} else {
		changed[key] = value{text, isList}
	}
	return changed
}

func (keys keyspace) push(key, element string) (keyspace, string) {
	elements := append(strings.Fields(keys[key].text), element)
	return keys.with(key, strings.Join(elements, " "), true), strconv.Itoa(len(elements))
}

func (keys keyspace) pop(key string) (keyspace, string) {
	old, exists := keys[key]
	if !exists {
		return keys, null
	}
	if !old.isList {
		return keys, wrongType
	}
	first, rest, _ := strings.Cut(old.text, " ")
	return keys.with(key, rest, true), first
}

// execute returns the keys after the command, and its reply. Only pops may meet a key of another type.
func (keys keyspace) execute(command []string) (keyspace, string) {
	key, arguments := command[1], command[1:]
	old := keys[key].text
	switch command[0] {
	case "GET", "LRANGE": // from 0 to -1
		return keys, old
	case "STRLEN":
		return keys, strconv.Itoa(len(old))
	case "LLEN":
		return keys, strconv.Itoa(len(strings.Fields(old)))
	case "MGET":
		var texts []string
		for _, key := range arguments {
			texts = append(texts, keys[key].text)
		}
		return keys, strings.Join(texts, " ")
	case "EXISTS", "TOUCH", "DEL":
		count := 0
		for _, key := range arguments {
			if _, exists := keys[key]; exists {
				count++
				if command[0] == "DEL" {
					keys = keys.with(key, "", false)
				}
			}
		}
		return keys, strconv.Itoa(count)
	case "SET", "MSET":
		if command[0] == "SET" && len(command) == 4 { // with GET
			return keys.with(key, command[2], false), old
		}
		for pair := range slices.Chunk(arguments, 2) {
			keys = keys.with(pair[0], pair[1], false)
		}
		return keys, "OK"
	case "APPEND":
		return keys.with(key, old+command[2], false), strconv.Itoa(len(old) + len(command[2]))
	case "INCR":
		number, _ := strconv.Atoi(old) // an absent key counts as 0
		return keys.with(key, strconv.Itoa(number+1), false), strconv.Itoa(number + 1)
	case "RPUSH":
		return keys.push(key, command[2])
	case "LPOP":
		return keys.pop(key)
	case "LMOVE": // from the left to the right
		keys, element := keys.pop(key)
		if element != null && element != wrongType {
			keys, _ = keys.push(command[2], element)
		}
		return keys, element
	case "BLPOP": // A pop that has waited takes effect when it is served, and one that has timed out when it began to wait.
		for _, key := range arguments[:len(arguments)-1] {
			if keys, element := keys.pop(key); element != null {
				return keys, key + " " + element
			}
		}
		return keys, null
	}
	log.Fatalf("the model lacks the command %v", command)
	return nil, null
}
