/**
 * The layout of a version of swarm-ts that bundles its own Node.js, on a host or in a release archive. In addition to
 * the package's files, it has:
 *
 *     runtime/bin/node
 *     bin/swarm, bin/swarmd      scripts that start the programs with that Node.js
 */
import { DAEMON_FLAGS } from '../../../host/daemon-flags.js';
import { RUNTIME_FILE } from '../../../host/runtime-file.js';
import { PROGRAMS } from '../release.js';

const buildLauncherScript = (main: string, flags: readonly string[]): string => `#!/bin/sh
self=$(readlink -f "$0") || exit
exec "\${self%/bin/*}/${RUNTIME_FILE}" ${flags.join(' ')} "\${self%/bin/*}/${main}" "$@"
`;

/** The text of each script, by its path. */
export const LAUNCHERS: Readonly<Record<string, string>> = {
  'bin/swarm': buildLauncherScript(PROGRAMS.swarm, ['--']),
  'bin/swarmd': buildLauncherScript(PROGRAMS.swarmd, DAEMON_FLAGS),
};

/**
 * A shell snippet that sets `$ours` to the path of the Node.js bundled with the installed `swarm`. That file does not
 * exist if `swarm` uses the host's Node.js.
 */
export const FIND_RUNTIME_SCRIPT = `ours=$(readlink -f "$(command -v swarm || echo /usr/local/bin/swarm)" 2>/dev/null)
ours=\${ours%/bin/swarm}/${RUNTIME_FILE}`;

/**
 * Where an uploaded Node.js is stored. Not in /run or /var, which hosts may mount with noexec. The folder of each
 * version of swarm-ts that bundles this Node.js gets a hard link to the file.
 */
export const UPLOAD_PATH = '/usr/local/lib/swarm-ts/.sent/bin/node';
