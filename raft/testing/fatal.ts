/** An `onFatal` for members that must not fail. It throws outside of raft, so that the test or process ends. */
export function throwUncaught(error: Error): void {
  queueMicrotask(() => {
    throw error;
  });
}
