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
	"regexp"
	"runtime"
	"sort"
	"strings"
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
// handler and lost in a crash. They must be exported. Fields that share a map, a slice or a pointer
// still share it in the next handler.
type Process struct {
	// State is the current state. It starts as the role's Initial.
	State   string `json:"state"`
	request *request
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
func (p *Process) Script(transaction string) [][2]string {
	return append([][2]string(nil), p.request.Script[transaction]...)
}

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

// emit stores effects in the request, so that a method with a value receiver does not lose them.
func (p *Process) emit(effect object) {
	p.request.effects = append(p.request.effects, withLine(effect))
}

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
	// Assume may have "reliable network" and "no crashes", whose faults the full check leaves out.
	Assume []string
	// Retriable lists the steps of a saga that are refused only finitely often.
	Retriable []int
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
	effects []object
}

// mainFile is the path of the file that called Serve.
var mainFile string

// Serve replies to Coordinator's requests until standard input closes.
func Serve(program Program) { program.serve("full") }

// ServeIgnoringRepeats is like Serve, and declares that OnBoot gives the same result if a record
// that equals a later one is left out.
func ServeIgnoringRepeats(program Program) { program.serve("ignores-repeats") }

func (program Program) serve(logKind string) {
	log.SetFlags(0)
	_, mainFile, _, _ = runtime.Caller(2)
	greeting := greet(program)
	greeting["log"] = logKind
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
	source, err := os.ReadFile(mainFile)
	for name, role := range program.Roles {
		role.checkMethods(string(source))
		role.checkNames(reflect.TypeOf(role.Type).Elem(), name, map[string]bool{})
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
	if len(program.Assume) > 0 {
		greeting["assume"] = program.Assume
	}
	if len(program.Retriable) > 0 {
		greeting["retriable"] = program.Retriable
	}
	if err == nil && len(source) <= maxSourceBytes {
		greeting["source"] = object{"name": filepath.Base(mainFile), "language": "go", "text": string(source)}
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

// checkNames exits if two fields have the same name in JSON, since only one of them would be saved.
func (role Role) checkNames(kind reflect.Type, path string, names map[string]bool) {
	for i := 0; i < kind.NumField(); i++ {
		field := kind.Field(i)
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		if name == "" && field.Anonymous && field.Type.Kind() == reflect.Struct {
			role.checkNames(field.Type, path, names)
			continue
		}
		if name == "" {
			name = field.Name
		}
		if field.IsExported() && name != "-" && names[name] {
			log.Fatalf("%s.%s is saved as %q, like another field; rename one of them", path, field.Name, name)
		}
		names[name] = true
	}
}

// checkMethods exits if a handler is misspelt or changes only a copy of its process. It reads the
// source, because reflection does not list unexported methods.
func (role Role) checkMethods(source string) {
	kind := reflect.TypeOf(role.Type).Elem()
	owners := []string{regexp.QuoteMeta(kind.Name())}
	for _, field := range reflect.VisibleFields(kind) {
		if field.Anonymous {
			owners = append(owners, field.Name)
		}
	}
	if field, _ := kind.FieldByName("State"); field.Tag != `json:"state"` && !strings.Contains(source, "Process.State") {
		log.Fatalf("%s.State hides the State of Process, which would never change; remove or rename it", kind.Name())
	}
	header := regexp.MustCompile(`(?m)^func \((?:(\w+) +)?(\*?)(` + strings.Join(owners, "|") + `)\) (\w+)\(`)
	for _, method := range header.FindAllStringSubmatch(source, -1) {
		receiver, isPointer, owner, name := method[1], method[2] != "", method[3], method[4]
		before, body, _ := strings.Cut(source, method[0])
		body = regexp.MustCompile(`(?m)^(}|func )`).Split(body, 2)[0]
		place := fmt.Sprintf("%s:%d: %s.%s", filepath.Base(mainFile), strings.Count(before, "\n")+1, owner, name)
		for _, handler := range []string{"OnBoot", "OnStart", "OnMessage", "OnFinished", "OnTimeout"} {
			if name == handler && !isPointer && receiver != "" && strings.Contains(body, receiver+".") {
				log.Fatalf("%s changes only a copy of the process; give it the receiver *%s", place, owner)
			}
			isUsed := strings.Contains(source, "."+name) || strings.Contains(source, owner+") "+handler+"(")
			if !isUsed && kitIsNear(strings.ToLower(strings.ReplaceAll(name, "_", "")), strings.ToLower(handler), 2) {
				log.Fatalf("%s is never called; rename it to %s, or remove it", place, handler)
			}
		}
	}
}

// kitIsNear reports whether at most so many insertions, deletions and replacements turn a into b.
// The kit shares its package with the program, so names that could collide have a prefix.
func kitIsNear(a, b string, edits int) bool {
	if a == "" || b == "" {
		return len(a)+len(b) <= edits
	}
	if a[0] == b[0] {
		return kitIsNear(a[1:], b[1:], edits)
	}
	return edits > 0 && (kitIsNear(a[1:], b, edits-1) || kitIsNear(a, b[1:], edits-1) || kitIsNear(a[1:], b[1:], edits-1))
}

// kitNotes records what encoding/json loses. The keys are paths, such as "Votes[p1]".
type kitNotes struct {
	// Shared gives the path of the value that a map, a slice or a pointer refers to.
	Shared map[string]string `json:"$shared,omitempty"`
	// Values holds skipped fields, ints in interfaces, and sets that are not sorted.
	Values map[string]json.RawMessage `json:"$values,omitempty"`
}

// kitWalk visits a value and then, unless visit returns false, its parts. visit may set the value.
func kitWalk(value reflect.Value, path string, tag reflect.StructTag, visit func(reflect.Value, string, reflect.StructTag) bool) {
	if len(path) > 1000 {
		panic(fmt.Sprintf("%.40s contains itself or is nested too deeply; flatten it", strings.TrimLeft(path, "*")))
	}
	if !visit(value, path, tag) {
		return
	}
	switch value.Kind() {
	case reflect.Pointer:
		if !value.IsNil() {
			kitWalk(value.Elem(), "*"+path, "", visit)
		}
	case reflect.Interface:
		if kind := value.Elem().Kind(); kind == reflect.Map || kind == reflect.Slice {
			item := reflect.New(value.Elem().Type()).Elem()
			item.Set(value.Elem())
			kitWalk(item, path+"()", "", visit)
			value.Set(item)
		}
	case reflect.Struct:
		for i := 0; i < value.NumField(); i++ {
			if field := value.Type().Field(i); field.IsExported() || (field.Anonymous && field.Type.Kind() == reflect.Struct) {
				kitWalk(value.Field(i), strings.TrimPrefix(path+"."+field.Name, "."), field.Tag, visit)
			}
		}
	case reflect.Slice, reflect.Array:
		for i := 0; i < value.Len(); i++ {
			kitWalk(value.Index(i), fmt.Sprintf("%s[%d]", path, i), "", visit)
		}
	case reflect.Map:
		keys := value.MapKeys()
		sort.Slice(keys, func(i, j int) bool { return fmt.Sprint(keys[i]) < fmt.Sprint(keys[j]) })
		for _, key := range keys {
			// The items of a map cannot be set in place.
			item := reflect.New(value.Type().Elem()).Elem()
			item.Set(value.MapIndex(key))
			kitWalk(item, fmt.Sprintf("%s[%v]", path, key), "", visit)
			value.SetMapIndex(key, item)
		}
	}
}

// save returns the fields of a process as JSON, with the notes that restore needs.
func (notes kitNotes) save(process Handlers) json.RawMessage {
	state := marshal(process)
	notes.Shared, notes.Values = map[string]string{}, map[string]json.RawMessage{}
	root := reflect.ValueOf(process).Elem()
	notes.findShared(root)
	body := "?"
	kitWalk(root, "", "", func(value reflect.Value, path string, tag reflect.StructTag) bool {
		if _, isShared := notes.Shared[path]; isShared || !value.CanInterface() {
			return !isShared
		}
		isEmpty := value.Kind() == reflect.Map && value.Len() == 0 && strings.Contains(tag.Get("json"), ",omitempty")
		if (tag.Get("json") == "-" || isEmpty) && !value.IsZero() {
			notes.Values[path] = marshal(value.Interface())
		}
		switch item := value.Interface().(type) {
		case Body:
			body = path + "[" // its fields are JSON values, to be read with Get
		case Set:
			if value.Kind() == reflect.Slice && len(item) > 1 && !reflect.DeepEqual(item, item.With()) {
				notes.Values[path] = marshal([]string(item))
			}
		}
		if value.Kind() == reflect.Interface && !strings.HasPrefix(path, body) {
			switch item := value.Interface().(type) {
			case nil, bool, string, float64, []any, map[string]any:
			case int:
				notes.Values[path] = marshal(item)
			default:
				panic(fmt.Sprintf("%s holds a %T in an interface, so its type cannot be saved; declare it with that type", path, item))
			}
		}
		return true
	})
	if len(notes.Shared)+len(notes.Values) == 0 {
		return state
	}
	return append(append(state[:len(state)-1], ','), marshal(notes)[1:]...)
}

// findShared notes each map, slice and pointer that refers to another part of the state.
func (notes kitNotes) findShared(root reflect.Value) {
	type address struct {
		kind    reflect.Type
		pointer uintptr
	}
	var values []reflect.Value
	var paths []string
	kitWalk(root, "", "", func(value reflect.Value, path string, _ reflect.StructTag) bool {
		values, paths = append(values, value), append(paths, path)
		return value.Type() != reflect.TypeOf(Process{})
	})
	// Prefer an owner that is not behind a pointer, then the longest slice.
	owners := map[address]int{}
	claim := func(place address, i int) {
		old, isOwned := owners[place]
		isLonger := isOwned && values[i].Kind() == reflect.Slice && place.kind.Kind() == reflect.Array && values[i].Len() > values[old].Len()
		if !isOwned || isLonger || strings.Count(paths[i], "*") < strings.Count(paths[old], "*") {
			owners[place] = i
		}
	}
	place := func(value reflect.Value, index int) address {
		return address{reflect.ArrayOf(0, value.Type()), value.Index(index).Addr().Pointer()}
	}
	for i, value := range values {
		claim(address{value.Type(), value.Addr().Pointer()}, i)
		if value.Kind() == reflect.Map && !value.IsNil() {
			claim(address{value.Type(), value.Pointer()}, i)
		}
		for index := 0; value.Kind() == reflect.Slice && index < value.Len(); index++ {
			claim(place(value, index), i)
		}
	}
	for i, value := range values {
		switch kind := value.Kind(); {
		case kind == reflect.Pointer && !value.IsNil() && value.Type().Elem().Size() > 0:
			if owner := paths[owners[address{value.Type().Elem(), value.Pointer()}]]; owner != "*"+paths[i] {
				notes.Shared[paths[i]] = "&" + owner
			}
		case kind == reflect.Map && !value.IsNil():
			if owner := owners[address{value.Type(), value.Pointer()}]; owner != i {
				notes.Shared[paths[i]] = paths[owner]
			}
		case kind == reflect.Slice && value.Len() > 0 && value.Type().Elem().Size() > 0:
			owner := owners[place(value, 0)]
			if owner != owners[place(value, value.Len()-1)] {
				panic(fmt.Sprintf("%s partly overlaps another slice, which cannot be saved; copy it", paths[i]))
			}
			if start := int((value.Pointer() - values[owner].Pointer()) / value.Type().Elem().Size()); owner != i {
				notes.Shared[paths[i]] = fmt.Sprintf("%s[%d:%d]", paths[owner], start, start+value.Len())
			}
		}
	}
}

// restore reverses save.
func (notes kitNotes) restore(process Handlers, state json.RawMessage) {
	check(json.Unmarshal(state, process))
	if !strings.Contains(string(state), `"$shared"`) && !strings.Contains(string(state), `"$values"`) {
		return
	}
	check(json.Unmarshal(state, &notes))
	root := reflect.ValueOf(process).Elem()
	kitWalk(root, "", "", func(value reflect.Value, path string, _ reflect.StructTag) bool {
		if saved, ok := notes.Values[path]; ok {
			target := reflect.New(value.Type())
			if value.Kind() == reflect.Interface && json.Unmarshal(saved, new(int)) == nil {
				target = reflect.ValueOf(new(int))
			} else if value.Type() == reflect.TypeOf(Set{}) && saved[0] == '[' {
				target = reflect.ValueOf(new([]string))
			}
			check(json.Unmarshal(saved, target.Interface()))
			value.Set(target.Elem())
		}
		return true
	})
	// Pointers come last, because they may point into a shared slice.
	for _, kind := range []reflect.Kind{reflect.Map, reflect.Slice, reflect.Pointer} {
		notes.share(root, kind)
	}
}

// share makes each shared value of one kind refer to its owner.
func (notes kitNotes) share(root reflect.Value, kind reflect.Kind) {
	values := map[string]reflect.Value{}
	kitWalk(root, "", "", func(value reflect.Value, path string, _ reflect.StructTag) bool {
		values[path] = value
		return true
	})
	kitWalk(root, "", "", func(value reflect.Value, path string, _ reflect.StructTag) bool {
		owner, isShared := notes.Shared[path]
		switch {
		case !isShared || value.Kind() != kind:
		case kind == reflect.Pointer:
			value.Set(values[owner[1:]].Addr())
		case kind == reflect.Slice:
			var start, end int
			bracket := strings.LastIndex(owner, "[")
			_, err := fmt.Sscanf(owner[bracket:], "[%d:%d]", &start, &end)
			check(err)
			value.Set(values[owner[:bracket]].Slice3(start, end, end))
		default:
			value.Set(values[owner])
		}
		return true
	})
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
	*process, request.effects = Process{State: role.Initial, request: request}, []object{}
	kitNotes{}.restore(handlers, request.State)
	name, run := choose(handlers, request)
	method, _ := reflect.TypeOf(handlers).MethodByName(name)
	if file, line := runtime.FuncForPC(method.Func.Pointer()).FileLine(method.Func.Pointer()); file == mainFile {
		reply["line"] = line
	}
	run()
	effects, awaits := request.effects, object{}
	for timer := range role.Timers {
		awaits[timer] = append([]string{}, handlers.(awaiter).Awaits(timer)...)
	}
	if len(request.effects) > len(effects) {
		reply["line"] = request.effects[len(effects)]["line"]
		reply["error"] = "Awaits must only return process names; move this effect to a handler"
		return reply
	}
	state := kitNotes{}.save(handlers)
	reply["is"], reply["state"], reply["do"], reply["awaits"] = process.State, state, effects, awaits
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
	for frame, more := frames.Next(); more && frame.Function != "main.Program.serve"; frame, more = frames.Next() {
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
