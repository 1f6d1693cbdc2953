// This file records the messages of the Raft lab of MIT's 6.824 and 6.5840, for QuorumScope to check.
// Copy it beside labrpc.go. In labrpc.go, begin four methods of Network with a new line:
//
//	AddServer:     rn.traceStart(servername, rs)
//	DeleteServer:  rn.traceCrash(servername)
//	Enable:        rn.traceLink(endname, enabled)
//	processReq:    rn.traceCall(&req)
//
// In processReq, also wrap the call of server.dispatch, and keep its arguments as they are:
//
//	r := rn.traceHandle(server, req, func() replyMsg { return server.dispatch(req) })
//
// The tester of 2026 needs TraceRaft too. Then run: RAFT_TRACE=traces go test
//
// SPDX-License-Identifier: MIT OR Apache-2.0

package labrpc

import (
	"bytes"
	"crypto/sha256"
	"encoding/gob"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"runtime/debug"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// traceNames explains your RPCs where their names do not. The tracer prints the lines that it needs here.
var traceNames = map[string]string{
	// "AppendEntriesReply.ok": "Status == 1",
}

// traceMeanings has the usual names of each field, in lower case and with the names of nested fields joined.
var traceMeanings = map[string]struct{ names, form, what string }{
	"term":      {`(header|base)?(cur|curr|current|my|leader|candidate|follower|voter|reply|response)?term`, "FIELD", "the term"},
	"lastIndex": {`(candidate|snapshot)?last(included?)?(log|entry)?(index|idx)|snapshot(index|idx)`, "FIELD", "the last entry's index"},
	"lastTerm":  {`(candidate|snapshot)?last(included?)?(log|entry)?term|snapshotterm`, "FIELD", "the last entry's term"},
	"prevIndex": {`pre(v|vious)?(log|entry)?(index|idx)`, "FIELD", "the index before the entries"},
	"prevTerm":  {`pre(v|vious)?(log|entry)?term`, "FIELD", "the term before the entries"},
	"commit":    {`(leader)?commit(ted)?(index|idx)?`, "FIELD", "the commit index"},
	"entries":   {`(log|new)?(entries|entrys)|logs?`, "FIELD", "the slice of entries"},
	"ok":        {`(is)?(success|succeed(ed)?|ok|accept(ed)?|(vote)?grant(ed)?|vote)`, "FIELD == VALUE", "that the request is granted"},
	"other":     {`(is)?prevote`, "FIELD == VALUE", `that this is a pre-vote, or a heartbeat that checks no log (or write "none")`},
	"match":     {``, "FIELD", `the leader its new matchIndex (write "FIELD - 1" for a next index, or "none" if it uses the request)`},
	"index":     {`(log)?(index|idx)`, "FIELD", "the entry's index"},
	"sender":    {names: `(leader|candidate)?id|leader|candidate|from`},
	"snapshot":  {names: `.*snapshot(data)?`},
	"command":   {`command|cmd|data|op|value`, "FIELD", "the command"},
}

var (
	traceFolder = os.Getenv("RAFT_TRACE")
	traceHooked int32 // 1 once traceCall has run
	traceRaft   *Service
	tracers     sync.Map // by the network's channel of requests, which each ClientEnd has too
)

type traceEvent map[string]interface{}

// A traceLife is a server from one start to the next crash. The threads of a crashed server may run on.
type traceLife struct {
	node   int
	server *Server
}

type traceEnd struct {
	from *traceLife
	to   int
}

type traceRPC struct {
	traceEnd
	kind           string
	method         reflect.Method
	reach          int64 // the last index of an append
	request, reply int   // the ids of the two messages; 0 if the sender was down
}

// A tracer records one network, and so one test.
type tracer struct {
	sync.Mutex
	file     *os.File // nil once the trace has ended
	began    time.Time
	raft     *Service
	nodes    map[interface{}]int // by server name
	lives    map[int]*traceLife  // nil while the server is down
	ends     map[interface{}]traceEnd
	cut      map[[2]int]bool
	calls    map[chan replyMsg]*traceRPC
	commands map[[2]int64]interface{} // by index and term
	fields   map[traceKey]*traceField
	lastID   int
	sent     map[string]bool   // the kinds of requests so far
	logless  bool              // a vote request had no fields for the log
	shifted  bool              // traceNames adds a number to some index
	unmet    map[string]string // by kind: the key of an answer about "ok" that no reply has met yet, else ""
	doubts   []string          // a single doubt withdraws the trace
}

// TraceRaft supplies the types of the RPCs where servers are processes, and the tester sees only bytes.
// Add to raft1/server.go: func init() { labrpc.TraceRaft(&Raft{}) }
func TraceRaft(raft interface{}) { traceRaft = MakeService(raft) }

// TraceApply records that a server has applied a command. It is optional.
func (rn *Network) TraceApply(server, index int, command interface{}) {
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		if value, ok := traceText(command); ok && index > 0 && t.lives[server] != nil {
			t.expectSuccess("append")
			t.write("apply", traceEvent{"node": server, "index": index, "value": value})
		}
	})
}

