/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The functions of totem.h that take a core, as CALL(type, name, parameters, arguments).  The file
 * that includes this list defines CALL.  local.mk reads the names from it, too.
 */
CALL(void, totem_start, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(void, totem_leave, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(size_t, totem_last_words, (const struct totem *t, uint8_t frame[TOTEM_LAST_WORDS_BYTES]), (t,
    frame))
CALL(enum totem_drop, totem_datagram, (struct totem *t, uint64_t now_ns, const uint8_t *data,
    size_t len, uint32_t *ret_sender), (t, now_ns, data, len, ret_sender))
CALL(void, totem_settle, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(int, totem_submit_parts, (struct totem *t, uint64_t now_ns, enum totem_queue queue,
    enum totem_guarantee guarantee, const struct totem_part *parts, size_t count,
    uint64_t *ret_number), (t, now_ns, queue, guarantee, parts, count, ret_number))
CALL(void, totem_join, (struct totem *t, struct totem_output *output), (t, output))
CALL(void, totem_safe_ahead, (struct totem *t, uint32_t origin, void (*show)(void *argument,
    const void *head, size_t len), void *argument), (t, origin, show, argument))
CALL(uint64_t, totem_kept_until_ns, (const struct totem *t), (t))
CALL(size_t, totem_app_room, (const struct totem *t), (t))
CALL(size_t, totem_app_wanted, (const struct totem *t), (t))
CALL(void, totem_line_busy, (struct totem *t), (t))
CALL(void, totem_app_open, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(void, totem_gather, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(void, totem_brake, (struct totem *t, uint64_t now_ns, bool on), (t, now_ns, on))
CALL(void, totem_refused, (struct totem *t, uint64_t now_ns, uint32_t node_id, uint32_t link), (t,
    now_ns, node_id, link))
CALL(void, totem_reserved, (struct totem *t, uint64_t now_ns, uint64_t ring_seq), (t, now_ns,
    ring_seq))
CALL(void, totem_holders_stored, (struct totem *t, uint64_t now_ns, bool stored), (t, now_ns,
    stored))
CALL(void, totem_holders_left, (const struct totem *t, uint64_t now_ns,
    struct totem_holders *ret_list), (t, now_ns, ret_list))
CALL(void, totem_expire, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(uint64_t, totem_deadline, (const struct totem *t), (t))
CALL(bool, totem_output, (struct totem *t, struct totem_output *ret_output), (t, ret_output))
CALL(int, totem_reconfigure, (struct totem *t, uint64_t now_ns, const struct totem_timing *timing,
    const uint32_t *peers, size_t peer_count), (t, now_ns, timing, peers, peer_count))
CALL(void, totem_links_set, (struct totem *t, uint64_t now_ns, const struct totem_links *links), (t,
    now_ns, links))
CALL(void, totem_sealing_set, (struct totem *t, bool sealed, bool checksums), (t, sealed,
    checksums))
CALL(void, totem_spare_set, (struct totem *t, const uint32_t *node_ids, size_t count), (t, node_ids,
    count))
CALL(struct totem_bypass, totem_bypass, (const struct totem *t), (t))
CALL(void, totem_health_watch, (struct totem *t), (t))
CALL(struct totem_peer, totem_peer, (const struct totem *t, uint32_t node_id), (t, node_id))
CALL(void, totem_standing, (struct totem *t, uint64_t version, enum totem_quorum quorum), (t,
    version, quorum))
CALL(void, totem_votes_set, (struct totem *t, uint32_t expected_votes, const uint32_t *node_ids,
    const uint32_t *votes, size_t count), (t, expected_votes, node_ids, votes, count))
CALL(void, totem_probation_allow, (struct totem *t, bool is_allowed), (t, is_allowed))
CALL(bool, totem_probation_end, (struct totem *t, uint64_t now_ns), (t, now_ns))
CALL(void, totem_tie_set, (struct totem *t, uint32_t node_id), (t, node_id))
CALL(uint64_t, totem_newer_version, (const struct totem *t), (t))
CALL(uint64_t, totem_missed_version, (const struct totem *t), (t))
CALL(void, totem_outdated_override, (struct totem *t), (t))
CALL(uint64_t, totem_lease_ns, (const struct totem *t, uint32_t node_id), (t, node_id))
CALL(uint64_t, totem_promised_ns, (const struct totem *t), (t))
CALL(enum totem_state, totem_state, (const struct totem *t), (t))
CALL(const struct totem_stats *, totem_stats, (const struct totem *t), (t))
CALL(struct totem_ring_id, totem_ring, (const struct totem *t), (t))
CALL(const struct totem_member *, totem_members, (const struct totem *t, size_t *ret_count), (t,
    ret_count))
CALL(bool, totem_hears, (const struct totem *t, uint64_t now_ns, uint32_t node_id), (t, now_ns,
    node_id))
CALL(void, totem_round_trips_clear, (struct totem *t), (t))
CALL(struct totem_path, totem_path, (const struct totem *t, uint32_t node_id, uint32_t link), (t,
    node_id, link))
CALL(void, totem_paths_test, (struct totem *t), (t))
