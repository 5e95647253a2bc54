# SPDX-License-Identifier: BSD-3-Clause
noinst_LTLIBRARIES += libseal.la
libseal_la_SOURCES =
libseal_la_SOURCES += exec/crypto/cipher.h exec/crypto/cipher_nss.c
libseal_la_SOURCES += exec/crypto/crypto.c exec/crypto/crypto.h
libseal_la_SOURCES += exec/crypto/random.c exec/crypto/random.h
libseal_la_SOURCES += exec/crypto/senders.c exec/crypto/senders.h
libseal_la_SOURCES += exec/crypto/siphash.c exec/crypto/siphash.h
libseal_la_CFLAGS = $(AM_CFLAGS) $(NSS_CFLAGS)
libseal_la_LIBADD = libbase.la $(NSS_LIBS)
