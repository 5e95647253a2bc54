# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# What the tests that start a kernel in QEMU share.

# A compressed kernel has its ELF image inside.  QEMU starts that directly, which saves the emulated
# unpacking.  The offsets are those of the Linux boot protocol.
kernel_unpack()			# FILE
{
	local sectors offset length
	sectors=$(od -An -tu1 -j 497 -N 1 "$1")
	read -r offset length < <(od -An -tu4 -j 584 -N 8 "$1")
	tail -c +$(((sectors + 1) * 512 + offset + 1)) "$1" | head -c $((length - 4)) > "$1.payload"
	case $(od -An -tx1 -N 2 "$1.payload") in
	" fd 37") xz -dc "$1.payload" ;;
	" 28 b5") zstd -dc "$1.payload" ;;
	" 1f 8b") gzip -dc "$1.payload" ;;
	" 02 21") lz4 -dc "$1.payload" ;;
	*) return 1 ;;
	esac
}

# Prints the package that META depends on now.
kernel_package()		# META
{
	apt-cache depends "$1" | sed -n 's/^ *Depends: *\(linux-image-[0-9].*\)/\1/p'
}
