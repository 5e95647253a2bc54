/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The file of a backup.
 */
#include "tools/replicatool/replicatool.h"

#define CRC_POLYNOMIAL	UINT64_C(0xc96c5795d7870f42)

uint64_t
backup_sum(uint64_t sum, const void *data, size_t len)
{
	static uint64_t table[256];

	for (unsigned int i = 0; i < 256 && table[255] == 0; i++) {
		table[i] = i;
		for (int bit = 0; bit < 8; bit++)
			table[i] = table[i] >> 1 ^ (table[i] & 1) * CRC_POLYNOMIAL;
	}
	sum = ~sum;
	for (const uint8_t *at = data; len > 0; len--)
		sum = table[(sum ^ *at++) & 0xff] ^ sum >> 8;
	return ~sum;
}

bool
backup_head_read(struct backup *backup, const uint8_t *file, size_t len)
{
	if (len < sizeof *backup + sizeof(uint64_t))
		return false;
	memcpy(backup, file, sizeof *backup);
	operator_words_copy(&backup->words, file, sizeof backup->words);
	return backup->words.format == BACKUP_FORMAT && backup->name[REPLICA_NAME_MAX] == '\0';
}

const char *
backup_check(struct backup *backup, const uint8_t *file, size_t len)
{
	uint64_t sum;

	if (!backup_head_read(backup, file, len))
		return "is not a backup in a format that this version knows. For a file from the "
		    "directory of a replica, use salvage";
	len -= sizeof sum;
	if (backup->words.bytes != len - sizeof *backup)
		return "is damaged: it does not have the size with which it was saved";
	operator_words_copy(&sum, file + len, sizeof sum);
	return sum == backup_sum(0, file, len) ? nullptr : "is damaged: its checksum is wrong";
}