// TraceState records a server's state. It is optional. Call it on rf.peers[rf.me], under the server's lock and after
// persisting. The role is "follower", "candidate" or "leader". It records nothing where servers are processes.
func (e *ClientEnd) TraceState(term int, role string, lastIndex, lastTerm, commit int) {
	traceWith(e.ch, e.done, func(t *tracer) {
		if life := t.ends[e.endname].from; t.alive(life) {
			last := [2]int{lastIndex, lastTerm}
			t.write("state", traceEvent{"node": life.node, "term": term, "role": role, "last": last, "commit": commit})
		}
	})
}

func (rn *Network) traceStart(name interface{}, server *Server) {
	if traceFolder == "" {
		return
	}
	rn.mu.Lock()
	defer rn.mu.Unlock()
	if _, known := tracers.Load(rn.endCh); !known {
		tracers.Store(rn.endCh, newTracer(rn))
	}
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		node, known := t.nodes[name]
		life, before := &traceLife{node, server}, len(t.ends)
		// The tester makes new ends for a server just before it starts that server.
		for end, target := range rn.connections {
			if to, known := t.nodes[target]; known && t.ends[end].from == nil {
				t.ends[end] = traceEnd{life, to}
			}
		}
		if t.raft = server.services["Raft"]; t.raft == nil {
			t.raft = traceRaft
		}
		if !known || len(t.ends)-before < len(t.nodes) {
			t.doubt("This test does not start one cluster, server by server. Trace the tests of the Raft lab.")
		} else if t.lives[node] != nil {
			t.doubt("This test starts server %d while it is still running. Shut the server down first.", node)
		} else if t.raft == nil {
			t.doubt("The types of your RPCs are unknown. Add this line at the end of raft1/server.go:\n" +
				"\tfunc init() { labrpc.TraceRaft(&Raft{}) }")
		}
		t.lives[node] = life
		t.write("start", traceEvent{"node": node})
	})
}

func (rn *Network) traceCrash(name interface{}) {
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		if node, known := t.nodes[name]; known && t.lives[node] != nil {
			t.lives[node] = nil
			t.write("crash", traceEvent{"node": node})
		}
	})
}

func (rn *Network) traceLink(name interface{}, up bool) {
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		if end, known := t.ends[name]; known && end.from.node != end.to && len(t.lives) == len(t.nodes) {
			if link := [2]int{end.from.node, end.to}; t.cut[link] == up {
				t.cut[link] = !up
				t.write("link", traceEvent{"from": link[0], "to": link[1], "up": up})
			}
		}
	})
}

