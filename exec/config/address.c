/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * An address as people write it: "[fd00::12]", "192.0.2.12/24".  What can be no address and no name
 * is refused here, because the daemon would wait for ever until it resolves.
 */
#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "exec/config/value.h"

#define V4_BITS		32u
#define V6_BITS		128u

/* A numeric address.  Returns its number of bits, 0: it is none. */
static unsigned int
address_parse(const char *text, uint8_t ret_bytes[16])
{
	char address[CONFIG_TEXT_MAX];

	if (inet_pton(AF_INET, text, ret_bytes) == 1)
		return V4_BITS;
	/* Behind '%' is the interface of a link-local address. */
	(void) snprintf(address, sizeof address, "%.*s", (int) strcspn(text, "%"), text);
	return inet_pton(AF_INET6, address, ret_bytes) == 1 ? V6_BITS : 0;
}

static bool
is_zero_from(const uint8_t *bytes, unsigned int from, unsigned int to)
{
	for (; from < to; from++) {
		if ((bytes[from / 8] >> (7 - from % 8) & 1) != 0)
			return false;
	}
	return true;
}

bool
config_address_is_wildcard(const char *text)
{
	uint8_t bytes[16];
	const unsigned int bits = address_parse(text, bytes);

	return bits > 0 && is_zero_from(bytes, 0, bits);
}

bool
config_address_is_no_host(const char *text)
{
	uint8_t bytes[16];
	const unsigned int bits = address_parse(text, bytes);

	if (bits == 0)
		return false;
	return is_zero_from(bytes, 0, bits) || bytes[0] == 0xff
	    || (bits == V4_BITS && bytes[0] >= 224 && bytes[0] < 240);
}

/* An address that the file does not give is not used. */
static bool
leaves_loopback(const char *text)
{
	uint8_t bytes[16];
	const unsigned int bits = address_parse(text, bytes);

	if (bits == 0)
		return text[0] != '\0' && strcasecmp(text, "localhost") != 0;
	return bits == V4_BITS ? bytes[0] != IN_LOOPBACKNET
	    : memcmp(bytes, &in6addr_loopback, sizeof bytes) != 0;
}

static bool
link_leaves_loopback(const struct config *config, uint32_t number)
{
	const struct config_link *link = &config->link[number];

	/* Broadcasts are received from each interface. */
	if (config->transport == CONFIG_TRANSPORT_UDP && link->broadcast != 0)
		return true;
	if (config->node_count == 0)
		return config_address_family(link->bind) == AF_UNSPEC
		    || leaves_loopback(link->bind);
	for (size_t i = 0; i < config->node_count; i++) {
		if (leaves_loopback(config->nodes[i].address[number]))
			return true;
	}
	return false;
}

bool
config_is_on_loopback(const struct config *config)
{
	for (uint32_t link = 0; link < CONFIG_LINKS_MAX; link++) {
		if (config_has_link(config, link) && link_leaves_loopback(config, link))
			return false;
	}
	return !config->verbs;
}

bool
config_address_is_archaic(const char *text)
{
	struct in_addr v4;

	return text[strspn(text, "0123456789.")] == '\0' && inet_pton(AF_INET, text, &v4) != 1
	    && inet_aton(text, &v4) != 0;
}

/* Could the resolver know it?  Also letters beyond ASCII, which it may translate. */
static bool
is_name(const char *text)
{
	bool letter = false;

	for (const char *c = text; *c != '\0'; c++) {
		bool digit = *c >= '0' && *c <= '9';
		bool other = (*c >= 'a' && *c <= 'z') || (*c >= 'A' && *c <= 'Z') || *c == '-'
		    || *c == '_' || (*c & 0x80) != 0;

		if (!digit && !other && *c != '.')
			return false;
		letter = letter || other;
	}
	return letter;
}

/* Cuts the length of the network's prefix off.  0, or -EINVAL with the reason. */
static int
prefix_cut(char *text, bool network, const char **ret_why)
{
	char *slash = strchr(text, '/');
	uint8_t bytes[16];
	unsigned int bits;
	uint64_t prefix;

	if (slash == nullptr)
		return 0;
	*slash = '\0';
	bits = address_parse(text, bytes);
	if (bits == 0 || config_number(slash + 1, &prefix) < 0 || prefix > bits)
		return -EINVAL;
	*ret_why = "the prefix length is not part of the address";
	if (network || prefix + 1 >= bits || !is_zero_from(bytes, (unsigned int) prefix, bits))
		return 0;
	*ret_why = " (this is the address of a network)";
	return -EINVAL;
}

int
config_address_read(char text[static CONFIG_TEXT_MAX], bool network, const char **ret_why)
{
	size_t len = strlen(text);
	struct in_addr v4;
	uint8_t bytes[16];

	*ret_why = nullptr;
	if (config_address_is_archaic(text) && inet_aton(text, &v4) != 0) {
		(void) inet_ntop(AF_INET, &v4, text, INET_ADDRSTRLEN);
		*ret_why = "a leading zero means an octal number, and missing numbers are zeros";
		return 0;
	}
	if (len > 2 && text[0] == '[' && text[len - 1] == ']') {
		memmove(text, text + 1, len - 2);
		text[len - 2] = '\0';
		if (address_parse(text, bytes) != V6_BITS)
			return -EINVAL;
		*ret_why = "the brackets are not part of the address";
		return 0;
	}
	if (prefix_cut(text, network, ret_why) < 0)
		return -EINVAL;
	if (address_parse(text, bytes) > 0 || is_name(text))
		return 0;
	if (strspn(text, "0123456789.") == strlen(text) && strchr(text, '.') != nullptr)
		*ret_why = " (four numbers from 0 to 255, without leading zeros)";
	len = strcspn(text, ":");
	if (len > 0 && text[len] != '\0' && strchr(text + len + 1, ':') == nullptr)
		*ret_why = " (set the port with a separate key, such as mcastport)";
	return -EINVAL;
}

int
config_address_family(const char *text)
{
	struct in_addr v4;

	if (strchr(text, ':') != nullptr)
		return AF_INET6;
	return inet_pton(AF_INET, text, &v4) == 1 ? AF_INET : AF_UNSPEC;
}

bool
config_family_excluded(const struct config *config, const char *text, char *why, size_t size)
{
	int family = config_address_family(text);
	bool v6 = family == AF_INET6;

	if (family == AF_UNSPEC || config->ip_version != (v6 ? CONFIG_IP_4 : CONFIG_IP_6))
		return false;
	(void) snprintf(why, size, "'%s' is an IPv%c address, but totem.ip_version at line %u is "
	    "ipv%c; allowed: an IPv%c address, or ip_version: ipv%s", text, v6 ? '6' : '4',
	    config_key_line(config, "totem", "ip_version"), v6 ? '4' : '6', v6 ? '4' : '6',
	    v6 ? "6-4" : "4-6");
	return true;
}
