#!/bin/sh
# SPDX-License-Identifier: BSD-3-Clause
# Copyright (c) 2026 The cluster executive authors
#
# Runs the mutants of the file `sample`.  Only make knows how to build them.
exec make -s check-mutants-sample
