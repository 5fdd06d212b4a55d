package redis

import (
	"cmp"
	_ "embed"
	"fmt"
	"slices"
	"strings"
	"time"
)

// infoText has every field of the real servers' INFO, because an application that misses one fails by no fault of its
// own. TestRealInfo checks the list.
//
//go:embed info.txt
var infoText string

// infoField is a line of INFO, with the value that it has unless the simulation knows better.
type infoField struct {
	name, value string
	later       bool // Redis has it after 7.0
	valkey      bool // Valkey has it, but Redis 7.0 does not
}

func (f infoField) in(v Version) bool {
	if f.name == "redis_mode" || f.name == "server_mode" { // Valkey 8 has renamed it
		return v.since(never, 800) == (f.name == "server_mode")
	}
	return !f.later && !f.valkey || either(v.valkey, f.valkey, f.later && v.since(702, never))
}

type infoSection struct {
	title  string
	fields []infoField
}

var infoSections = func() (sections []infoSection) {
	for line := range strings.SplitSeq(strings.TrimSpace(infoText), "\n") {
		if title, ok := strings.CutPrefix(line, "# "); ok {
			sections = append(sections, infoSection{title: title})
		} else if len(sections) > 0 {
			field, servers, _ := strings.Cut(line, "\t")
			name, value, _ := strings.Cut(field, ":")
			fields := &sections[len(sections)-1].fields
			*fields = append(*fields,
				infoField{name, value, strings.Contains(servers, "redis"), strings.Contains(servers, "valkey")})
		}
	}
	return sections
}()

// firstUptime is the age of a server when a run begins. Some locks distrust one that has just started.
const firstUptime = 24 * time.Hour

// life is the history of a server's process.
type life struct {
	began              int64 // Unix milliseconds
	restarts, commands int64
	evictions          int64
	calls              map[*command]int64

	replicationID, formerReplicationID string // empty until they change for the first time
	replicationIDs                     int    // how many the process has made
	formerEnd                          int64  // the offset of the first byte after the former history
	hasBacklog                         bool   // it has been a replica, or has had one
}

func (s *server) runID() string {
	name := ""
	if s.machine != nil {
		name = s.machine.address
	}
	return sha1Hex(fmt.Sprintln(name, s.life.restarts))
}

// replicationID names the history of the data. A replica has that of its primary.
func (s *server) replicationID() string { return cmp.Or(s.life.replicationID, sha1Hex(s.runID())) }

// changeReplicationID begins a new history, as a promotion does, and the first replica of a new process.
func (s *server) changeReplicationID(former string) {
	s.life.replicationIDs++
	s.life.replicationID = sha1Hex(fmt.Sprintln(s.runID(), s.life.replicationIDs))
	s.life.formerReplicationID, s.life.hasBacklog = former, true
	s.life.formerEnd = s.replication.offset + 1
}

func info(c *conn, args []string) {
	wants := func(name string) bool { return indexOf(args[1:], name) >= 0 }
	whole := []string{"default", "all", "everything"}
	for _, name := range args[1:] {
		is := func(s infoSection) bool { return strings.EqualFold(s.title, name) }
		if indexOf(whole, name) < 0 && !slices.ContainsFunc(infoSections, is) {
			c.server.unsupported(fmt.Sprintf("the section %.40q of INFO", name))
		}
	}
	s := c.server
	values := s.infoValues()
	values["loading"] = either(s.under(Loading), 1, 0)
	var sections []string
	for _, section := range infoSections {
		byDefault := (len(args) == 1 || wants("default")) && section.title != "Commandstats"
		if byDefault || wants(section.title) || wants("all") || wants("everything") {
			sections = append(sections, s.formatInfo(section, values))
		}
	}
	c.writeBulk(strings.Join(sections, "\r\n"))
}

func (s *server) formatInfo(section infoSection, values map[string]any) string {
	text := []byte("# " + section.title + "\r\n")
	switch section.title {
	case "Replication":
		text = append(text, s.replicationInfo()+s.replicaInfo()...)
	case "Commandstats":
		text = append(text, s.commandInfo()...)
	case "Keyspace":
		text = append(text, s.keyspaceInfo()...)
	}
	for _, f := range section.fields {
		if !f.in(s.config.version) {
			continue
		}
		if value, known := values[f.name]; known {
			f.value = fmt.Sprint(value)
		}
		text = append(append(append(append(text, f.name...), ':'), f.value...), "\r\n"...)
	}
	return string(text)
}

