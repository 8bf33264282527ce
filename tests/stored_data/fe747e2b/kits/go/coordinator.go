// Coordinator's kit for Go 1.19 and later. It implements version 1 of the wire protocol.
//
// Embed Process in a struct for each role and pass the roles to Serve. The kit redirects os.Stdout
// to standard error, because standard output carries the replies.

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"reflect"
	"runtime"
	"sort"
)

const maxSourceBytes = 64 * 1024

var replies = func() *os.File {
	stdout := os.Stdout
	os.Stdout = os.Stderr
	return stdout
}()

// Body is a message or a log record: its "type" and any other fields.
type Body map[string]any

// Type returns the type of the message or record.
func (b Body) Type() string { return b["type"].(string) }

// Get decodes a field into the value that target points to. It panics if the types do not match.
func (b Body) Get(field string, target any) { check(json.Unmarshal(marshal(b[field]), target)) }

// Set is a sorted set of strings. The zero value is empty.
type Set []string

// Has reports whether name is in the set.
func (s Set) Has(name string) bool { return len(s.Without(name)) < len(s.Without()) }

// With returns a copy of the set that includes names.
func (s Set) With(names ...string) Set {
	all := append(s.Without(names...), names...)
	sort.Strings(all)
	return all.Without()
}

// Without returns a copy of the set that excludes names.
func (s Set) Without(names ...string) Set {
	rest, seen := Set{}, map[string]bool{}
	for _, name := range names {
		seen[name] = true
	}
	for _, name := range s {
		if !seen[name] {
			rest, seen[name] = append(rest, name), true
		}
	}
	return rest
}

// MarshalJSON writes the set in its wire format.
func (s Set) MarshalJSON() ([]byte, error) { return json.Marshal(object{"$set": []string(s.With())}) }

// UnmarshalJSON reads the set from its wire format.
func (s *Set) UnmarshalJSON(data []byte) error {
	var tagged map[string][]string
	err := json.Unmarshal(data, &tagged)
	*s = Set{}.With(tagged["$set"]...)
	return err
}

// Handlers is a pointer to a struct that embeds Process, which supplies handlers that do nothing.
// A role with timers also needs the method Awaits(timer string) []string, which returns the
// processes whose messages the timer waits for.
type Handlers interface {
	OnBoot(log []Body)
	OnStart()
	OnMessage(src string, body Body)
	OnFinished(work, outcome string, step int)
	OnTimeout(timer string, again bool)
	process() *Process
}

type awaiter interface{ Awaits(timer string) []string }

// Process is embedded in each role. The role's fields are its state, which is saved as JSON after a
// handler and lost in a crash. They must be exported.
type Process struct {
	// State is the current state. It starts as the role's Initial.
	State   string `json:"state"`
	request *request
	effects []object
}

func (p *Process) process() *Process { return p }

// OnBoot recovers from the log. It must have no effects if the log is empty.
func (*Process) OnBoot(log []Body) {}

// OnStart handles the start of the transaction. It is not called again after a crash.
func (*Process) OnStart() {}

// OnMessage handles a message from the process src.
func (*Process) OnMessage(src string, body Body) {}

// OnFinished handles the end of local work. The step is 0 outside a saga.
func (*Process) OnFinished(work, outcome string, step int) {}

// OnTimeout handles a timer. again is true if Rearm started it.
func (*Process) OnTimeout(timer string, again bool) {}

// Me returns the name of this process.
func (p *Process) Me() string { return p.request.Node }

// Nodes returns the processes of a role, such as "participant".
func (p *Process) Nodes(role string) Set { return Set{}.With(p.request.Nodes[role]...) }

// Script returns the operations of a store's transaction, such as {"r", "x"}.
func (p *Process) Script(transaction string) [][2]string { return p.request.Script[transaction] }

// Send sends a message to each of dest.
func (p *Process) Send(body Body, dest ...string) {
	for _, name := range dest {
		p.emit(object{"dest": name, "body": marshal(body)})
	}
}

// Resend sends a message that counts as a retransmission.
func (p *Process) Resend(body Body, dest ...string) {
	for _, name := range dest {
		p.emit(object{"dest": name, "body": marshal(body), "again": true})
	}
}

