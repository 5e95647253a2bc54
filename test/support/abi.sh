# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Shared by the tests of the libraries' binary interfaces, which include this file.
work=$(mktemp -d) || exit 99
trap 'rm -rf "$work"' EXIT
trap 'exit 99' HUP INT TERM
LC_ALL=C
export LC_ALL
failed=0

check()			# TEXT FILE-WANTED FILE-SEEN
{
	if cmp -s "$2" "$3"; then
		echo "ok - $1"
	else
		echo "not ok - $1"
		diff "$2" "$3" | sed 's/^/#  /'
		failed=$((failed + 1))
	fi
}

for tool in nm readelf; do
	command -v $tool > /dev/null || { echo "no $tool"; exit 77; }
done