// infoValues are the fields that follow the simulation.
func (s *server) infoValues() map[string]any {
	v := s.config.version
	uptime := s.clock.millis/1000 - s.life.began/1000
	return map[string]any{
		"redis_version": v.asRedis().number(), "valkey_version": v.number(),
		"redis_mode": s.mode(), "server_mode": s.mode(), "cluster_enabled": either(s.shard == nil, 0, 1),
		"run_id": s.runID(), "tcp_port": portOfAll,
		"master_replid": s.replicationID(), "master_replid2": cmp.Or(s.life.formerReplicationID, strings.Repeat("0", 40)),
		"server_time_usec": s.clock.micros, "uptime_in_seconds": uptime, "uptime_in_days": uptime / (24 * 3600),
		"rdb_last_save_time": s.life.began / 1000, "connected_clients": len(s.conns), "blocked_clients": len(s.blocked),
		"total_connections_received": s.lastID, "total_commands_processed": s.life.commands,
		"second_repl_offset": either(s.life.formerReplicationID == "", -1, s.life.formerEnd),
		"evicted_keys":       s.life.evictions,
	}
}

func (s *server) commandInfo() string {
	var lines []string
	for cmd, calls := range s.life.calls { // order-free: the lines are sorted
		lines = append(lines, fmt.Sprintf(
			"cmdstat_%s:calls=%d,usec=0,usec_per_call=0.00,rejected_calls=0,failed_calls=0\r\n", cmd.name, calls))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func (s *server) keyspaceInfo() (text string) {
	for i, db := range s.dbs[:databases] {
		if db == nil {
			continue
		}
		keys, expiring, left := db.Keys(), int64(0), int64(0)
		for _, key := range keys {
			if deadline, expires := s.deadline(db, key); expires {
				expiring, left = expiring+1, left+max(deadline-s.clock.millis, 0)
			}
		}
		if len(keys) > 0 {
			text += fmt.Sprintf("db%d:keys=%d,expires=%d,avg_ttl=%d\r\n", i, len(keys), expiring, left/max(expiring, 1))
		}
	}
	return text
}

func (s *server) replicationInfo() string {
	r := s.replication
	switch {
	case r == nil:
		return "role:master\r\nconnected_slaves:0\r\n"
	case r.source != nil:
		link := "down"
		if r.source.synced {
			link = "up"
		}
		return fmt.Sprintf("role:slave\r\nmaster_host:%s\r\nmaster_port:%d\r\nmaster_link_status:%s\r\n"+
			"slave_repl_offset:%d\r\nslave_read_only:1\r\nconnected_slaves:0\r\n", r.source.address, portOfAll, link, r.offset)
	}
	text := fmt.Sprintf("role:master\r\nconnected_slaves:%d\r\n", len(r.copies))
	for i, replica := range r.copies {
		text += fmt.Sprintf("slave%d:ip=%s,port=%d,state=online,offset=%d,lag=0\r\n", i, replica.address, portOfAll,
			replica.heard)
	}
	return text + fmt.Sprintf("master_repl_offset:%d\r\n", r.offset)
}

// replicaInfo has the fields that depend on the role and that replicationInfo lacks.
func (s *server) replicaInfo() string {
	r := s.replication
	switch {
	case r == nil:
		return "master_repl_offset:0\r\n"
	case r.source == nil:
		return ""
	}
	text := fmt.Sprintf("master_last_io_seconds_ago:%d\r\nmaster_sync_in_progress:0\r\nslave_read_repl_offset:%d\r\n"+
		"slave_priority:100\r\nreplica_announced:1\r\nmaster_repl_offset:%[2]d\r\n",
		either(r.source.synced, 0, -1), r.offset)
	later := ""
	if v := s.config.version; v.valkey {
		later = "replicas_repl_buffer_size replicas_repl_buffer_peak"
	} else if v.since(702, never) {
		later = `replica_full_sync_buffer_size replica_full_sync_buffer_peak master_current_sync_attempts
			master_total_sync_attempts master_link_up_since_seconds master_client_io_thread total_disconnect_time_sec`
	}
	for name := range strings.FieldsSeq(later + either(r.source.synced, "", " master_link_down_since_seconds")) {
		text += name + ":0\r\n"
	}
	return text
}
