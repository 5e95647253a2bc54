# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
# shellcheck shell=bash disable=SC2034,SC2154
#
# Programs in Python that answer each line of their input with one line.
python=${PYTHON:-python3}
"$python" -c 'import ctypes, sys; sys.exit(sys.version_info < (3, 11))' 2> /dev/null ||
	skip_all "No recent Python with ctypes is installed."
export PYTHONPATH=$here/../../python PYTHONDONTWRITEBYTECODE=1 PYTHONUNBUFFERED=1
declare -A input output process

start()			# NAME ARGUMENT...: the last character of NAME is the node
{
	local name=$1 fd
	shift
	rm -f "$work/$name".{in,out}
	mkfifo "$work/$name".{in,out}
	client_exec "${name: -1}" "$python" "$@" < "$work/$name.in" > "$work/$name.out" \
	    2> "$work/$name.err" &
	process[$name]=$!
	pids+=("$!")
	disown "$!"
	exec {fd}> "$work/$name.in"
	input[$name]=$fd
	exec {fd}< "$work/$name.out"
	output[$name]=$fd
}

tell() { echo "$2" >&"${input[$1]}"; }
hear() { local limit_s; limit_choose 30; said=; read -r -t "$limit_s" said <&"${output[$1]}"; }
ask() { tell "$@" && hear "$1"; }

heard()			# NAME PATTERN
{
	hear "$1" && [[ $said =~ ^($2)$ ]] && return
	note "$1 said: $said"
	tail -n 5 "$work/$1.err" | sed 's/^/# /'
	return 1
}
says() { tell "$1" "$2" && heard "$1" "$3"; }
