/** Runs scripts as root, on another host or on this one. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { dirname } from 'node:path';
import { text } from 'node:stream/consumers';
import { isOurRuntime } from '../../host/runtime-file.js';
import { swarmError } from '../../lib/errors.js';
import type { EnvVariables } from '../author.js';
import type { ScriptOptions, ScriptResult } from '../remote/ssh.js';

/** Runs sh scripts. `SshHost` implements this for remote hosts. */
export interface ScriptShell {
  run(script: string, options?: ScriptOptions & { input?: string | Uint8Array }): Promise<ScriptResult>;
}

/**
 * Runs scripts on this host, each in its own process session (setsid), so that Ctrl-C does not interrupt a script
 * halfway. The Node.js that runs this command is added to PATH, unless it is the one bundled with swarm-ts.
 */
export const createLocalShell = (env: EnvVariables): ScriptShell => ({
  run: async (script, { args = [], input = '' } = {}) => {
    const nodeFolders = isOurRuntime(process.execPath) ? [] : [dirname(process.execPath)];
    const PATH = [...nodeFolders, env['PATH'] ?? '/usr/bin:/bin'].join(':');
    const child = spawn('/bin/sh', ['-c', script, 'sh', ...args], { env: { ...env, PATH }, detached: true });
    child.stdin.on('error', () => undefined).end(input); // a script may exit without reading stdin
    const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
    return { code: child.exitCode ?? 1, stdout, stderr };
  },
});

const NO_SUDO_EXIT_CODE = 77;

/**
 * sudo resets PATH, which may contain the user's Node.js. So the original PATH is passed as `$0`, and appended again.
 */
const AS_ROOT_SCRIPT = `script='PATH=$PATH:$0:/usr/local/sbin:/usr/sbin:/sbin; cd /; '$1; shift
[ "$(id -u)" != 0 ] || exec sh -c "$script" "$PATH" "$@"
sudo -n true || exit ${NO_SUDO_EXIT_CODE}
exec sudo -n -H sh -c "$script" "$PATH" "$@"`;

/**
 * Wraps a shell so that its scripts run as root. The process list shows scripts and their arguments, so secrets belong
 * in stdin. Throws SUDO_NEEDED.
 */
export const withRootAccess = (shell: ScriptShell, host: string): ScriptShell => ({
  run: async (script, options = {}) => {
    const result = await shell.run(AS_ROOT_SCRIPT, { ...options, args: [script, ...(options.args ?? [])] });
    if (result.code === NO_SUDO_EXIT_CODE) throw swarmError('SUDO_NEEDED', { host, said: result.stderr.trim() });
    return result;
  },
});
