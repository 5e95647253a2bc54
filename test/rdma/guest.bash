# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# A guest in QEMU whose kernel has soft-RoCE.  The processor is emulated, so no virtualisation and
# no hardware is needed.  The guest runs the programs of the host, from the paths that they have
# there.
guest_cache=${CLUSTER_GUESTS:-/var/cache/cluster-executive/rdma}
guest_modules="drivers/infiniband drivers/virtio drivers/net/veth.ko net crypto lib arch fs/9p
	fs/netfs fs/fscache fs/overlayfs fs/configfs"

guest_skip()			# REASON [DETAIL]
{
	[ -z "${2-}" ] || echo "# $2"
	echo "1..0 # SKIP $1"
	exit 77
}

guest_files_make()		# PACKAGE DIRECTORY
{
	local package=$1 directory=$2 part parts=() version
	cd "$directory" && chmod 1777 . && apt-get -q download "$package" || return 1
	for part in $guest_modules; do
		parts+=("./lib/modules/*/kernel/$part*")
	done
	dpkg-deb --fsys-tarfile "$package"_*.deb | tar -x --wildcards './boot/vmlinuz-*' \
	    './lib/modules/*/modules.builtin*' './lib/modules/*/modules.order' "${parts[@]}" ||
		return 1
	kernel_unpack boot/vmlinuz-* > kernel || return 1
	mkdir -p initramfs/{bin,dev,proc,sys,lib} && mv lib/modules initramfs/lib/ || return 1
	cp "$(command -v busybox)" initramfs/bin/busybox || return 1
	version=$(ls initramfs/lib/modules)
	busybox depmod -b initramfs "$version" || return 1
	rm -rf boot lib ./*.deb
}

# Makes the kernel and its modules once, and keeps them.
guest_prepare()
{
	local package
	[ "$(uname -m)" = x86_64 ] || guest_skip "The guest needs another processor." "$(uname -m)"
	for package in qemu-system-x86_64 busybox apt-get dpkg-deb rdma; do
		command -v $package > /dev/null || guest_skip "The program $package is missing."
	done
	ldd "$(command -v busybox)" > /dev/null 2>&1 && guest_skip "The busybox is not static."
	package=$(kernel_package linux-image-amd64)
	[ -n "$package" ] || guest_skip "apt knows no kernel for the guest."
	[ "$(cat "$guest_cache/stamp" 2> /dev/null)" != "$package" ] || return 0
	rm -rf "$guest_cache"
	mkdir -p "$guest_cache" || guest_skip "The guest's files cannot be stored." "$guest_cache"
	(guest_files_make "$package" "$guest_cache") > "$guest_cache/log" 2>&1 ||
		guest_skip "The kernel cannot be downloaded." "$(tail -n 1 "$guest_cache/log")"
	echo "$package" > "$guest_cache/stamp"
}

# Runs a command in the guest, prints its output, and returns its status.
guest_run()			# MEGABYTES SECONDS COMMAND...
{
	local memory=$1 seconds=$2 work status
	shift 2
	work=$(mktemp -d) || return 1
	install -m 755 "$here/init" "$work/init"
	printf 'cd %q || exit\n' "$PWD" > "$work/command"
	printf '%q ' "$@" >> "$work/command"
	{
		(cd "$guest_cache/initramfs" && find . | busybox cpio -o -H newc)
		(cd "$work" && printf 'init\ncommand\n' | busybox cpio -o -H newc)
	} > "$work/files" 2> "$work/log"
	touch "$work/result"
	timeout -k 5 "$seconds" qemu-system-x86_64 -M pc,usb=off -cpu max \
	    -accel tcg,thread=multi -m "$memory" -smp "${GUEST_PROCESSORS:-2}" \
	    -nodefaults -no-user-config -display none -no-reboot \
	    -kernel "$guest_cache/kernel" -initrd "$work/files" \
	    -append "console=ttyS0 quiet panic=-1 mitigations=off nokaslr tsc=reliable \
	        no_timer_check" \
	    -serial "file:$work/console" -serial "file:$work/result" \
	    -fsdev local,id=host,path=/,security_model=none,readonly=on,multidevs=remap \
	    -device virtio-9p-pci,fsdev=host,mount_tag=host < /dev/null &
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