// traceCall records a request, and diverts the reply to record its arrival.
func (rn *Network) traceCall(req *reqMsg) {
	atomic.StoreInt32(&traceHooked, 1)
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		method, known := t.raft.methods[strings.TrimPrefix(req.svcMeth, "Raft.")]
		call := &traceRPC{traceEnd: t.ends[req.endname], method: method}
		if !known {
			return
		}
		if t.alive(call.from) {
			call.request = t.send(call.from.node, call.to, t.describeRequest(call, req.args))
		}
		caller, diverted := req.replyCh, make(chan replyMsg)
		req.replyCh, t.calls[diverted] = diverted, call
		go func() {
			reply := <-diverted
			traceWith(rn.endCh, rn.done, func(t *tracer) {
				delete(t.calls, diverted)
				if reply.ok && call.reply == 0 {
					t.doubt("processReq does not call traceHandle. See the top of rafttrace.go.")
				} else if reply.ok = reply.ok && t.alive(call.from); reply.ok {
					t.write("recv", traceEvent{"id": call.reply})
				}
			})
			caller <- reply
		}()
	})
}

// traceHandle records a request's arrival and its reply. The messages of a crashed server are lost, not just left out:
// its disk is frozen a moment after the crash, and must not learn anything that the trace lacks.
func (rn *Network) traceHandle(server *Server, req reqMsg, handle func() replyMsg) (reply replyMsg) {
	if !strings.HasPrefix(req.svcMeth, "Raft.") {
		return handle()
	}
	var call *traceRPC
	lost := false
	down := func(t *tracer) bool { return t.lives[call.to] == nil || t.lives[call.to].server != server }
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		// There is no call if the request is older than the trace, or the network has given up on it.
		call = t.calls[req.replyCh]
		if _, known := t.raft.methods[req.svcMeth[len("Raft."):]]; !known || atomic.LoadInt32(&traceHooked) == 0 {
			t.doubt("%s arrived unrecorded. Does the method exist, and does processReq begin with traceCall?", req.svcMeth)
		} else if lost = call == nil || call.request == 0 || down(t); !lost {
			t.write("recv", traceEvent{"id": call.request})
		}
	})
	if !lost {
		reply = handle()
	}
	traceWith(rn.endCh, rn.done, func(t *tracer) {
		if reply.ok = reply.ok && !down(t); reply.ok {
			call.reply = t.send(call.to, call.from.node, t.describeReply(call, reply.reply))
		}
	})
	return reply
}

func newTracer(rn *Network) *tracer {
	t := &tracer{
		began: time.Now(), nodes: map[interface{}]int{}, lives: map[int]*traceLife{}, ends: map[interface{}]traceEnd{},
		cut: map[[2]int]bool{}, calls: map[chan replyMsg]*traceRPC{}, commands: map[[2]int64]interface{}{},
		fields: map[traceKey]*traceField{}, sent: map[string]bool{}, unmet: map[string]string{},
	}
	for _, name := range rn.connections {
		if node, err := strconv.Atoi(strings.TrimPrefix(fmt.Sprint(name), "server-0-")); err == nil {
			t.nodes[name] = node
		}
	}
	servers := make([]string, len(t.nodes))
	for node := range servers {
		servers[node] = strconv.Itoa(node)
	}
	test := "run"
	for _, caller := range regexp.MustCompile(`\.(Test\w+)[(.]`).FindAllSubmatch(debug.Stack(), -1) {
		test = string(caller[1])
	}
	err := os.MkdirAll(traceFolder, 0777)
	// O_EXCL gives each number to only one of the processes that run this test.
	for run := 1; t.file == nil && (err == nil || os.IsExist(err)); run++ {
		path := filepath.Join(traceFolder, fmt.Sprintf("%s-%d.jsonl", test, run))
		t.file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0666)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "rafttrace: RAFT_TRACE must name a folder that you can write to: %v\n", err)
		return t
	}
	fmt.Fprintf(t.file, "{\"raft_trace\":1,\"servers\":[%s]}\n", strings.Join(servers, ","))
	go func() {
		<-rn.done
		tracers.Delete(rn.endCh)
		t.Lock()
		defer t.Unlock()
		t.file.Close()
	}()
	return t
}

