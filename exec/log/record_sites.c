/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Each file of the flight recorder begins with a copy of this table.  Programs know the names of
 * the events and values, so these keep their meaning.  Where the names of a list would puzzle an
 * administrator, a second list "NAME.words" has the words for the sentences.  Some sentences are
 * those of the 1.x generation, which administrators and scripts know.
 */
#include <syslog.h>

#include "exec/log/record_sites.h"

#define TRACE	(LOG_DEBUG + 1)

#define EVENT(name, subsystem, level, text) \
	{ name, subsystem, CS_RECORD_KIND_EVENT, level, {}, text }
#define NAMES(name, text)	{ name, "", CS_RECORD_KIND_NAMES, 0, {}, text }

const struct cs_record_site record_sites[SITE_COUNT] = {
	[SITE_TEXT] = { "text", "", CS_RECORD_KIND_EVENT, 0, {}, "" },
	[SITE_LOG] = { "log", "", CS_RECORD_KIND_LOG, 0, {}, "" },
	[SITE_CLOCK] = { "clock", "MAIN", CS_RECORD_KIND_CLOCK, LOG_DEBUG, {},
	    "The system clock was set to {wall:u} ns since 1970, from {expected:u} ns" },

	[SITE_RING_STATE] = NAMES("ring_state", "IDLE|GATHER|COMMIT|RECOVERY|OPERATIONAL"),
	[SITE_CAUSE] = NAMES("cause", "no cause|start|token lost|port closed|silent|left|restarted|"
	    "excluded|a member gathers|merge|paused|commit failed|consensus|committed|recovered|"
	    "failed to receive|partitioned|by command|frame size|lossy|held up the ring"),
	[SITE_DROP] = NAMES("drop", "too short|another protocol|another version|another cluster|"
	    "unknown type|malformed|own frame|duplicate node id|unknown node|another ring|"
	    "outdated|duplicate|beyond the window|no use in this state|wrong checksum"),
	[SITE_TIMER] = NAMES("timer", "node list|token loss|token retransmission|token hold|"
	    "token request|join|commit|commit limit|failure detection|search for nodes|"
	    "probes of paths|late token|vote|fetching frames|bridges|health of members"),
	[SITE_CALL] = NAMES("call", "confchg|quorum|expire|sync_init|sync_process|sync_activate|"
	    "sync_abort|leave"),
	[SITE_CONFIGURATION_KIND] = NAMES("configuration_kind", "transitional|regular"),
	[SITE_CHANGE] = NAMES("change", "?|deleted|changed|?|added"),

	[SITE_STATE] = EVENT("state", "TOTEM", LOG_INFO, "entering {to:ring_state} state from "
	    "{from:ring_state}: {cause:cause}, node {node}"),
	[SITE_CONDEMNED] = EVENT("condemned", "TOTEM", LOG_NOTICE,
	    "Node {node} is excluded from the next ring: {cause:cause}"),
	[SITE_SUSPECTED] = EVENT("suspected", "TOTEM", LOG_INFO,
	    "Node {node} may have failed, and is being probed: {cause:cause}"),
	[SITE_TOKEN] = EVENT("token", "TOTEM", TRACE, "Received token {token:x}: the highest "
	    "sequence number is {seq:x}, and all members have the frames up to {aru:x}"),
	[SITE_SENT] = EVENT("sent", "TOTEM", TRACE,
	    "mcasted message added to pending queue|{messages:u}{from:x}{to:x}"),
	[SITE_RECEIVED] = EVENT("received", "TOTEM", TRACE,
	    "Received frame {seq:x} from node {node} with {bytes:u} bytes"),
	[SITE_DROPPED] = EVENT("dropped", "TOTEM", TRACE,
	    "Dropped a frame of type {type:u} from node {node}: {why:drop}"),
	[SITE_AGAIN] = EVENT("retransmitted", "TOTEM", LOG_DEBUG,
	    "Retransmitted frame {seq:x}, which node {node} had sent first"),
	[SITE_MISSING] = EVENT("missing", "TOTEM", LOG_DEBUG,
	    "Requested the retransmission of the missing frame {seq:x}"),
	[SITE_RELEASED] = EVENT("released", "TOTEM", TRACE,
	    "releasing messages up to and including {seq:x}"),
	[SITE_EXPIRED] = EVENT("timer", "TOTEM", TRACE, "The timer for {timer:timer} expired"),
	[SITE_FRAME_DELIVERED] = EVENT("frame_delivered", "TOTEM", TRACE,
	    "Delivering MCAST message with seq {seq:x} to pending delivery queue"),
	[SITE_DELIVERED] = EVENT("delivered", "TOTEM", TRACE,
	    "Delivering {from:x} to {to:x}|{messages:u}{bytes:u}"),
	[SITE_CONFIGURATION] = EVENT("configuration", "TOTEM", LOG_INFO, "The "
	    "{kind:configuration_kind} configuration of ring {node}.{ring:x} has {members:u} "
	    "members: {ids:s}"),
	[SITE_PATHS] = EVENT("paths", "TOTEM", LOG_INFO,
	    "Links to node {node}: {states:s}|{working:x}{links:x}"),
	[SITE_PATH_DOWN] = EVENT("path_down", "TOTEM", LOG_NOTICE,
	    "Link {link:u} to node {node} is down"),
	[SITE_PATH_UP] = EVENT("path_up", "TOTEM", LOG_NOTICE,
	    "Link {link:u} to node {node} works again"),
	[SITE_PATH_LOSSY] = EVENT("path_lossy", "TOTEM", LOG_NOTICE,
	    "Link {link:u} to node {node} loses {permille:u} of 1000 packets"),
	[SITE_PATH_SOUND] = EVENT("path_sound", "TOTEM", LOG_NOTICE,
	    "Link {link:u} to node {node} no longer loses packets"),
	[SITE_PATH_MTU] = EVENT("path_mtu", "TOTEM", LOG_NOTICE,
	    "Link {link:u} to node {node} carries packets of up to {bytes:u} bytes|{mtu:u}"),
	[SITE_PATH_BLOCKED] = EVENT("path_blocked", "TOTEM", LOG_WARNING,
	    "Link {link:u} to node {node} does not carry packets of {bytes:u} bytes"),
	[SITE_TERM] = EVENT("term", "TOTEM", LOG_DEBUG,
	    "The members continue with a new token (number {term:u}) after frame {seq:x}.  It "
	    "skips the unresponsive node {node} (0: it skips none)"),
	[SITE_RETURNED] = EVENT("returned", "TOTEM", LOG_DEBUG,
	    "Node {node} receives the token again, after the token skipped it for {time:t}"),

	[SITE_SYNC_BEGUN] = EVENT("sync_begun", "SYNC", LOG_DEBUG,
	    "Starting synchronization for ({engine:s})"),
	[SITE_SYNC_PROCESSED] = EVENT("sync_processed", "SYNC", LOG_DEBUG,
	    "Synchronizing ({engine:s})"),
	[SITE_SYNC_COMMITTED] = EVENT("sync_committed", "SYNC", LOG_DEBUG,
	    "Committing synchronization for ({engine:s})"),
	[SITE_SYNC_ABORTED] = EVENT("sync_aborted", "SYNC", LOG_DEBUG,
	    "Aborting synchronization for ({engine:s})"),
	[SITE_SYNC_COMPLETED] = EVENT("sync_completed", "SYNC", LOG_DEBUG,
	    "Synchronization barrier completed"),
	[SITE_ENGINE_CALLED] = EVENT("engine_called", "SERV", LOG_DEBUG,
	    "Called {call:call}() of service {service:u}"),
	[SITE_ENGINE_EVENT] = EVENT("engine", "SERV", LOG_DEBUG,
	    "Service {service:u} reports: {text:s} {a:u} {b:u}"),

	[SITE_CLIENT_OPENED] = EVENT("client_opened", "IPC", LOG_DEBUG,
	    "Process {pid:u} connected to service {service:u}"),
	[SITE_CLIENT_CLOSED] = EVENT("client_closed", "IPC", LOG_DEBUG,
	    "The connection of process {pid:u} to service {service:u} was closed"),
	[SITE_CLIENT_TURN] = EVENT("client_turn", "IPC", TRACE, "Read {requests:u} requests with "
	    "{bytes:u} bytes from process {pid:u} for service {service:u}; the process has been "
	    "sent {events:u} events so far"),
	[SITE_KEY] = EVENT("key", "CMAP", LOG_DEBUG, "The key {key:s} was {change:change}"),
	[SITE_KEY_OF_CLIENT] = EVENT("key", "CMAP", LOG_DEBUG,
	    "The key {key:s} was {change:change} by process {pid:u}"),

	[SITE_DOING_DELIVER] = EVENT("delivering", "SERV", LOG_DEBUG,
	    "deliver() of service {service:u} with the message of frame {seq:x}"),
	[SITE_DOING_CALL] = EVENT("calling", "SERV", LOG_DEBUG,
	    "{call:call}() of service {service:u}"),
	[SITE_DOING_REQUEST] = EVENT("answering", "SERV", LOG_DEBUG,
	    "a request to service {service:u} from process {pid:u}"),

	[SITE_CRASH] = EVENT("crash", "MAIN", LOG_CRIT,
	    "The daemon crashed with {name:s} (signal {signal:u}) at code address {code:x}, data "
	    "address {data:x}"),
	[SITE_CRASH_FRAME] = EVENT("crash_frame", "MAIN", LOG_CRIT,
	    "#{depth:u} {address:x} {place:s}"),

	[SITE_SEALING] = NAMES("sealing", "another key|another cipher|no encryption"),
	[SITE_NODE_NAME] = EVENT("node_name", "TOTEM", LOG_DEBUG,
	    "Node {node} has the name {name:s}"),
	[SITE_PAUSED] = EVENT("paused", "TOTEM", LOG_NOTICE,
	    "The daemon did not run for at least {least:t}, and at most {most:t}"),
	[SITE_STALLED] = EVENT("stalled", "TOTEM", LOG_INFO,
	    "Message delivery continues after an interruption of {time:t}"),
	[SITE_SILENT] = EVENT("silent", "TOTEM", LOG_INFO,
	    "Node {node} was unresponsive for {time:t} while the token was missing"),
	[SITE_UNHEARD] = EVENT("unheard", "TOTEM", LOG_NOTICE,
	    "No packet has arrived from node {node} for {time:t}, although the token circulates"),
	[SITE_HEARD] = EVENT("heard", "TOTEM", LOG_NOTICE,
	    "Packets from node {node} arrive again, or it is no longer a member"),
	[SITE_APART] = EVENT("apart", "TOTEM", LOG_INFO,
	    "No packet has arrived from the former member {node} for {time:t}"),
	[SITE_LOSING] = EVENT("losing", "TOTEM", LOG_NOTICE,
	    "Frames are being lost: this node requested {requests:u} retransmissions while it "
	    "received {frames:u} frames"),
	[SITE_LOSING_ENDED] = EVENT("losing_ended", "TOTEM", LOG_NOTICE,
	    "The packet loss has ended: almost no frames were lost in the last {time:t}"),
	[SITE_PATH_ANSWERS] = EVENT("path_answers", "TOTEM", LOG_INFO,
	    "Link {link:u} to node {node} answers probes again"),
	[SITE_STRANGER] = EVENT("stranger", "TOTEM", LOG_WARNING,
	    "Packets from the address of node {node} are ignored, because they use "
	    "{sealing:sealing}"),
	[SITE_QUORUM] = EVENT("quorum", "QUORUM", LOG_INFO,
	    "Quorate: {quorate:u} (1 is yes, 0 is no), with {votes:u} votes; quorum needs "
	    "{needed:u}"),
	[SITE_SLOWED] = EVENT("slowed", "IPC", LOG_NOTICE,
	    "All senders were throttled for {time:t}, because process {pid:u} did not read its "
	    "events"),
	[SITE_BYPASSED] = EVENT("bypassed", "TOTEM", LOG_INFO,
	    "The token skipped node {node} for {time:t}.  That node was unresponsive for up to "
	    "{silence:t} at a time"),
	[SITE_SICK] = EVENT("sick", "TOTEM", LOG_WARNING,
	    "Node {node} is degraded: its replies have been lost or late for {time:t}|{verdict:u}"),
	[SITE_SICK_ENDED] = EVENT("sick_ended", "TOTEM", LOG_NOTICE,
	    "Node {node} is no longer degraded: it has replied in time for {time:t}, or has left "
	    "the ring"),
	[SITE_BRIDGED] = EVENT("bridged", "TOTEM", LOG_WARNING,
	    "For {time:t}, frames have reached node {node} only through the relay node {bridge:u}"),
	[SITE_DIRECT] = EVENT("direct", "TOTEM", LOG_NOTICE,
	    "Frames have reached node {node} without a relay node for {time:t}"),
	[SITE_QUIET] = EVENT("quiet", "TOTEM", LOG_WARNING,
	    "Node {node} has been unresponsive for {time:t}; the failure timeout is {tolerance:t}"),
	[SITE_LAST_HEARD] = EVENT("last_heard", "TOTEM", LOG_INFO,
	    "Node {node} has left the ring.  Its last packet arrived {time:t} ago|{incarnation:u}"),
	[SITE_HEARD_AGAIN] = EVENT("heard_again", "TOTEM", LOG_INFO,
	    "Packets from the former member {node} arrive again after {time:t}"),
	[SITE_PAUSE_REASON] = NAMES("pause_reason", "unknown|the hypervisor|other processes|"
	    "the CPU limit of its cgroup|the freezer of its cgroup|paging|a stop signal|"
	    "a suspension of the machine"),
	[SITE_PAUSE_CAUSE] = EVENT("pause_cause", "MAIN", LOG_NOTICE,
	    "The cause of the pause of {least:t} was {cause:pause_reason}|{end:u}{evidence:t}"),
	[SITE_SAVED] = EVENT("saved", "MAIN", LOG_DEBUG,
	    "The incident history is being written to disk; the boot id is {boot:s}|{previous:u}"),
	[SITE_LEAVING] = EVENT("leaving", "MAIN", LOG_NOTICE,
	    "The daemon is stopping cleanly, as requested by {by:s}"),
	[SITE_WATCHDOG] = EVENT("watchdog", "MAIN", LOG_CRIT,
	    "The watchdog of systemd kills the daemon, which has been hanging for {time:t}"),
	[SITE_RESULT] = EVENT("result", "MAIN", LOG_CRIT,
	    "The daemon has exited, and systemd reports the result '{result:s}'"),
	[SITE_LAGGARD] = EVENT("laggard", "IPC", LOG_NOTICE,
	    "The client process {pid:u} reads its events too slowly|{disconnected:u}"),
	[SITE_STANDING_NAME] = NAMES("standing_name", "good|slow|sick"),
	[SITE_GRADE] = NAMES("grade", "prompt|slow|shaky|silent|lossy"),
	[SITE_STANDING_REASON] = NAMES("standing_reason", "its answers show it|the stall has ended|"
	    "the programs were served|it has joined|its delay is new|the fault may be ours|"
	    "a member has an earlier version|it has restarted|it returns from an exclusion"),
	[SITE_STANDING] = EVENT("standing", "TOTEM", LOG_DEBUG, "Node {node} now counts as "
	    "{standing:standing_name} (it {grade:grade}), because {reason:standing_reason}"),
	[SITE_LINK_CLOSED] = EVENT("link_closed", "TOTEM", LOG_NOTICE, "Link {link:u} is closed"),
	[SITE_EXCLUDED] = EVENT("excluded", "TOTEM", LOG_NOTICE, "Node {node} was excluded by the "
	    "rule '{rule:s}'.  Node {observer:u} detected the cause, which lasted {time:t} with a "
	    "limit of {limit:t}; the round trip was {round_trip:t}, and the packet loss "
	    "{loss:u} %"),
	[SITE_REFUSED] = EVENT("refused", "TOTEM", LOG_NOTICE, "Node {node} cannot join because "
	    "of the rule '{rule:s}'|{member:u}{remaining:t}{round_trip:t}{loss:u}{version:u}"),
	[SITE_REMOVED] = EVENT("removed", "TOTEM", LOG_NOTICE,
	    "Node {node} was removed from the node list"),
	[SITE_UPTIME] = EVENT("uptime", "TOTEM", LOG_DEBUG,
	    "Node {node} has joined, and its daemon has been running for {time:t}"),

	[SITE_CAUSE_WORDS] = NAMES("cause.words", "no cause|daemon start|token lost|port closed|"
	    "unresponsive|clean stop|daemon restarted|a member formed a ring without this node|"
	    "a member began a change|a node or partition can join|this daemon was paused|"
	    "new membership not confirmed|membership agreed|membership confirmed|"
	    "messages recovered|failed to receive|unreachable for another member|"
	    "requested by a command|frame too large for a path|heavy packet loss|degraded"),
	[SITE_DROP_WORDS] = NAMES("drop.words", "too short|another protocol|another version|"
	    "another cluster|unknown type|malformed|this node sent it itself|duplicate node id|"
	    "unknown node|another ring|outdated|duplicate|its sequence number is too far ahead|"
	    "not expected in the current ring state|wrong checksum"),
	[SITE_TIMER_WORDS] = NAMES("timer.words", "applying a changed node list|token loss|"
	    "token retransmission|token hold|token request|join|commit|commit limit|"
	    "failure detection|searching for other nodes|probing the network paths|a late token|"
	    "the vote on skipping an unresponsive member|requesting missed frames|"
	    "searching for relay nodes|probing degraded members"),
	[SITE_STANDING_WORDS] = NAMES("standing_name.words", "healthy|slow|degraded"),
	[SITE_GRADE_WORDS] = NAMES("grade.words", "replies promptly|replies late|"
	    "loses some packets|does not reply|has heavy packet loss"),
	[SITE_STANDING_REASON_WORDS] = NAMES("standing_reason.words", "its replies show that|"
	    "message delivery has resumed|the token circulates again|it has just joined|"
	    "its latency has just risen|this node may be the faulty one|"
	    "a member runs an earlier release|it has restarted|it returns from an exclusion"),
};
