# SPDX-License-Identifier: BSD-3-Clause
# Tests of the daemon's parts.
if HAVE_CHECK
daemon_tests = test/unit/test_config test/unit/test_sync test/unit/test_core test/unit/test_process \
	test/unit/test_shell_lists test/unit/test_shell_log test/unit/test_last_words \
	test/unit/test_local test/unit/test_log test/unit/test_store
check_PROGRAMS += $(daemon_tests)
TESTS += $(daemon_tests)
test_unit_test_config_SOURCES = test/unit/test_config.c
test_unit_test_config_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_config_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_sync_SOURCES = test/unit/test_sync.c
test_unit_test_sync_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_sync_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_core_SOURCES = test/unit/test_core.c
test_unit_test_core_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_core_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_local_SOURCES = test/unit/test_local.c
test_unit_test_local_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_local_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_process_SOURCES = test/unit/test_process.c exec/lastword/last_words.c \
	exec/daemon/process.c exec/log/recorder_crash.c exec/os/memory.c
test_unit_test_process_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_process_LDADD = libcore.la libnet.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_shell_lists_SOURCES = test/unit/test_shell_lists.c exec/ring/shell_lists.c
test_unit_test_shell_lists_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_shell_lists_LDADD = libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_shell_log_SOURCES = test/unit/test_shell_log.c exec/ring/shell_log.c
test_unit_test_shell_log_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_shell_log_LDADD = libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_log_SOURCES = test/unit/test_log.c exec/log/log.c exec/log/log_target.c
test_unit_test_log_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_log_LDADD = libcore.la libbase.la $(QB_LIBS) $(CHECK_LIBS)
test_unit_test_last_words_SOURCES = test/unit/test_last_words.c exec/lastword/last_words.c
test_unit_test_last_words_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS) -UCS_PROGRAMDIR -DCS_PROGRAMDIR='"."'
test_unit_test_last_words_LDADD = libbase.la $(CHECK_LIBS)

daemon_tests += test/unit/test_config_parse test/unit/test_config_values
test_unit_test_config_parse_SOURCES = test/unit/test_config_parse.c
test_unit_test_config_parse_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_config_parse_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_config_values_SOURCES = test/unit/test_config_values.c
test_unit_test_config_values_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_config_values_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
daemon_tests += test/unit/test_config_styles
test_unit_test_config_styles_SOURCES = test/unit/test_config_styles.c
test_unit_test_config_styles_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_config_styles_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
daemon_tests += test/unit/test_config_keys
test_unit_test_config_keys_SOURCES = test/unit/test_config_keys.c
test_unit_test_config_keys_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_config_keys_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
daemon_tests += test/unit/test_nodes
test_unit_test_nodes_SOURCES = test/unit/test_nodes.c exec/address/start_nodes.c
test_unit_test_nodes_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS) $(QB_CFLAGS)
test_unit_test_nodes_LDADD = libcore.la libtotem.la libnet.la libbase.la $(CHECK_LIBS)
daemon_tests += test/unit/test_shell_nodes
test_unit_test_shell_nodes_SOURCES = test/unit/test_shell_nodes.c exec/ring/shell_nodes.c
test_unit_test_shell_nodes_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS) $(QB_CFLAGS)
test_unit_test_shell_nodes_LDADD = libtotem.la libnet.la libbase.la $(CHECK_LIBS)
test_unit_test_store_SOURCES = test/unit/test_store.c
test_unit_test_store_CFLAGS = $(AM_CFLAGS) $(CHECK_CFLAGS)
test_unit_test_store_LDADD = libcore.la libbase.la $(CHECK_LIBS)
endif

# Tests of the daemon as users see it.
TESTS += test/unit/test_daemon.sh
EXTRA_DIST += test/unit/test_daemon.sh $(stock_files)
stock_files = test/unit/stock/guide-links.conf test/unit/stock/sections-first.conf \
	test/unit/stock/sections-sealed.conf test/unit/stock/wizard-device.conf \
	test/unit/stock/wizard-group.conf \
	test/unit/stock/knet.conf test/unit/stock/rrp.conf test/unit/stock/rrp-udp.conf \
	test/unit/stock/secauth.conf test/unit/stock/tool.conf test/unit/stock/tool-plain.conf \
	test/unit/stock/udpu.conf

# Tests of configuration files as people write them.
TESTS += test/unit/test_conf.sh
EXTRA_DIST += test/unit/test_conf.sh test/unit/conf

TESTS += test/unit/test_unit_file.sh
EXTRA_DIST += test/unit/test_unit_file.sh test/unit/unit_command.sh