// traceWith runs record under the tracer's lock, unless tracing is off or the test is over.
func traceWith(network chan reqMsg, done chan struct{}, record func(*tracer)) {
	found, on := tracers.Load(network)
	if !on {
		return
	}
	t := found.(*tracer)
	t.Lock()
	defer t.Unlock()
	select {
	case <-done:
		return
	default:
	}
	if t.file == nil {
		return
	}
	record(t)
	if len(t.doubts) > 0 {
		// The reason replaces the trace, so that half a run passes neither for right nor for wrong.
		reason := fmt.Sprintf("rafttrace: %s is not recorded.\n%s\n", t.file.Name(), strings.Join(t.doubts, "\n"))
		fmt.Fprint(os.Stderr, reason)
		t.file.Truncate(0)
		t.file.WriteAt([]byte(reason), 0)
		t.file.Close()
		t.file = nil
	}
}

func (t *tracer) alive(life *traceLife) bool { return life != nil && t.lives[life.node] == life }

func (t *tracer) doubt(format string, values ...interface{}) {
	if doubt := fmt.Sprintf(format, values...); !strings.Contains(strings.Join(t.doubts, ""), doubt) {
		t.doubts = append(t.doubts, doubt)
	}
}

func (t *tracer) ask(question, key, answer string) {
	t.doubt("%s\nAnswer with this line in traceNames, in labrpc/rafttrace.go:\n\t%q: %q,", question, key, answer)
}

// write uses no buffer, because a tester may exit at any moment.
func (t *tracer) write(kind string, event traceEvent) {
	if len(t.doubts) == 0 {
		fields, _ := json.Marshal(event) // numbers and strings cannot fail
		if _, err := fmt.Fprintf(t.file, "{\"t\":%d,\"e\":%q,%s\n", time.Since(t.began)/time.Microsecond, kind, fields[1:]); err != nil {
			t.doubt("%v", err)
		}
	}
}

func (t *tracer) send(from, to int, message traceEvent) int {
	t.lastID++
	message["id"], message["from"], message["to"] = t.lastID, from, to
	t.write("send", message)
	return t.lastID
}

// The rest of this file reads the fields of messages.

var (
	traceMethod  = regexp.MustCompile(`^(?:handle|on|accept|request|install|rpc)*(vote|append|snapshot)(?:entries|entry|logs?|handler|request|rpc)*$`)
	traceAnswer  = regexp.MustCompile(`^([\pL\w.]+)(?: *== *(.+)| *([+-]) *(\d+))?$`)
	traceNoMatch = regexp.MustCompile(`(?i)^x|conflict|term$|id$`)
	// These match "Name:type" of a field that may change what the other fields mean.
	traceHints = map[string]*regexp.Regexp{
		"other": regexp.MustCompile(`(?i):bool$|(type|kind|mode|phase|stage|prevote|beat):`),
		"match": regexp.MustCompile(`(?i)^(last)?(match|ack).*:u?int`),
	}
)