// Force writes a log record. Later effects happen only once it is on disk.
func (p *Process) Force(record Body) { p.emit(object{"force": marshal(record)}) }

// Append writes a log record that a crash may lose.
func (p *Process) Append(record Body) { p.emit(object{"append": marshal(record)}) }

// Perform starts the local work "prepare".
func (p *Process) Perform(work string) { p.emit(object{"perform": work}) }

// PerformStep starts a saga's local work: "step" or "compensate".
func (p *Process) PerformStep(work string, step int) { p.emit(object{"perform": work, "step": step}) }

// Arm starts a timer.
func (p *Process) Arm(timer string) { p.emit(object{"arm": timer}) }

// Rearm starts a timer for a retry, which waits longer.
func (p *Process) Rearm(timer string) { p.emit(object{"arm": timer, "again": true}) }

// Disarm stops a timer if it is running.
func (p *Process) Disarm(timer string) { p.emit(object{"disarm": timer}) }

// ReportRead reports that a transaction read the value that writer wrote. An empty writer means
// the initial value.
func (p *Process) ReportRead(transaction, key, writer string) {
	effect := object{"read": key, "transaction": transaction, "writer": nil}
	if writer != "" {
		effect["writer"] = writer
	}
	p.emit(effect)
}

// ReportWrite reports that a transaction wrote a key.
func (p *Process) ReportWrite(transaction, key string) {
	p.emit(object{"write": key, "transaction": transaction})
}

// ReportEnd reports that this shard ended a transaction with "commit" or "abort".
func (p *Process) ReportEnd(transaction, decision string) {
	p.emit(object{"end": decision, "transaction": transaction})
}

// ReportUndo reports that this shard lost a transaction's reads and writes in a crash.
func (p *Process) ReportUndo(transaction string) {
	p.emit(object{"undo": true, "transaction": transaction})
}

func (p *Process) emit(effect object) { p.effects = append(p.effects, withLine(effect)) }

// Role declares one kind of process.
type Role struct {
	// Type is a pointer to the role's struct, such as &Participant{}. Its value is not used.
	Type Handlers
	// Initial is the state before OnBoot.
	Initial string
	// States gives the meaning of each state, such as "in doubt, locks".
	States map[string]string
	// Timers gives the duration of each timer, in timeouts.
	Timers map[string]int
}

// Program declares a protocol.
type Program struct {
	Name string
	// Judge is "commit", "saga" or "store".
	Judge string
	Roles map[string]Role
	// Messages gives the phase of each message type.
	Messages map[string]string
	// Records gives the purpose of each log record type.
	Records map[string]string
}

type object = map[string]any

type request struct {
	Hello, ID  int
	Node, Role string
	Nodes      map[string][]string
	Script     map[string][][2]string
	State      json.RawMessage
	Input      struct {
		Boot                            []Body
		Body                            Body
		Src, Finished, Outcome, Timeout string
		Start, Again                    bool
		Step                            int
	}
}

// mainFile is the path of the file that called Serve.
var mainFile string

// Serve replies to Coordinator's requests until standard input closes.
func Serve(program Program) {
	log.SetFlags(0)
	_, mainFile, _, _ = runtime.Caller(1)
	greeting := greet(program)
	for in, out := json.NewDecoder(os.Stdin), json.NewEncoder(replies); ; {
		var request request
		if err := in.Decode(&request); errors.Is(err, io.EOF) {
			return
		} else if err != nil {
			log.Fatalf("cannot read a request: %v", err)
		}
		reply := greeting
		if request.Hello == 0 {
			reply = handle(program.Roles[request.Role], &request)
		}
		if err := out.Encode(reply); err != nil {
			log.Fatalf("cannot write a reply: %v", err)
		}
	}
}

