/**
 * A version with its own Node.js, on a host or in the archive of a release. Beside the files of the package, it has:
 *
 *     runtime/bin/node
 *     bin/swarm, bin/swarmd      scripts that start the programs with it
 */
import { DAEMON_FLAGS } from '../../../host/daemon-flags.js';
import { RUNTIME_FILE } from '../../../host/runtime-file.js';
import { PROGRAMS } from '../release.js';

const launcher = (main: string, flags: readonly string[]): string => `#!/bin/sh
self=$(readlink -f "$0") || exit
exec "\${self%/bin/*}/${RUNTIME_FILE}" ${flags.join(' ')} "\${self%/bin/*}/${main}" "$@"
`;

/** The text of each script, by its path. */
export const LAUNCHERS: Readonly<Record<string, string>> = {
  'bin/swarm': launcher(PROGRAMS.swarm, ['--']),
  'bin/swarmd': launcher(PROGRAMS.swarmd, DAEMON_FLAGS),
};

/** For sh: sets `$ours` to the Node.js of the installed `swarm`. There is no such file if it uses the host's. */
export const FIND_RUNTIME = `ours=$(readlink -f "$(command -v swarm || echo /usr/local/bin/swarm)" 2>/dev/null)
ours=\${ours%/bin/swarm}/${RUNTIME_FILE}`;