func (t *tracer) describeRequest(call *traceRPC, data []byte) traceEvent {
	name := call.method.Name
	if call.kind = traceNames[name]; call.kind == "" {
		call.kind = traceMethod.ReplaceAllString(strings.ToLower(name), "$1")
	}
	other := traceEvent{"type": "other", "name": name}
	if call.kind != "vote" && call.kind != "append" && call.kind != "snapshot" {
		if call.kind != "other" {
			t.ask("Is "+name+` a "vote", an "append", a "snapshot", or "other" (a pre-vote, or a heartbeat that checks no log)?`, name, "KIND")
		}
		return other
	}
	args := t.decode(call.method.Type.In(1), data)
	if call.kind != "snapshot" && t.has(args, "other") && t.holds(args, "other") {
		call.kind = "other"
		return other
	}
	message := traceEvent{"type": call.kind, "term": t.number(args, "term")}
	// In the lab's first part, a request may hold only the term and the sender.
	bare := t.find(args, "sender").path != nil && len(traceLeaves(args.Type(), "", nil)) == 2
	switch {
	case call.kind == "append" && bare:
		message["commit"] = 0
	case call.kind == "append":
		prev := [2]int64{t.index(args, "prevIndex"), t.number(args, "prevTerm")}
		message["prev"], message["commit"] = prev, t.index(args, "commit")
		if !t.sent["append"] && message["commit"] != int64(0) {
			t.askShift(args, "commit", "is above 0 before any entry was sent")
		}
		call.reach = t.describeEntries(message, args, prev[0])
	case call.kind == "vote" && bare:
		message["last"], t.logless = [2]int64{}, true
	default:
		last := [2]int64{t.index(args, "lastIndex"), t.number(args, "lastTerm")}
		if !t.sent["vote"] && last[0] > 0 {
			t.askShift(args, "lastIndex", "is above 0 for an empty log")
		}
		message["last"] = last
	}
	t.sent[call.kind] = true
	// A mistyped answer would look like a leader without votes, or a commit without copies.
	if commit, _ := message["commit"].(int64); commit > 0 {
		t.expectSuccess("append")
	} else if call.kind == "append" {
		t.expectSuccess("vote")
	}
	if message["term"] == int64(0) && len(t.doubts) == 0 {
		t.doubt("Server %d sends %s with a term below 1. Fill in the term, and hold the first election in term 1.", call.from.node, name)
	}
	return message
}

func (t *tracer) expectSuccess(kind string) {
	if key := t.unmet[kind]; key != "" {
		t.doubt("Your Raft makes progress, but no reply had %s. Check %q in traceNames.", traceNames[key], key)
	}
}

func (t *tracer) describeEntries(message traceEvent, args reflect.Value, index int64) (reach int64) {
	if t.has(args, "snapshot") {
		t.doubt("%s carries a snapshot. Snapshots are understood only in an RPC of their own.", args.Type().Name())
	}
	entries := t.find(args, "entries").of(args)
	if entries.Kind() != reflect.Slice {
		t.askField(args, "entries")
		return index
	}
	runs, values := [][2]int64{}, map[int64]string{}
	for i := 0; i < entries.Len() && len(t.doubts) == 0; i++ {
		entry := traceFollow(entries.Index(i))
		term := t.number(entry, "term")
		if index++; t.has(entry, "index") && t.number(entry, "index") != index && len(t.doubts) == 0 {
			t.ask(fmt.Sprintf("The entry after index %d says that its index is %d. Is that field meant to differ? If not, it is a bug.",
				index-1, t.number(entry, "index")), entry.Type().Name()+".index", "none")
		}
		if len(runs) == 0 || runs[len(runs)-1][0] != term {
			runs = append(runs, [2]int64{term, 0})
		}
		runs[len(runs)-1][1]++
		command, position := t.find(entry, "command").of(entry), [2]int64{index, term}
		if command.IsValid() && !reflect.DeepEqual(t.commands[position], command.Interface()) {
			t.commands[position] = command.Interface()
			if text, ok := traceText(command.Interface()); ok {
				values[index] = text
			}
		}
	}
	message["entries"] = runs
	if len(runs) > 0 {
		message["values"] = values
		if t.logless {
			t.doubt("Your vote requests do not say where the log ends. Add LastLogIndex and LastLogTerm (Raft §5.4.1).")
		}
	}
	return index
}

func (t *tracer) describeReply(call *traceRPC, data []byte) traceEvent {
	if call.kind == "other" {
		return traceEvent{"type": "other", "name": call.method.Name + " reply"}
	}
	reply := t.decode(call.method.Type.In(2), data)
	message := traceEvent{"type": call.kind + "_reply", "re": call.request, "term": t.number(reply, "term")}
	// The paper's reply to a snapshot has only a term, so a flag there has no agreed meaning.
	if call.kind != "snapshot" {
		message["ok"] = t.holds(reply, "ok")
		if _, seen := t.unmet[call.kind]; message["ok"] == true {
			t.unmet[call.kind] = ""
		} else if key := reply.Type().Name() + ".ok"; !seen && traceNames[key] != "" {
			t.unmet[call.kind] = key
		}
	}
	if call.kind == "append" && message["ok"] == true && (t.has(reply, "match") || traceExceeds(reply, call.reach)) {
		message["match"] = t.index(reply, "match")
	}
	return message
}