func greet(program Program) object {
	roles, timers := object{}, map[string]int{}
	for name, role := range program.Roles {
		if _, ok := role.Type.(awaiter); !ok && len(role.Timers) > 0 {
			log.Fatalf("%T has timers but no Awaits(timer string) []string method; "+
				"add one that returns the processes whose messages the timer waits for", role.Type)
		}
		checkFields(reflect.TypeOf(role.Type), name, map[reflect.Type]bool{reflect.TypeOf(Process{}): true})
		roles[name] = role.States
		for timer, duration := range role.Timers {
			if other, ok := timers[timer]; ok && other != duration {
				log.Fatalf("the timer %q has two durations; rename it in one role", timer)
			}
			timers[timer] = duration
		}
	}
	greeting := object{"wire": 1, "name": program.Name, "judge": program.Judge, "roles": roles, "timers": timers}
	for key, types := range map[string]map[string]string{"messages": program.Messages, "records": program.Records} {
		if greeting[key] = types; types == nil {
			greeting[key] = object{}
		}
	}
	if text, err := os.ReadFile(mainFile); err == nil && len(text) <= maxSourceBytes {
		greeting["source"] = object{"name": filepath.Base(mainFile), "language": "go", "text": string(text)}
	}
	return greeting
}

// checkFields exits if a value of this type would not survive being saved as JSON.
func checkFields(kind reflect.Type, path string, seen map[reflect.Type]bool) {
	if seen[kind] {
		return
	}
	seen[kind] = true
	switch kind.Kind() {
	case reflect.Pointer, reflect.Slice, reflect.Array, reflect.Map:
		checkFields(kind.Elem(), path, seen)
	case reflect.Struct:
		for i := 0; i < kind.NumField(); i++ {
			field := kind.Field(i)
			if !field.IsExported() && !field.Anonymous {
				log.Fatalf("%s.%s is unexported, so it cannot be saved; capitalise its name", path, field.Name)
			}
			checkFields(field.Type, path+"."+field.Name, seen)
		}
	case reflect.Float32, reflect.Float64, reflect.Func, reflect.Chan:
		log.Fatalf("%s has the type %s, which cannot be saved; use bool, int, string, Set, a slice, a map or a struct", path, kind)
	}
}

func handle(role Role, request *request) (reply object) {
	reply = object{"id": request.ID}
	defer func() {
		if cause := recover(); cause != nil {
			withLine(reply)["error"] = fmt.Sprint("panic: ", cause)
		}
	}()
	handlers := reflect.New(reflect.TypeOf(role.Type).Elem()).Interface().(Handlers)
	process := handlers.process()
	*process = Process{State: role.Initial, request: request, effects: []object{}}
	check(json.Unmarshal(request.State, handlers))
	name, run := choose(handlers, request)
	method, _ := reflect.TypeOf(handlers).MethodByName(name)
	if file, line := runtime.FuncForPC(method.Func.Pointer()).FileLine(method.Func.Pointer()); file == mainFile {
		reply["line"] = line
	}
	run()
	is, state, effects, awaits := process.State, marshal(handlers), process.effects, object{}
	for timer := range role.Timers {
		awaits[timer] = append([]string{}, handlers.(awaiter).Awaits(timer)...)
	}
	reply["is"], reply["state"], reply["do"], reply["awaits"] = is, state, effects, awaits
	return reply
}

// choose returns the name of the request's handler and a function that calls it.
func choose(handlers Handlers, request *request) (string, func()) {
	switch input := request.Input; {
	case input.Boot != nil:
		return "OnBoot", func() { handlers.OnBoot(input.Boot) }
	case input.Start:
		return "OnStart", handlers.OnStart
	case input.Finished != "":
		return "OnFinished", func() { handlers.OnFinished(input.Finished, input.Outcome, input.Step) }
	case input.Timeout != "":
		return "OnTimeout", func() { handlers.OnTimeout(input.Timeout, input.Again) }
	default:
		return "OnMessage", func() { handlers.OnMessage(input.Src, input.Body) }
	}
}

// withLine adds the line of the innermost stack frame in the main file, up to the call of Serve.
func withLine(fields object) object {
	var stack [32]uintptr
	frames := runtime.CallersFrames(stack[:runtime.Callers(2, stack[:])])
	for frame, more := frames.Next(); more && frame.Function != "main.Serve"; frame, more = frames.Next() {
		if frame.File == mainFile {
			fields["line"] = frame.Line
			break
		}
	}
	return fields
}

func marshal(value any) json.RawMessage {
	data, err := json.Marshal(value)
	check(err)
	return data
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
