/** Runs a shell script in the data folder of a database that is being restored. */
import { text } from 'node:stream/consumers';
import { execute, type Exec } from '../../exec/exec.js';
import { notLoaded, type Restoring } from '../restorer.js';
import { isFatal } from './recover-output.js';

/** The container, the user and the data folder in which a script runs. */
export interface Place extends Pick<Exec, 'containerId' | 'user'> {
  folder: string;
}

interface Script extends Pick<Exec, 'input' | 'onError'> {
  script: string;
  args?: string[];
}

/** Returns the script's output. Throws BACKUP_NOT_LOADED, with the server's reason if it has logged one. */
export function runScript(
  { deps, context }: Restoring,
  { folder, ...place }: Place,
  { script, args = [], input, onError }: Script,
): Promise<string> {
  const exec: Exec = {
    ...place,
    command: ['sh', '-ec', `export LC_ALL=C TZ=UTC; cd "$0"; ${script}`, folder, ...args],
    name: 'recovery',
    input,
    ...(onError && { onError }),
    isReason: isFatal,
    failure: (code, said) => notLoaded(`its recovery ended with exit code ${code}: ${said}`),
  };
  return text(execute(deps, exec, context.signal));
}
