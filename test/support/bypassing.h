/* SPDX-License-Identifier: BSD-3-Clause
 * Copyright (c) 2026 The cluster executive authors
 *
 * Connects a test program that allows the bypass.  Many also run with the libcpg of Corosync 3 or
 * of an earlier release, which refuse the flag.
 */
#ifndef TEST_SUPPORT_BYPASSING_H
#define TEST_SUPPORT_BYPASSING_H
#include <corosync/cpg.h>

static inline cs_error_t
bypassing_initialize(cpg_handle_t *ret_handle, cpg_model_v1_data_t model)
{
	cpg_model_data_t *data = (cpg_model_data_t *) &model;
	cs_error_t error;

	model.model = CPG_MODEL_V1;
	model.flags |= CPG_MODEL_V1_ALLOW_BYPASS;
	error = cpg_model_initialize(ret_handle, CPG_MODEL_V1, data, nullptr);
	if (error != CS_ERR_INVALID_PARAM)
		return error;
	model.flags ^= CPG_MODEL_V1_ALLOW_BYPASS;
	return cpg_model_initialize(ret_handle, CPG_MODEL_V1, data, nullptr);
}
#endif
