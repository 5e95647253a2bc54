# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Guests in QEMU with the distribution's kernel.  The processor is emulated, so no virtualisation
# and no hardware is needed.  A guest runs the programs of the host, from the paths that they have
# there.
guest_here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$guest_here/kernel.bash"
. "$guest_here/../support/check.sh"

# Copies modules, and those that they depend on.  A module without a file is a part of the kernel.
guest_modules_copy()		# FROM TO MODULE...
{
	local from=$1 to=$2 module file copy needed
	shift 2
	for module; do
		file=$(find "$from" -name "${module//[-_]/[-_]}.ko*")
		copy=$to/$(basename "$file" .xz)
		[[ -n $file && ! -e $copy ]] || continue
		xz -dcf "$file" > "$copy" || return 1
		IFS=, read -ra needed < <(tr '\0' '\n' < "$copy" | sed -n 's/^depends=//p')
		guest_modules_copy "$from" "$to" "${needed[@]}" || return 1
	done
}

guest_files_make()		# KERNEL-PACKAGE "MODULE..." [PACKAGE...]
{
	local kernel=$1 version=${1#linux-image-} modules package
	read -ra modules <<< "$2"
	shift 2
	cd "$guest_cache" && chmod 1777 . && apt-get -q download "$kernel" "$@" || return 1
	for package; do
		dpkg-deb -x "$package"_*.deb root || return 1
	done
	dpkg-deb -x "$kernel"_*.deb linux &&
		kernel_unpack linux/boot/vmlinuz-* > kernel &&
		mkdir -p initramfs/{bin,dev,proc,sys,"lib/modules/$version"} &&
		guest_modules_copy linux "initramfs/lib/modules/$version" "${modules[@]}" &&
		printf '%s\n' "${modules[@]}" > initramfs/modules &&
		cp "$(command -v busybox)" initramfs/bin/busybox &&
		busybox depmod -b initramfs "$version" &&
		rm -rf linux ./*.deb
}

# Makes the files of one kind of guests once, and keeps them in $guest_cache.  The guests load the
# modules in this order.  The packages are unpacked in $guest_cache/root.
guest_prepare()			# NAME "MODULE..." [PACKAGE...]
{
	local package
	guest_cache=${CLUSTER_GUESTS:-/var/cache/cluster-executive}/$1
	[ "$(uname -m)" = x86_64 ] || skip_all "The guest needs another processor." "$(uname -m)"
	for package in qemu-system-x86_64 busybox apt-get dpkg-deb; do
		command -v $package > /dev/null || skip_all "The program $package is missing."
	done
	ldd "$(command -v busybox)" > /dev/null 2>&1 && skip_all "The busybox is not static."
	package=$(kernel_package linux-image-amd64)
	[ -n "$package" ] || skip_all "apt knows no kernel for the guest."
	set -- "$package" "virtio_pci 9pnet_virtio 9p overlay $2" "${@:3}"
	[ "$(cat "$guest_cache/stamp" 2> /dev/null)" != "$*" ] || return 0
	rm -rf "$guest_cache"
	mkdir -p "$guest_cache" || skip_all "The guest's files cannot be stored." "$guest_cache"
	(guest_files_make "$@") > "$guest_cache/log" 2>&1 ||
		skip_all "The kernel cannot be downloaded." "$(tail -n 1 "$guest_cache/log")"
	echo "$*" > "$guest_cache/stamp"
}

# Sets the array guest_qemu to the command line of a guest that runs COMMAND and then ends.  The
# output goes to DIRECTORY/result, and that of the kernel to DIRECTORY/console.
guest_define()			# DIRECTORY MEGABYTES COMMAND...
{
	local work=$1 memory=$2
	shift 2
	install -m 755 "$guest_here/init" "$work/init"
	printf 'cd %q || exit\n' "$PWD" > "$work/command"
	printf '%q ' "$@" >> "$work/command"
	{
		(cd "$guest_cache/initramfs" && find . | busybox cpio -o -H newc)
		(cd "$work" && printf 'init\ncommand\n' | busybox cpio -o -H newc)
	} > "$work/files" 2> "$work/log"
	: > "$work/result"
	guest_qemu=(qemu-system-x86_64 -M "pc,usb=off" -cpu max
	    -accel "tcg,thread=multi" -m "$memory" -smp "${GUEST_PROCESSORS:-2}"
	    -nodefaults -no-user-config -display none -no-reboot
	    -kernel "$guest_cache/kernel" -initrd "$work/files" -append
	    "console=ttyS0 quiet panic=-1 mitigations=off nokaslr tsc=reliable no_timer_check"
	    -serial "file:$work/console" -serial "file:$work/result"
	    -fsdev "local,id=host,path=/,security_model=none,readonly=on,multidevs=remap"
	    -device "virtio-9p-pci,fsdev=host,mount_tag=host")
}

# Runs a command in a guest, prints its output, and returns its status.
guest_run()			# MEGABYTES SECONDS COMMAND...
{
	local work status
	work=$(mktemp -d) || return 1
	guest_define "$work" "$1" "${@:3}"
	timeout -k 5 "$2" "${guest_qemu[@]}" < /dev/null &
	tail -n +1 -f --pid=$! "$work/result" | sed -u 's/\r$//; /^status [0-9]*$/d'
	wait $!
	status=$(sed -n 's/^status \([0-9]*\).*/\1/p' "$work/result" | tail -n 1)
	[ -n "$status" ] || {
		echo "The guest did not end by itself.  The end of its console:"
		tail -n 20 "$work/console"
		status=99
	}
	rm -rf "$work"
	return "$status"
}
