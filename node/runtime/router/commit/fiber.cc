// Switches stacks, and tells the sanitizers of it.
#include "node/runtime/router/commit/fiber.h"

#include <sys/mman.h>

#include <utility>

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/asan_interface.h>
#define IF_ASAN(call) call
#else
#define IF_ASAN(call)
#endif
#ifdef __SANITIZE_THREAD__
#include <sanitizer/tsan_interface.h>
#define IF_TSAN(call) call
#else
#define IF_TSAN(call)
#endif

namespace guccho::runtime {

namespace {

// As a thread's stack. Only the pages that are used take memory.
constexpr size_t kFiberStackBytes = size_t{8} << 20;
constexpr size_t kFiberGuardBytes = size_t{64} << 10;

thread_local Fiber* resumed_fiber = nullptr;

}  // namespace

Fiber::Fiber(std::function<void()> body) : body_(std::move(body)) {
  void* stack = mmap(nullptr, kFiberStackBytes, PROT_READ | PROT_WRITE,
                     MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_STACK, -1, 0);
  if (stack == MAP_FAILED) return;
  stack_ = stack;
  madvise(stack_, kFiberStackBytes, MADV_NOHUGEPAGE);
  mprotect(stack_, kFiberGuardBytes, PROT_NONE);
  getcontext(&own_);
  own_.uc_stack = {.ss_sp = stack_, .ss_flags = 0, .ss_size = kFiberStackBytes};
  makecontext(&own_, enter, 0);
  IF_TSAN(own_state_ = __tsan_create_fiber(0));
}

Fiber::~Fiber() {
  if (stack_ == nullptr) return;
  IF_TSAN(__tsan_destroy_fiber(own_state_));
  IF_ASAN(__asan_unpoison_memory_region(stack_, kFiberStackBytes));
  munmap(stack_, kFiberStackBytes);
}

void Fiber::enter() {
  Fiber& self = *resumed_fiber;
  IF_ASAN(__sanitizer_finish_switch_fiber(nullptr, &self.caller_stack_, &self.caller_stack_bytes_));
  for (;;) {
    self.body_();
    self.suspend();
  }
}

void Fiber::resume() {
  resumed_fiber = this;
  IF_ASAN(__sanitizer_start_switch_fiber(&caller_state_, stack_, kFiberStackBytes));
  IF_TSAN(caller_state_ = __tsan_get_current_fiber());
  IF_TSAN(__tsan_switch_to_fiber(own_state_, 0));
  swapcontext(&caller_, &own_);
  IF_ASAN(__sanitizer_finish_switch_fiber(caller_state_, nullptr, nullptr));
}

void Fiber::suspend() {
  IF_ASAN(__sanitizer_start_switch_fiber(&own_state_, caller_stack_, caller_stack_bytes_));
  IF_TSAN(__tsan_switch_to_fiber(caller_state_, 0));
  swapcontext(&own_, &caller_);
  IF_ASAN(__sanitizer_finish_switch_fiber(own_state_, &caller_stack_, &caller_stack_bytes_));
}

}  // namespace guccho::runtime