// traceExceeds tells whether an unexplained field of a reply may confirm more than the request held.
func traceExceeds(reply reflect.Value, reach int64) bool {
	for _, leaf := range traceLeaves(reply.Type(), "", nil) {
		index, _ := traceInteger(leaf.of(reply))
		if strings.Contains(leaf.name, "Next") {
			index--
		}
		name := reply.Type().Name()
		if index > reach && !traceNoMatch.MatchString(leaf.name) && !strings.HasPrefix(traceNames[name+".ok"], leaf.name) {
			return traceNames[name+".match"] != "none"
		}
	}
	return false
}

// decode reads the bytes that travel, because the sender's own struct may change while it is sent.
func (t *tracer) decode(shape reflect.Type, data []byte) reflect.Value {
	value := reflect.New(shape)
	if err := gob.NewDecoder(bytes.NewReader(data)).DecodeValue(value); err != nil {
		t.doubt("%v cannot be decoded: %v. For a command of your own type, add to raft.go:\n"+
			"\tfunc init() { labgob.Register(TYPE{}) }", shape, err)
	}
	return traceFollow(value)
}

type traceKey struct {
	shape   reflect.Type
	meaning string
}

// A traceField is the place of one meaning in one struct.
type traceField struct {
	name     string
	kind     reflect.Kind
	path     []int // nil unless exactly one field fits
	equals   string
	shift    int64
	hasShift bool
	expected bool // some field has this meaning, or may have it
}

func (t *tracer) find(message reflect.Value, meaning string) *traceField {
	key := traceKey{message.Type(), meaning}
	if field := t.fields[key]; field != nil {
		return field
	}
	line, answered := traceNames[key.shape.Name()+"."+meaning]
	answer := traceAnswer.FindStringSubmatch(line)
	usual := regexp.MustCompile("(?i)^(" + traceMeanings[meaning].names + ")$")
	field, fits, hinted := traceField{}, 0, false
	for _, leaf := range traceLeaves(key.shape, "", nil) {
		joined := strings.NewReplacer(".", "", "_", "").Replace(leaf.name)
		if answer != nil && answer[1] == leaf.name || !answered && usual.MatchString(joined) {
			field, fits = leaf, fits+1
		}
		hint := traceHints[meaning]
		hinted = hinted || hint != nil && hint.MatchString(joined+":"+leaf.kind.String())
	}
	if fits != 1 {
		field = traceField{}
	} else if answer != nil {
		field.equals, field.hasShift = answer[2], answer[3] != ""
		field.shift, _ = strconv.ParseInt(answer[3]+answer[4], 10, 64) // 0 if there is none
	}
	field.expected = line != "none" && (answered || hinted || fits > 0)
	t.fields[key] = &field
	return &field
}

// traceLeaves lists the fields that gob sends. The limit on depth ends a type that contains itself.
func traceLeaves(shape reflect.Type, prefix string, path []int) (leaves []traceField) {
	for i := 0; shape.Kind() == reflect.Struct && i < shape.NumField() && len(path) < 4; i++ {
		field, path := shape.Field(i), append(path[:len(path):len(path)], i)
		switch inner := traceFollow(reflect.Zero(field.Type)).Type(); {
		case field.PkgPath != "":
		case inner.Kind() != reflect.Struct:
			leaves = append(leaves, traceField{name: prefix + field.Name, kind: inner.Kind(), path: path})
		case field.Anonymous:
			leaves = append(leaves, traceLeaves(inner, prefix, path)...)
		default:
			leaves = append(leaves, traceLeaves(inner, prefix+field.Name+".", path)...)
		}
	}
	return leaves
}

