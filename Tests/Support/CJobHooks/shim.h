#pragma once

// The hooks of Swift's concurrency runtime. They are bound by the linker, because dlsym cannot find them when the
// runtime is linked statically.
extern void *_Nullable swift_task_enqueueGlobal_hook;
extern void *_Nullable swift_task_enqueueMainExecutor_hook;
extern void *_Nullable swift_task_enqueueGlobalWithDelay_hook;

static inline void *_Nonnull quloud_global_job_hook(void) { return &swift_task_enqueueGlobal_hook; }
static inline void *_Nonnull quloud_main_job_hook(void) { return &swift_task_enqueueMainExecutor_hook; }
static inline void *_Nonnull quloud_delayed_job_hook(void) { return &swift_task_enqueueGlobalWithDelay_hook; }
