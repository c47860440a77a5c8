/**
 * The flags of Node.js with which swarmd runs. Managers must reply within an election timeout, even if the machine's
 * cores are busy with other work. On such a machine, a garbage collection that waits for helper threads takes several
 * times as long as a collection in a single thread. With a larger young generation, most of a manager's objects are
 * already garbage when it is collected. Measured with `npm run bench:raft` on two busy cores: the longest pause is 65
 * ms instead of 213 ms, and a write takes a fifth less processor time.
 */
export const DAEMON_FLAGS: readonly string[] = ['--single-threaded-gc', '--max-semi-space-size=32'];