// traceFollow follows pointers. gob leaves out zeros, so nil stands for zero.
func traceFollow(value reflect.Value) reflect.Value {
	for value.Kind() == reflect.Ptr {
		if value.IsNil() {
			value = reflect.New(value.Type().Elem())
		}
		value = value.Elem()
	}
	return value
}

func (field *traceField) of(message reflect.Value) (value reflect.Value) {
	for _, i := range field.path {
		value = traceFollow(message.Field(i))
		message = value
	}
	return value
}

func (t *tracer) has(message reflect.Value, meaning string) bool {
	return t.find(message, meaning).expected
}

func (t *tracer) askField(message reflect.Value, meaning string) {
	name, about := message.Type().Name(), traceMeanings[meaning]
	var fields []string
	for _, leaf := range traceLeaves(message.Type(), "", nil) {
		fields = append(fields, fmt.Sprintf("%s (%v)", leaf.name, leaf.kind))
	}
	question := fmt.Sprintf("Which field of %s tells %s? It has %s.", name, about.what, strings.Join(fields, ", "))
	if about.form != "FIELD" {
		question += " VALUE is a number, true, false or a string's text, not a constant's name."
	}
	t.ask(question, name+"."+meaning, about.form)
}

func (t *tracer) askShift(message reflect.Value, meaning, reason string) {
	name, field := message.Type().Name(), t.find(message, meaning)
	if field.hasShift {
		return
	}
	t.ask(fmt.Sprintf("%s.%s %s. What must be added to it (+ 1, + 0, - 1), so that 0 means no entry and 1 the first?",
		name, field.name, reason), name+"."+meaning, field.name+" + NUMBER")
}

func traceInteger(value reflect.Value) (number int64, ok bool) {
	if kind := value.Kind(); kind >= reflect.Int && kind <= reflect.Int64 {
		return value.Int(), true
	} else if kind >= reflect.Uint && kind <= reflect.Uint64 {
		return int64(value.Uint()), true
	}
	return 0, false
}

// number reads a negative number as 0, the format's word for "none".
func (t *tracer) number(message reflect.Value, meaning string) int64 {
	field := t.find(message, meaning)
	number, ok := traceInteger(field.of(message))
	if !ok {
		t.askField(message, meaning)
	}
	if number += field.shift; number < 0 {
		return 0
	}
	return number
}

// index reads a number, and doubts it at any sign that the log does not begin at 1.
func (t *tracer) index(message reflect.Value, meaning string) int64 {
	field := t.find(message, meaning)
	t.shifted = t.shifted || field.shift != 0 && meaning != "commit" && meaning != "match"
	if index, ok := traceInteger(field.of(message)); ok && (index < 0 || t.shifted) {
		t.askShift(message, meaning, fmt.Sprint("is ", index))
	}
	return t.number(message, meaning)
}

func (t *tracer) holds(message reflect.Value, meaning string) (holds bool) {
	field := t.find(message, meaning)
	value := field.of(message)
	number, isNumber := traceInteger(value)
	for _, wanted := range strings.Split(field.equals, " or ") {
		if code, err := strconv.ParseInt(wanted, 10, 64); isNumber && err == nil {
			holds = holds || number == code
		} else if field.kind == reflect.Bool && (wanted == "" || wanted == "true" || wanted == "false") {
			holds = value.Bool() == (wanted != "false")
		} else if field.kind == reflect.String && wanted != "" {
			holds = holds || value.String() == strings.Trim(wanted, `"`)
		} else {
			t.askField(message, meaning)
		}
	}
	return holds
}

// traceText gives equal commands the same short text. JSON, unlike fmt, prints no addresses.
func traceText(command interface{}) (text string, ok bool) {
	data, err := json.Marshal(command)
	if len(data) > 24 {
		hash := sha256.Sum256(data)
		return fmt.Sprintf("%.10s…%x", data, hash[:6]), true
	}
	return string(data), err == nil && command != nil
}
