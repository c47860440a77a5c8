/** The path of the Node.js binary that comes with swarm-ts, relative to the folder of an installed version. */
export const RUNTIME_FILE = 'runtime/bin/node';

/** Whether this Node.js came with swarm-ts, and is not the host's own. */
export const isOurRuntime = (path: string): boolean => path.endsWith(`/${RUNTIME_FILE}`);
