# SPDX-License-Identifier: BSD-3-Clause
if HAVE_CHECK
check_PROGRAMS += test/unit/test_key_file
TESTS += test/unit/test_key_file
if HAVE_NSS
check_PROGRAMS += test/unit/test_crypto
TESTS += test/unit/test_crypto test/unit/test_crypto_fips.sh
endif
endif
test_unit_test_crypto_SOURCES = test/unit/test_crypto.c
test_unit_test_crypto_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_crypto_LDADD = libseal.la libbase.la $(CHECK_LIBS)
test_unit_test_key_file_SOURCES = test/unit/test_key_file.c exec/daemon/key_file.c
test_unit_test_key_file_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_key_file_LDADD = $(CHECK_LIBS)

TESTS += test/unit/test_keygen.sh
EXTRA_DIST += test/unit/test_crypto_fips.sh test/unit/test_keygen.sh
