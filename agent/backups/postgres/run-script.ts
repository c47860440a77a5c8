/** Runs a shell script in the data folder of a PostgreSQL database that is being restored. */
import { text } from 'node:stream/consumers';
import { streamExec, type ExecRequest } from '../../exec/exec.js';
import { createNotLoadedError, type RestoreJob } from '../restorer.js';
import { isFatal } from './recover-output.js';

/** The container, the user and the data folder in which a script runs. */
export interface ScriptLocation extends Pick<ExecRequest, 'containerId' | 'user'> {
  folder: string;
}

interface ScriptOptions extends Pick<ExecRequest, 'input' | 'onError'> {
  script: string;
  args?: string[];
}

/**
 * Returns the script's output. If the script fails, throws BACKUP_NOT_LOADED, with the fatal error that PostgreSQL has
 * logged, if any. The shell gets the data folder as `$0`, and `args` from `$1` on.
 */
export function runScript(
  { deps, context }: RestoreJob,
  { folder, ...location }: ScriptLocation,
  { script, args = [], input, onError }: ScriptOptions,
): Promise<string> {
  const exec: ExecRequest = {
    ...location,
    command: ['sh', '-ec', `export LC_ALL=C TZ=UTC; cd "$0"; ${script}`, folder, ...args],
    name: 'recovery',
    input,
    ...(onError && { onError }),
    isFailureReason: isFatal,
    failure: (code, stderr) => createNotLoadedError(`its recovery ended with exit code ${code}: ${stderr}`),
  };
  return text(streamExec(deps, exec, context.signal));
}
