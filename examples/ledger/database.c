/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * The database.  It is derived from the replica's snapshot and log, which are the durable copy.  So
 * it is never synced, and a file from an earlier run is never opened.
 */
#include "database.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include <sqlite3.h>

#define DATABASE "ledger.db"
#define COPY "copy.db"
#define DIGEST_BYTES 16

/* In WAL mode, a reader keeps its state and does not block the writer.  The log grows
 * meanwhile, and shrinks to its limit afterwards. */
static const char schema[] =
    "PRAGMA synchronous = OFF;"
    "PRAGMA journal_mode = WAL;"
    "PRAGMA journal_size_limit = 8000000;"
    "CREATE TABLE IF NOT EXISTS accounts (name TEXT PRIMARY KEY, balance INTEGER) STRICT;"
    "CREATE TABLE IF NOT EXISTS deposits ("
    "  id TEXT PRIMARY KEY, account TEXT, amount INTEGER, retries INTEGER, memo TEXT) STRICT;"
    "CREATE TRIGGER IF NOT EXISTS credit AFTER INSERT ON deposits BEGIN"
    "  INSERT INTO accounts VALUES (new.account, new.amount)"
    "  ON CONFLICT DO UPDATE SET balance = balance + new.amount;"
    "END";

static sqlite3 *db;
static sqlite3_stmt *insert, *lookup;

static int
failure(sqlite3 *connection)
{
	fprintf(stderr, "ledger: SQLite: %s\n", sqlite3_errmsg(connection));
	return -1;
}

void
database_close(void)
{
	sqlite3_finalize(insert);
	sqlite3_finalize(lookup);
	sqlite3_close(db);
	insert = lookup = NULL;
	db = NULL;
}

/* A log that is left from the old database would corrupt the new one. */
static int
files_replace(const void *data, size_t len)
{
	static const char *const names[] = {
		DATABASE, DATABASE "-wal", DATABASE "-shm", DATABASE "-journal"
	};
	FILE *file;
	size_t written;

	for (size_t i = 0; i < sizeof names / sizeof names[0]; i++)
		if (unlink(names[i]) != 0 && errno != ENOENT)
			return -1;
	file = fopen(DATABASE, "w");
	if (file == NULL)
		return -1;
	written = fwrite(data, 1, len, file);
	return fclose(file) == 0 && written == len ? 0 : -1;
}

/* No view is pinned here, because the library calls restore() only when all are released. */
int
database_replace(const void *snapshot, size_t len)
{
	database_close();
	if (files_replace(snapshot, len) != 0) {
		perror("ledger: " DATABASE);
		return -1;
	}
	if (sqlite3_open(DATABASE, &db) != SQLITE_OK
	    || sqlite3_exec(db, schema, NULL, NULL, NULL) != SQLITE_OK
	    || sqlite3_prepare_v2(db, "INSERT INTO deposits VALUES (?, ?, ?, 0, ?)"
	    " ON CONFLICT DO UPDATE SET retries = retries + 1 RETURNING retries = 0",
	    -1, &insert, NULL) != SQLITE_OK
	    || sqlite3_prepare_v2(db, "SELECT coalesce(sum(balance), 0) FROM accounts"
	    " WHERE name = ?", -1, &lookup, NULL) != SQLITE_OK)
		return failure(db);
	return 0;
}

/* Runs a statement whose result is one number.  Without the last step, SQLite would commit it but
 * make no checkpoint, and the log would grow for ever. */
static int64_t
number_get(sqlite3_stmt *statement)
{
	int64_t number = -1;

	while (sqlite3_step(statement) == SQLITE_ROW)
		number = sqlite3_column_int64(statement, 0);
	return sqlite3_reset(statement) == SQLITE_OK ? number : failure(db);
}

int
database_deposit(const struct deposit *deposit)
{
	sqlite3_bind_text(insert, 1, deposit->id, -1, SQLITE_STATIC);
	sqlite3_bind_text(insert, 2, deposit->account, -1, SQLITE_STATIC);
	sqlite3_bind_int64(insert, 3, deposit->amount);
	sqlite3_bind_text(insert, 4, deposit->memo, -1, SQLITE_STATIC);
	return (int) number_get(insert);
}

int64_t
database_balance(const char *account)
{
	sqlite3_bind_text(lookup, 1, account, -1, SQLITE_STATIC);
	return number_get(lookup);
}

/* A view is a second connection in a read transaction.  BEGIN alone pins nothing: SQLite fixes the
 * state at the first read. */
void *
view_pin(void)
{
	sqlite3 *view;

	if (sqlite3_open_v2(DATABASE, &view, SQLITE_OPEN_READONLY, NULL) == SQLITE_OK
	    && sqlite3_exec(view, "BEGIN; SELECT count(*) FROM sqlite_schema", NULL, NULL, NULL)
	    == SQLITE_OK)
		return view;
	failure(view);
	view_release(view);
	return NULL;
}

void
view_release(void *view)
{
	sqlite3_close(view);
}

/* SQLite's backup needs a file with a name. */
static int
copy_make(sqlite3 *view)
{
	sqlite3_backup *backup = NULL;
	sqlite3 *copy;
	int step = SQLITE_ERROR, result;

	unlink(COPY);
	if (sqlite3_open(COPY, &copy) == SQLITE_OK
	    && sqlite3_exec(copy, "PRAGMA synchronous = OFF; PRAGMA journal_mode = OFF", NULL, NULL,
	    NULL) == SQLITE_OK)
		backup = sqlite3_backup_init(copy, "main", view, "main");
	if (backup != NULL)
		step = sqlite3_backup_step(backup, -1);
	sqlite3_backup_finish(backup);
	result = step == SQLITE_DONE ? 0 : failure(copy);
	sqlite3_close(copy);
	return result;
}

int
view_write(void *view, int fd)
{
	const int copy = copy_make(view) == 0 ? open(COPY, O_RDONLY | O_CLOEXEC) : -1;
	ssize_t sent;

	view_release(view);
	unlink(COPY);
	if (copy < 0)
		return -1;
	do
		sent = sendfile(fd, copy, NULL, 1 << 20);
	while (sent > 0);
	close(copy);
	return sent == 0 ? 0 : -1;
}

/* Adds a row to an FNV-1a hash. */
static int
row_hash(void *context, int count, char **values, char **names)
{
	uint64_t hash = *(uint64_t *) context;

	(void) names;
	for (int i = 0; i < count; i++) {
		const char *text = values[i] != NULL ? values[i] : "NULL";

		for (size_t at = 0, len = strlen(text); at <= len; at++)
			hash = (hash ^ (unsigned char) text[at]) * 0x100000001b3;
	}
	*(uint64_t *) context = hash;
	return 0;
}

/* The digest covers the rows in a fixed order.  The files of equal databases can differ. */
int
view_digest(void *view, void *digest)
{
	uint64_t hash = 0xcbf29ce484222325;
	int len = -1;

	if (sqlite3_exec(view, "SELECT name, balance FROM accounts ORDER BY name;"
	    "SELECT id, account, amount, retries, memo FROM deposits ORDER BY id",
	    row_hash, &hash, NULL) == SQLITE_OK)
		len = snprintf(digest, DIGEST_BYTES + 1, "%016llx", (unsigned long long) hash);
	view_release(view);
	return len;
}
