#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Checks that the failure detector is in time and makes no mistakes.  A detector that is too slow or
# too hasty must fail, or the check proves nothing.
set -u
detect=${SIM_DETECT:-test/sim/detect}
"$detect" --check || exit 1
for silence in 3000 100; do
	"$detect" --check --silence "$silence" > /dev/null
	status=$?
	if [ "$status" -ne 1 ]; then
		echo "not ok - a detector with a silence of $silence ms: status $status, not 1"
		exit 1
	fi
	echo "ok - a detector with a silence of $silence ms fails"
done
